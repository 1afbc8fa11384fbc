import { randomUUID } from 'node:crypto'
import { parseRoomStreamName, roomStreamPrefix } from '#room'
import { withoutForeignEvents, type EventStore, type RecordedEvent, type EventReplacement } from '#store'
import { getIdempotencyStreamName, erasedRequestHash } from '../operations/idempotency.js'
import { accessLogStream } from '../streams.js'
import { planLegacyCursorRewrites } from './legacy-cursors.js'
import { createEraser } from './eraser.js'
import type { PendingErasure } from './erasure-journal.js'
import { planErasure } from './erasure-plan.js'
import { isCallbackStream, sortStreamsForErasure } from './find-account.js'
import { getErasureId } from './erasure-recorder.js'
import { readWholeStream } from './own-events.js'
import { rewriteWithRetry } from './rewrite-with-retry.js'

/**
 * The changes that an erasure has made in this process, across all attempts. Failed writes are included, because they may have taken
 * effect.
 */
export interface ErasureChanges {
  /** The changed streams. A renamed stream is listed under both its old and its new name. */
  readonly streams: Set<string>
  /** New event IDs by old ID. */
  readonly ids: Map<string, string>
}

interface RewriteOptions {
  readonly streams: ReadonlySet<string>
  /** The log position at which this attempt began. Later events are not changed. */
  readonly cutoff: bigint
  /** The changes from earlier attempts. This attempt adds its own changes to them. */
  readonly changes: ErasureChanges
}

/**
 * Redacts the idempotency records of erased requests. Each record contains a hash of the request, which could be used to guess the
 * account.
 */
const redactClaims = async (store: EventStore, erasedEvents: readonly RecordedEvent[]): Promise<void> => {
  const requests = erasedEvents.filter(({ data }) => 'requestedBy' in data && 'operationId' in data)
  await rewriteWithRetry(store, async () => {
    const claims: EventReplacement[] = []
    for (const { data } of requests) {
      for await (const before of withoutForeignEvents(store).readStream(getIdempotencyStreamName(String(data['operationId'])), {
        limit: 1,
      })) {
        const claim = { ...before.data, sha256: erasedRequestHash, roomId: data['roomId']! }
        claims.push({ before, after: { ...before, id: randomUUID(), data: claim } })
      }
    }
    return claims
  })
}

/**
 * Replaces the account with its alias in the given streams. Safe to repeat after a failure at any point.
 * @returns the names of these streams after the rewrite, which renames a stream if its room ID changes
 * @throws StoreUnavailableError
 */
export const replaceAccountInStreams = async (
  store: EventStore,
  pending: PendingErasure,
  { streams, cutoff, changes }: RewriteOptions,
): Promise<ReadonlySet<string>> => {
  const eraser = createEraser(pending, changes.ids)
  const read = (stream: string): Promise<RecordedEvent[]> => readWholeStream(store, stream)
  const isResumed = cutoff > pending.position
  const blockers = isResumed ? (await planErasure(store, pending, streams)).blockers : []
  const roomsInUse = blockers.map(({ roomId }) => roomId)

  /**
   * Reads the events to erase. A resumed erasure also covers events that were written during the interruption, such as access log entries.
   * The exception is a room that was created or became active again in the meantime, because its later events count as new data.
   */
  const readErasable = async (stream: string): Promise<readonly RecordedEvent[]> => {
    const events = await read(stream)
    const isNew = events.every(({ position }) => position > pending.position)
    const hasNewData = stream.startsWith(roomStreamPrefix) && (isNew || roomsInUse.includes(parseRoomStreamName(stream)))
    const end = hasNewData ? pending.position : cutoff
    return events.filter(({ position }) => position < end)
  }

  let orderedStreams = sortStreamsForErasure(streams)
  // The access log refers to events by ID, and a crash would lose the mapping from old IDs to new IDs. Compute the new IDs without writing
  // anything, and rewrite the access log first.
  if (streams.has(accessLogStream)) {
    for (const stream of orderedStreams.filter(isCallbackStream)) {
      await eraser.eraseIn(await readErasable(stream))
    }
    orderedStreams = [accessLogStream, ...orderedStreams.filter((stream) => stream !== accessLogStream)]
  }

  const currentNames = new Set<string>()
  for (const stream of orderedStreams) {
    changes.streams.add(stream)
    const rewritten = await rewriteWithRetry(store, async () => eraser.eraseIn(await readErasable(stream)))
    const currentName = rewritten[0]?.after.stream ?? stream
    changes.streams.add(currentName)
    currentNames.add(currentName)
    if (currentName.startsWith(roomStreamPrefix)) {
      // Reread the stream, because an earlier attempt may have rewritten its events but failed before redacting their idempotency records.
      const erasedEvents = (await read(currentName)).filter((event) => getErasureId(event) === pending.erasureId)
      await redactClaims(store, erasedEvents)
    }
  }
  await rewriteWithRetry(store, () => planLegacyCursorRewrites(store, cutoff))
  return currentNames
}
