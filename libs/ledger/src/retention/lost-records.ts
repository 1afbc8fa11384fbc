// Up to release 0.14.0, a room could expire together with the record of seat events that had been emptied earlier and stayed in place.
// An export cannot prove such events, so it breaks off, or fails verification.
import { yieldIfBusy } from '#async'
import { emptiedEventType, livesEmptiedEventType, onAirStreamPrefix, roomStreamPrefix } from '#room'
import { type EventLog, type EventStore, type RecordedEvent } from '#store'
import type { EnvelopeContext } from '../common/envelope.js'
import { RewriteJournal, erasureJournalStream, listUnfinishedRewrites, resumedStream } from '../rewrite/rewrite-journal.js'
import { ErasureRecorder, getErasureId, getRedactedEventHashes, hashRedactedEvent } from '../rewrite/erasure-recorder.js'

/** A marker with this ID says that the search has run. No later release loses a record. */
const searchId = 'lost-records'

/** Returns the IDs of the finished retention batches, or none if the search has run. */
const readBatchesToSearch = async (log: EventLog): Promise<ReadonlySet<unknown>> => {
  if ((await Array.fromAsync(log.readStream(resumedStream))).some(({ data }) => data['erasureId'] === searchId)) {
    return new Set()
  }
  const entries = await Array.fromAsync(log.readStream(erasureJournalStream))
  const unfinishedIds = new Set<unknown>((await listUnfinishedRewrites(log)).map(({ erasureId }) => erasureId))
  const batches = entries.filter(({ type, data }) => type !== 'ErasureBegun' && !unfinishedIds.has(data['erasureId']))
  return new Set(batches.map(({ data }) => data['erasureId']))
}

/**
 * Finds the emptied seat and presence events that have no record. An event that names no retention batch was changed in another way, and
 * must go on failing verification.
 * @returns undefined if there is nothing to search
 * @throws StoreUnavailableError
 */
export const findEventsWithoutRecord = async (log: EventLog, signal?: AbortSignal): Promise<readonly RecordedEvent[] | undefined> => {
  const batches = await readBatchesToSearch(log)
  if (batches.size === 0) {
    return undefined
  }
  const eventsByHash = new Map<string, RecordedEvent>()
  // A record follows its events.
  for await (const event of log.raw.readAll({ prefixes: [onAirStreamPrefix, roomStreamPrefix] })) {
    signal?.throwIfAborted()
    if (event.stream.startsWith(onAirStreamPrefix) && event.type === emptiedEventType && batches.has(getErasureId(event))) {
      eventsByHash.set(hashRedactedEvent(event), event)
    } else if (event.type === livesEmptiedEventType) {
      getRedactedEventHashes(event).forEach((hash) => eventsByHash.delete(hash))
    }
    await yieldIfBusy()
  }
  return [...eventsByHash.values()]
}

/**
 * Appends the missing records, in the name of `room-ledger repair`. Returns how many events they cover.
 * @throws StoreUnavailableError
 */
export const repairLostRecords = async (store: EventStore, stamp: EnvelopeContext, signal: AbortSignal): Promise<number> => {
  const events = await findEventsWithoutRecord(store, signal)
  if (!events) {
    return 0
  }
  const recorder = new ErasureRecorder(store, stamp, livesEmptiedEventType)
  for (const [erasureId, batchEvents] of Map.groupBy(events, (event) => String(getErasureId(event)))) {
    const eventsByStream = Map.groupBy(batchEvents, ({ stream }) => stream)
    const readRewritten = async function* (streams: readonly string[]): AsyncGenerator<RecordedEvent> {
      yield* streams.flatMap((stream) => eventsByStream.get(stream)!)
    }
    const options = { erasureId, requesterId: 'room-ledger repair', isResumed: true, isRepair: true }
    await recorder.record({ streams: [...eventsByStream.keys()], readRewritten }, options)
  }
  await new RewriteJournal(store, stamp.now).markResumed(searchId)
  return events.length
}
