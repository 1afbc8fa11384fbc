import { hash, randomBytes } from 'node:crypto'
import { createAppendOnce, getSaltPrefix, type EventStore, type EventToAppend, type JsonObject, type RecordedEvent } from '#store'
import { roomStreamPrefix } from '#room'
import { toMerkleLeaf } from '#audit'
import { deriveId, createActionMetadata, type EnvelopeContext } from '../envelope.js'
import { erasuresStream } from '../streams.js'

/** Events that one record is about, at the most. */
const eventsEach = 500

/** Id of the erasure that emptied an event; undefined if none did. */
export const erasureIdOf = ({ metadata }: RecordedEvent): unknown => (metadata['erasure'] as JsonObject | undefined)?.['id']

/** `metadata.erasure`: the leaf of the event stays that of the original. */
export const createErasureMark = (erasureId: string, before: RecordedEvent): JsonObject => {
  const { commitment } = JSON.parse(toMerkleLeaf(before).leaf) as { readonly commitment: string }
  // A hash of this event stands in the record: a later erasure leaves nothing that it could be compared with.
  return { id: erasureId, commitment, nonce: getSaltPrefix(before) + randomBytes(12).toString('base64') }
}

const hashRemainder = (event: RecordedEvent): string => hash('sha256', toMerkleLeaf(event).content, 'base64')

/** The hashes that a `SubjectErased` event records. Other events have none. */
export const redactedHashesOf = ({ metadata }: RecordedEvent): readonly string[] =>
  (metadata['remains'] as readonly string[] | undefined) ?? []

/** Records hashes of the emptied events, which prove that an erasure emptied them, and notifies the consumers of the feed. */
export const createErasureRecorder = (
  store: EventStore,
  { sdkAppId, now }: EnvelopeContext,
  cursors?: () => Promise<(event: RecordedEvent) => string>,
) => {
  const append = createAppendOnce(store)
  const recordStreamOf = (stream: string): string => (stream.startsWith(roomStreamPrefix) ? stream : erasuresStream)

  /** @param stream contains the events. The records of a room go to its own stream, and all others to `erasures`. */
  const appendAll = async (stream: string, events: readonly RecordedEvent[], erasureId: string, by: string): Promise<void> => {
    if (events.length === 0) {
      return
    }
    const cursorOf = stream.startsWith(roomStreamPrefix) ? await cursors?.() : undefined
    const records: EventToAppend[] = []
    for (let from = 0; from < events.length; from += eventsEach) {
      const chunk = events.slice(from, from + eventsEach)
      const remains = chunk.map(hashRemainder)
      records.push({
        // Derived from the content, so a record is dropped as a duplicate only if it covers the same events.
        id: deriveId('erased', erasureId, hash('sha256', remains.join())),
        type: 'SubjectErased',
        data: { erasureId, ...(cursorOf && { cursors: chunk.map(cursorOf) }) },
        metadata: { ...createActionMetadata(by, now), sdkAppId, remains },
      })
    }
    await append(recordStreamOf(stream), records)
  }

  /** Like `appendAll`, but skips the events that an earlier attempt has recorded. */
  const appendMissing: typeof appendAll = async (stream, events, erasureId, by) => {
    if (events.length === 0) {
      return
    }
    const records = await Array.fromAsync(store.readStream(recordStreamOf(stream)))
    const recordedHashes = new Set(records.filter(({ data }) => data['erasureId'] === erasureId).flatMap(redactedHashesOf))
    const missing = recordedHashes.size === 0 ? events : events.filter((event) => !recordedHashes.has(hashRemainder(event)))
    await appendAll(stream, missing, erasureId, by)
  }

  return { appendAll, appendMissing }
}
