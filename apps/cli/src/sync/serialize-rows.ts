const timeFieldPattern = /(At|After|time)$|^(at|since|until|notbefore)$/
/** `JSON.stringify` escapes U+0000 and unpaired surrogates. An escaped backslash is matched too, so that it cannot start an escape. */
const escapePattern = /\\(?:\\|u0000|ud[89a-f][\da-f]{2})/g

const toColumnName = (field: string): string => field.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)

/** A callback can claim any time. PostgreSQL reads years after 9999 only without their sign, and has no year 0. */
const toTimestamp = (time: unknown): unknown =>
  typeof time === 'string' ? time.replace(/^\+0*/, '').replace(/^(-|0000).*/, '-infinity') : time

/** Serializes API items for `json_populate_recordset`. Characters that PostgreSQL cannot store become U+FFFD. */
export const serializeRows = (items: readonly object[]): string => {
  const columns = Array.from(new Set(items.flatMap((item) => Object.keys(item))), (field) => ({
    field,
    name: toColumnName(field),
    isTime: timeFieldPattern.test(field),
  }))
  const rows = items.map((item) => {
    const row: Record<string, unknown> = {}
    for (const { field, name, isTime } of columns) {
      const value: unknown = Reflect.get(item, field)
      row[name] = isTime ? toTimestamp(value) : value
    }
    return row
  })
  return JSON.stringify(rows).replaceAll(escapePattern, (escape) => (escape.length === 2 ? escape : '\ufffd'))
}
