import { hash, randomBytes } from 'node:crypto'
import { createAppendOnce, lastingPartOf, type EventStore, type EventToAppend, type JsonObject, type RecordedEvent } from '#store'
import { roomPrefix } from '#room'
import { leafOf } from '#audit'
import { deriveId, metadataOfAction, type Stamp } from '../envelope.js'
import { erasuresStream } from '../streams.js'

/** Events that one record is about, at the most. */
const eventsEach = 500

/** Id of the erasure that emptied an event; undefined if none did. */
export const erasureOf = ({ metadata }: RecordedEvent): unknown => (metadata['erasure'] as JsonObject | undefined)?.['id']

/** `metadata.erasure`: the leaf of the event stays that of the original. */
export const markOf = (erasureId: string, before: RecordedEvent): JsonObject => {
  const { commitment } = JSON.parse(leafOf(before).leaf) as { readonly commitment: string }
  // A hash of this event stands in the record: a later erasure leaves nothing that it could be compared with.
  return { id: erasureId, commitment, nonce: lastingPartOf(before) + randomBytes(12).toString('base64') }
}

/** Records hashes of the emptied events, which prove that an erasure emptied them, and notifies the consumers of the feed. */
export const createErasureRecord = (
  store: EventStore,
  { sdkAppId, now }: Stamp,
  cursors?: () => Promise<(event: RecordedEvent) => string>,
) => {
  const append = createAppendOnce(store)
  return async (stream: string, events: readonly RecordedEvent[], erasureId: string, by: string): Promise<void> => {
    if (events.length === 0) return
    const isRoom = stream.startsWith(roomPrefix)
    const cursorOf = isRoom ? await cursors?.() : undefined
    const records: EventToAppend[] = []
    for (let from = 0; from < events.length; from += eventsEach) {
      const some = events.slice(from, from + eventsEach)
      const remains = some.map((event) => hash('sha256', leafOf(event).content, 'base64'))
      records.push({
        id: deriveId('erased', erasureId, stream, from),
        type: 'SubjectErased',
        data: { erasureId, ...(cursorOf && { cursors: some.map(cursorOf) }) },
        metadata: { ...metadataOfAction(by, now), sdkAppId, remains },
      })
    }
    await append(isRoom ? stream : erasuresStream, records)
  }
}
