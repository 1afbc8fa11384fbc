/** A string of trusted HTML, which must not be escaped again. */
export class Html {
  constructor(readonly text: string) {}
}

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;', "'": '&#39;' }

/** Invisible and bidirectional control characters are shown as escapes, so that they cannot disguise a name in a report. */
const invisibleCharacters = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/gu
const toEscapeSequence = (char: string): string => `\\u{${char.codePointAt(0)!.toString(16)}}`

const escape = (text: string): string => text.replace(invisibleCharacters, toEscapeSequence).replace(/[&<>"']/g, (char) => entities[char]!)

/** `undefined` and `false` render as nothing. */
type Value = string | number | Html | readonly Html[] | undefined | false

/** A template tag that escapes every value except `Html` instances. */
export const html = (parts: TemplateStringsArray, ...values: readonly Value[]): Html =>
  new Html(parts.map((part, index) => part + (index < values.length ? renderValue(values[index]!) : '')).join(''))

const renderValue = (value: Value): string => {
  if (value instanceof Html) {
    return value.text
  }
  if (value === undefined || value === false) {
    return ''
  }
  if (typeof value === 'object') {
    return value.map(({ text }) => text).join('')
  }
  return escape(String(value))
}
