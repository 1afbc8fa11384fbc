/** Another program can write an event of any shape to the ledger's streams, so the rules for known fields do not apply to such an event. */
import type { Json, RecordedEvent } from '#store'

const listStrings = (value: Json | undefined): readonly string[] => {
  if (typeof value === 'string') {
    return [value]
  }
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(listStrings) : []
}

/** Lists the strings in a foreign event, except for the metadata that an erasure keeps or adds. */
export const listForeignStrings = ({ data, metadata }: RecordedEvent): readonly string[] => {
  const { recordedAt: _recordedAt, erasure, ...otherMetadata } = metadata
  return listStrings([data, otherMetadata, typeof erasure === 'string' ? erasure : null])
}

/** Keeps only the recording time, which is part of the event's Merkle leaf. */
export const emptyForeignEvent = (event: RecordedEvent): RecordedEvent => {
  const { recordedAt } = event.metadata
  return { ...event, data: {}, metadata: typeof recordedAt === 'string' ? { recordedAt } : {} }
}
