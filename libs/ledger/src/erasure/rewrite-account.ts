import { randomUUID } from 'node:crypto'
import { yieldIfBusy } from '#async'
import { getRoomIdOfStream, roomStreamPrefix } from '#room'
import { readFirstOwnEvent, type EventStore, type EventReplacement } from '#store'
import { getIdempotencyStreamName, erasedRequestHash } from '../operations/idempotency.js'
import type { PendingErasure } from '../rewrite/journal-entries.js'
import { isOwnEvent } from '../stored-events/own-events.js'
import { accessLogStream } from '../common/streams.js'
import { openErasableStream } from './erasable-stream.js'
import { createEraser, type Eraser } from './eraser.js'
import { getErasureId } from '../rewrite/erasure-recorder.js'
import { isCallbackStream, sortStreamsForErasure, type AccountScan } from './find-account.js'
import { planLegacyCursorRewrites } from './legacy-cursors.js'
import type { RewriteJob } from '../rewrite/rewrite-job.js'
import { readStoredEvents, toPages, type EventPage } from '../stored-events/stream-pages.js'

interface RewriteOptions {
  readonly job: RewriteJob
  readonly scan: AccountScan
  /** The log position at which this attempt began. */
  readonly cutoff: bigint
  /** New event IDs by old ID, from earlier attempts. This attempt adds its own. */
  readonly newIds: Map<string, string>
  /** Called when a stream has been rewritten. */
  readonly onStreamDone?: (stream: string) => void
}

/** The idempotency record of an erased request contains a hash of the request, which could be used to guess the account. */
const planClaimRewrites = async (store: EventStore, erasedEvents: EventPage): Promise<readonly EventReplacement[]> => {
  const claims: EventReplacement[] = []
  for (const { data } of erasedEvents.filter((event) => 'requestedBy' in event.data && 'operationId' in event.data)) {
    const before = await readFirstOwnEvent(store, getIdempotencyStreamName(String(data['operationId'])))
    if (before) {
      const claim = { ...before.data, sha256: erasedRequestHash, roomId: data['roomId']! }
      claims.push({ before, after: { ...before, id: randomUUID(), data: claim } })
    }
  }
  return claims
}

/** Returns true for a room's stream that began after the erasure did. Its events are new data. */
const isNewRoomStream = async (store: EventStore, stream: string, pending: PendingErasure): Promise<boolean> => {
  const [first] = getRoomIdOfStream(stream) === undefined ? [] : await Array.fromAsync(readStoredEvents(store, stream, [0]))
  return first !== undefined && first.position > pending.position
}

/**
 * Replaces the account with its alias in the streams that the scan found. Safe to repeat after a failure at any point.
 * @throws StoreUnavailableError
 */
export const replaceAccountInStreams = async (store: EventStore, pending: PendingErasure, options: RewriteOptions): Promise<Eraser> => {
  const { job, scan, cutoff, newIds, onStreamDone } = options
  const eraser = createEraser({ ...pending, referencedIds: scan.referencedIds, requesterNames: scan.requesterNames }, newIds)

  const openStream = async (stream: string) => {
    const { newName, blockers, readPages } = await openErasableStream(store, stream, {
      eraser,
      scan,
      findsBlockers: cutoff > pending.position,
      replacedIds: newIds.keys(),
    })
    // A resumed erasure also covers events that were written during the interruption, except in a room that is in use again.
    const end = blockers.length > 0 ? pending.position : cutoff
    // A renamed stream moves as a whole. An event left behind would need a new revision, which would change its Merkle leaf.
    // The access log can have entries that were checked before the erasure began, and written afterward.
    return { newName, readPages: () => readPages(newName === stream && stream !== accessLogStream ? end : undefined) }
  }

  const assignIds = async (stream: string): Promise<void> => {
    // Opening a room's stream also tells the eraser whether the room is renamed.
    const { readPages } = await openStream(stream)
    for await (const _page of scan.referencedIds.size > 0 ? readPages() : []) {
      job.throwIfStopping()
    }
  }

  const rewriteStream = async (stream: string): Promise<string> => {
    const { newName, readPages } = await openStream(stream)
    using _lock = newName === stream ? undefined : store.lockStream(stream)
    await job.rewriteStream(stream, async function* () {
      for await (const { events, replacements } of readPages()) {
        events.filter((event) => getErasureId(event) === pending.erasureId).forEach((event) => job.addRewritten(event))
        yield replacements
      }
    })
    return newName
  }

  // A half-moved room must be complete under its new name before that stream is analyzed, so the new names come last.
  const hasAlias = (stream: string): number => Number(stream.includes(pending.alias))
  let streams: string[] = []
  for (const stream of sortStreamsForErasure([...scan.streams].toSorted((a, b) => hasAlias(a) - hasAlias(b)))) {
    await yieldIfBusy()
    if (!(await isNewRoomStream(store, stream, pending))) {
      streams.push(stream)
    }
  }
  // The access log refers to events by ID, and a crash would lose the mapping from old IDs to new IDs. Compute the new IDs without writing
  // anything, and rewrite the access log first.
  if (scan.streams.has(accessLogStream)) {
    for (const stream of streams.filter(isCallbackStream)) {
      await assignIds(stream)
    }
    streams = [accessLogStream, ...streams.filter((stream) => stream !== accessLogStream)]
  }

  for (const stream of streams) {
    const newName = await rewriteStream(stream)
    onStreamDone?.(stream)
    // Reread the room, because an earlier attempt may have rewritten its requests but not their idempotency records.
    for await (const page of toPages(job.readRewritten(newName.startsWith(roomStreamPrefix) ? [newName] : []))) {
      await job.rewritePage(() => planClaimRewrites(store, page))
    }
  }
  if (scan.hasLegacyCursors) {
    await job.rewritePage(() => planLegacyCursorRewrites(store, cutoff))
  }
  return eraser
}

/** Deliveries continue during an erasure, so the progress that they have saved since it began can have old room IDs and event IDs. */
export const planProgressRewrites = async (store: EventStore, eraser: Eraser, cutoff: bigint): Promise<readonly EventReplacement[]> => {
  const events = await Array.fromAsync(store.raw.readAll({ after: cutoff, prefixes: ['webhook-', 'forward-'] }))
  return eraser.eraseIn(events.filter(isOwnEvent))
}
