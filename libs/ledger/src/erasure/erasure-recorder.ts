import { hash, randomBytes } from 'node:crypto'
import {
  createDeduplicatingAppender,
  getSaltPrefix,
  chunkForAppend,
  StreamDeleted,
  isForeignEvent,
  type EventStore,
  type EventToAppend,
  type JsonObject,
  type RecordedEvent,
} from '#store'
import { onAirStreamPrefix, parseOnAirStreamName, roomStreamPrefix, toRoomStreamName } from '#room'
import { toMerkleLeaf } from '#audit'
import { deriveId, createApiClientEventMetadata, type EnvelopeContext } from '../envelope.js'
import { erasuresStream } from '../streams.js'
import { readWholeStream } from './own-events.js'

/** The maximum number of redacted events that one `SubjectErased` event covers. */
const maxEventsPerRecord = 500

/**
 * Returns the stream that records the redaction of the given stream's events. For example, redactions in `room-r1` and `onAir-r1` are both
 * recorded in `room-r1`, so that an export of that room can be verified on its own.
 */
export const getErasureRecordStream = (stream: string): string => {
  if (stream.startsWith(onAirStreamPrefix)) {
    return toRoomStreamName(parseOnAirStreamName(stream))
  }
  return stream.startsWith(roomStreamPrefix) ? stream : erasuresStream
}

/** Returns the ID of the erasure that redacted the event, or undefined if it was not redacted. */
export const getErasureId = ({ metadata }: RecordedEvent): unknown => (metadata['erasure'] as JsonObject | undefined)?.['id']

/**
 * Builds `metadata.erasure` for a redacted event. It includes the salted hash of the original content, so the event's Merkle leaf does not
 * change.
 */
export const createErasureMetadata = (erasureId: string, before: RecordedEvent): JsonObject => {
  const { commitment } = JSON.parse(toMerkleLeaf(before).leaf) as { readonly commitment: string }
  // The erasure record contains a hash of the redacted event, including this random nonce. A later erasure of the same event replaces the
  // nonce, so the old hash cannot be used to guess the data that the later erasure removed.
  return { id: erasureId, commitment, nonce: getSaltPrefix(before) + randomBytes(12).toString('base64') }
}

const hashRedactedEvent = (event: RecordedEvent): string => hash('sha256', toMerkleLeaf(event).content, 'base64')

/** Returns the hashes of the redacted events that a `SubjectErased` event lists. Returns an empty array for other events. */
export const getRedactedEventHashes = ({ metadata }: RecordedEvent): readonly string[] =>
  (metadata['remains'] as readonly string[] | undefined) ?? []

/**
 * Appends events that list the hashes of the redacted events, to prove that the changes came from an erasure.
 * @param roomRecordType The event type to write to room streams. Feed consumers are notified only if it is `SubjectErased`.
 */
export const createErasureRecorder = (
  store: EventStore,
  { sdkAppId, now }: EnvelopeContext,
  loadCursorEncoder?: () => Promise<(event: RecordedEvent) => string>,
  roomRecordType = 'SubjectErased',
) => {
  const append = createDeduplicatingAppender(store)
  /**
   * Returns the substitute stream that receives erasure records when the room's own stream has been permanently deleted. It is named like a
   * room stream, so that the feed delivers its records.
   */
  const substituteStreamOf = (erasureId: string): string => toRoomStreamName(`erasure:${erasureId}`)

  const appendToRoom = async (stream: string, records: readonly EventToAppend[], erasureId: string): Promise<void> => {
    const [lastEvent] = await Array.fromAsync(store.readStream(stream, { direction: 'backwards', limit: 1 }))
    try {
      if (lastEvent) {
        await append(stream, records)
        return
      }
      // The stream was deleted or truncated, so its revision is unknown. Append without an expected revision.
      for (const chunk of chunkForAppend(records, (record) => JSON.stringify(record).length)) {
        await store.append(stream, chunk, 'any')
      }
    } catch (error) {
      if (!(error instanceof StreamDeleted)) {
        throw error
      }
      await append(substituteStreamOf(erasureId), records)
    }
  }

  /**
   * Appends erasure records for the redacted events to the stream that `getErasureRecordStream` returns.
   * @param stream The stream that contains the redacted events.
   */
  const appendAll = async (stream: string, events: readonly RecordedEvent[], erasureId: string, by: string): Promise<void> => {
    if (events.length === 0) {
      return
    }
    const recordStream = getErasureRecordStream(stream)
    const isInRoom = recordStream !== erasuresStream
    const cursorOf = isInRoom ? await loadCursorEncoder?.() : undefined
    const records: EventToAppend[] = []
    for (let from = 0; from < events.length; from += maxEventsPerRecord) {
      const chunk = events.slice(from, from + maxEventsPerRecord)
      const remains = chunk.map(hashRedactedEvent)
      records.push({
        // The ID is derived from the hashes, so this event is deduplicated only if an earlier one covers the same redacted events.
        id: deriveId('erased', erasureId, hash('sha256', remains.join())),
        type: isInRoom ? roomRecordType : 'SubjectErased',
        data: { erasureId, ...(cursorOf && { cursors: chunk.map(cursorOf) }) },
        metadata: { ...createApiClientEventMetadata(by, now), sdkAppId, remains },
      })
    }
    await (isInRoom ? appendToRoom(recordStream, records, erasureId) : append(erasuresStream, records))
  }

  /** Like `appendAll`, but skips the events that an earlier attempt has recorded. */
  const appendMissing: typeof appendAll = async (stream, events, erasureId, by) => {
    if (events.length === 0) {
      return
    }
    const recordStream = getErasureRecordStream(stream)
    const records = await (recordStream === erasuresStream
      ? Array.fromAsync(store.readStream(recordStream))
      : readWholeStream(store, recordStream))
    const ownRecords = records.filter((record) => !isForeignEvent(record) && record.data['erasureId'] === erasureId)
    const recordedHashes = new Set(ownRecords.flatMap(getRedactedEventHashes))
    const missing = recordedHashes.size === 0 ? events : events.filter((event) => !recordedHashes.has(hashRedactedEvent(event)))
    await appendAll(stream, missing, erasureId, by)
  }

  return { appendAll, appendMissing }
}
