/** Erasure rules for foreign events, which another program wrote to the ledger's streams. These events can have any shape. */
import type { Json, RecordedEvent } from '#store'

const listStrings = (value: Json | undefined): readonly string[] => {
  if (typeof value === 'string') {
    return [value]
  }
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(listStrings) : []
}

/** Lists the strings in an event that another program wrote. The recording time and the metadata added by an erasure are skipped. */
export const listStringsInForeignEvent = ({ data, metadata }: RecordedEvent): readonly string[] => {
  const { recordedAt: _recordedAt, erasure, ...otherMetadata } = metadata
  return listStrings([data, otherMetadata, typeof erasure === 'string' ? erasure : null])
}

/** Removes all data and metadata from an event, except for the recording time, which is part of the event's Merkle leaf. */
export const clearForeignEvent = (event: RecordedEvent): RecordedEvent => {
  const { recordedAt } = event.metadata
  return { ...event, data: {}, metadata: typeof recordedAt === 'string' ? { recordedAt } : {} }
}
