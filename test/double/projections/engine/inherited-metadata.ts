import type { JsonObject } from '#store'

/** Returns the metadata that an emitted event inherits from its cause: `$correlationId` as a string, if the cause has one. */
export const getInheritedMetadata = ({ $correlationId: correlationId }: JsonObject): JsonObject => {
  if (correlationId === undefined || correlationId === null || correlationId === '') {
    return {}
  }
  return { $correlationId: typeof correlationId === 'string' ? correlationId : JSON.stringify(correlationId, null, 2) }
}
