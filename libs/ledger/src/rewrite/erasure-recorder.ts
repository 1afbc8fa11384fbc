import { hash, randomBytes } from 'node:crypto'
import {
  createDeduplicatingAppender,
  getSaltPrefix,
  type DeduplicatingAppender,
  StreamDeleted,
  isForeignEvent,
  type EventStore,
  type EventToAppend,
  type JsonObject,
  type RecordedEvent,
} from '#store'
import { onAirStreamPrefix, parseOnAirStreamName, roomStreamPrefix, toRoomStreamName } from '#room'
import { mapWithoutBlocking, yieldIfBusy } from '#async'
import { toMerkleLeaf } from '#audit'
import { deriveId, createApiClientEventMetadata, type EnvelopeContext } from '../common/envelope.js'
import { erasuresStream } from '../common/streams.js'
import { isForeignStream, readLastVisibleEvent, readOptionalStream, toPages } from '../stored-events/stream-pages.js'

/** The maximum number of redacted events that one `SubjectErased` event covers. */
const maxEventsPerRecord = 500

/**
 * Returns the stream that records the redaction of the given stream's events. For example, redactions in `room-r1` and `onAir-r1` are both
 * recorded in `room-r1`, so that an export of that room can be verified on its own.
 */
const getErasureRecordStream = (stream: string): string => {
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

export const hashRedactedEvent = (event: RecordedEvent): string => hash('sha256', toMerkleLeaf(event).content, 'base64')

/** Returns the hashes of the redacted events that a `SubjectErased` event lists. Returns an empty array for other events. */
export const getRedactedEventHashes = ({ metadata }: RecordedEvent): readonly string[] =>
  (metadata['remains'] as readonly string[] | undefined) ?? []

/** What a job has rewritten in the streams that the Merkle tree covers. */
export interface RewriteCounts {
  /** The current names of the streams. */
  readonly streams: ReadonlySet<string>
  readonly events: number
}

interface RewrittenEvents {
  readonly streams: readonly string[]
  readRewritten(streams: readonly string[]): AsyncIterable<RecordedEvent>
}

interface RecordOptions {
  readonly erasureId: string
  readonly requesterId: string
  /** True if an earlier attempt may have recorded some of the events. */
  readonly isResumed: boolean
  /** True if the record replaces a lost one. It needs another ID, because EventStoreDB still has the original. */
  readonly isRepair?: boolean
}

type CursorEncoderLoader = () => Promise<(event: RecordedEvent) => string>

/**
 * Returns the stream that receives a room's records if its own stream is permanently deleted or belongs to another application. It is named
 * like a room stream, so that the feed delivers its records.
 */
const getSubstituteStream = (erasureId: string): string => toRoomStreamName(`erasure:${erasureId}`)

/** Appends events that list the hashes of the redacted events, to prove that the changes came from an erasure. */
export class ErasureRecorder {
  readonly #store: EventStore
  readonly #stamp: EnvelopeContext
  readonly #roomRecordType: string
  readonly #loadCursorEncoder: CursorEncoderLoader | undefined
  readonly #appendOnce: DeduplicatingAppender

  /** @param roomRecordType The event type to write to room streams. Feed consumers are notified only if it is `SubjectErased`. */
  constructor(store: EventStore, stamp: EnvelopeContext, roomRecordType: string, loadCursorEncoder?: CursorEncoderLoader) {
    this.#store = store
    this.#stamp = stamp
    this.#roomRecordType = roomRecordType
    this.#loadCursorEncoder = loadCursorEncoder
    this.#appendOnce = createDeduplicatingAppender(store)
  }

  /** Records each rewritten event that has no record yet. @throws StoreUnavailableError */
  async record(job: RewrittenEvents, options: RecordOptions): Promise<RewriteCounts> {
    const { erasureId, isResumed } = options
    const counts = { streams: new Set<string>(), events: 0 }
    for (const [recordStream, streams] of Map.groupBy(job.streams, getErasureRecordStream)) {
      // A room that an earlier attempt has recorded needs no append, so nothing else would yield.
      await yieldIfBusy()
      const isInRoom = recordStream !== erasuresStream
      const target = isInRoom && (await isForeignStream(this.#store, recordStream)) ? getSubstituteStream(erasureId) : recordStream
      const recordedHashes = isResumed ? await this.#readRecordedHashes(target, erasureId) : new Set()
      for await (const page of toPages(job.readRewritten(streams), maxEventsPerRecord)) {
        counts.events += page.length
        page.forEach(({ stream }) => counts.streams.add(stream))
        const missing = recordedHashes.size === 0 ? page : page.filter((event) => !recordedHashes.has(hashRedactedEvent(event)))
        if (missing.length > 0) {
          const record = await this.#createRecord(missing, isInRoom, options)
          await (isInRoom ? this.#appendToRoom(target, record, erasureId) : this.#appendOnce(target, [record]))
        }
      }
    }
    return counts
  }

  async #createRecord(
    events: readonly RecordedEvent[],
    isInRoom: boolean,
    { erasureId, requesterId, isRepair }: RecordOptions,
  ): Promise<EventToAppend> {
    const { now, sdkAppId } = this.#stamp
    const toCursor = isInRoom ? await this.#loadCursorEncoder?.() : undefined
    const remains = await mapWithoutBlocking(events, hashRedactedEvent)
    return {
      // The ID is derived from the hashes, so this event is deduplicated only if an earlier one covers the same redacted events.
      id: deriveId(isRepair ? 'repaired' : 'erased', erasureId, hash('sha256', remains.join())),
      type: isInRoom ? this.#roomRecordType : 'SubjectErased',
      data: { erasureId, ...(toCursor && { cursors: events.map(toCursor) }) },
      metadata: { ...createApiClientEventMetadata(requesterId, now), sdkAppId, remains },
    }
  }

  async #readRecordedHashes(stream: string, erasureId: string): Promise<ReadonlySet<string>> {
    const hashes = new Set<string>()
    for await (const event of readOptionalStream(this.#store, stream)) {
      if (!isForeignEvent(event) && event.data['erasureId'] === erasureId) {
        getRedactedEventHashes(event).forEach((eventHash) => hashes.add(eventHash))
      }
    }
    return hashes
  }

  async #appendToRoom(stream: string, record: EventToAppend, erasureId: string): Promise<void> {
    try {
      // If the stream was deleted or truncated, its revision is unknown, so append without an expected revision.
      await ((await readLastVisibleEvent(this.#store, stream))
        ? this.#appendOnce(stream, [record])
        : this.#store.append(stream, [record], 'any'))
    } catch (error) {
      if (!(error instanceof StreamDeleted)) {
        throw error
      }
      await this.#appendOnce(getSubstituteStream(erasureId), [record])
    }
  }
}
