import type { JsonObject } from '#store'

/** Returns the metadata that an emitted event inherits from its cause: `$correlationId` as a string, if the cause has one. */
export const inheritedFrom = ({ $correlationId: given }: JsonObject): JsonObject => {
  if (given === undefined || given === null || given === '') {
    return {}
  }
  return { $correlationId: typeof given === 'string' ? given : JSON.stringify(given, null, 2) }
}
