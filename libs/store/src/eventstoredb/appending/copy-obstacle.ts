import type { RecordedEvent } from '#store'

/** Implements `findCopyObstacle` for EventStoreDB. */
export const findCopyObstacle = ({ stream, revision, id, type }: RecordedEvent): string | undefined => {
  const location = `revision ${revision} of stream ${stream}`
  if (stream.startsWith('$') || type.startsWith('$')) {
    return `EventStoreDB reserves names that begin with $ (${location}, type ${type})`
  }
  // EventStoreDB stores an ID as 16 bytes and always returns it in this format.
  if (!/^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/.test(id)) {
    return `EventStoreDB accepts only lowercase UUIDs as event IDs (${location}: ${id})`
  }
  return undefined
}
