const maxInt32 = 2 ** 31 - 1

/** The fields that always fit 32 bits. A format would change their type in generated clients for nothing. */
const smallFields = new Set([
  'status',
  'errorCode',
  'ErrorCode',
  'life',
  'revision',
  'seat',
  'days',
  'version',
  'epoch',
  'number',
  // A client sends these back in requests, which accept only 32 bits.
  'maxMemberCount',
  'maxSeatCount',
  'category',
  'activityStatus',
  'batch',
])

/**
 * Declares every other integer without a small maximum as `int64`, because generators read an integer without a format as 32 bits.
 * @param node A part of the OpenAPI document, which is modified in place.
 */
export const addIntegerFormats = (node: unknown): void => {
  if (typeof node !== 'object' || node === null) {
    return
  }
  const schema = node as { type?: unknown; maximum?: number; format?: string }
  const types = [schema.type].flat()
  if (types.includes('integer') && !types.includes('string') && (schema.maximum ?? Infinity) > maxInt32) {
    schema.format = 'int64'
  }
  for (const [name, child] of Object.entries(node)) {
    if (!smallFields.has(name)) {
      addIntegerFormats(child)
    }
  }
}
