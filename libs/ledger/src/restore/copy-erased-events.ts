// Applies finished erasures to a backup by copying the erased form of each event, which needs no account name.
import { getRoomIdOfStream, livesEmptiedEventType } from '#room'
import type { EventLog, EventReplacement, EventStore, RecordedEvent } from '#store'
import type { EnvelopeContext } from '../common/envelope.js'
import { RewriteJournal } from '../rewrite/rewrite-journal.js'
import { ErasureRecorder, getErasureId } from '../rewrite/erasure-recorder.js'
import { readStoredEvents, toPages } from '../stored-events/stream-pages.js'
import type { LedgerComparison, SharedPosition } from './compare-ledgers.js'

export interface RestoredLedger {
  /** A copy of the backup that no other process has open. It includes foreign events. */
  readonly store: EventStore
  readonly stamp: EnvelopeContext
  readonly loadCursorEncoder: () => Promise<(event: RecordedEvent) => string>
}

export const readAtPosition = async (log: EventLog, position: bigint): Promise<RecordedEvent> =>
  (await Array.fromAsync(log.raw.readAll({ after: position - 1n, limit: 1 })))[0]!

async function* readReplacements(
  store: EventLog,
  replaced: EventLog,
  positions: readonly SharedPosition[],
): AsyncGenerator<EventReplacement> {
  for (const position of positions) {
    yield { before: await readAtPosition(store, position.backup), after: await readAtPosition(replaced, position.replaced) }
  }
}

/**
 * Copies the erased events without checking legal holds, because each erasure has obeyed the holds of its own time.
 * @returns The positions of the copied events.
 */
export const copyErasedEvents = async (
  { store, stamp }: RestoredLedger,
  replaced: EventLog,
  { erasedPositions, unsharedStreams }: LedgerComparison,
): Promise<readonly bigint[]> => {
  // A room can be renamed only as a whole, so a room with unshared events is left to a new run of the erasure.
  const unsharedRooms = new Set<unknown>([...unsharedStreams].flatMap((stream) => getRoomIdOfStream(stream) ?? []))
  const streams = [...erasedPositions].filter(([stream]) => !unsharedRooms.has(getRoomIdOfStream(stream)))
  if (streams.length > 0) {
    // The store cannot rewrite the last event in the log.
    await new RewriteJournal(store, stamp.now).markResumed('restore')
  }
  for (const [stream, positions] of streams) {
    using _lock = store.lockStream(stream)
    for await (const page of toPages(readReplacements(store, replaced, positions))) {
      await store.rewrite(page)
    }
  }
  return streams.flatMap(([, positions]) => positions.map(({ backup }) => backup))
}

/**
 * Appends the records that prove the copied changes and notify subscribers. The original records would list lost events too.
 * @param accountErasureIds Any other ID belongs to a retention batch, which notifies no one.
 */
export const recordCopiedEvents = async (
  { store, stamp, loadCursorEncoder }: RestoredLedger,
  positions: readonly bigint[],
  accountErasureIds: ReadonlySet<unknown>,
): Promise<void> => {
  const revisionsByErasure = new Map<string, Map<string, number[]>>()
  for (const position of positions) {
    const event = await readAtPosition(store, position)
    const erasureId = getErasureId(event)
    if (typeof erasureId === 'string') {
      const revisionsByStream = revisionsByErasure.get(erasureId) ?? new Map<string, number[]>()
      const revisions = revisionsByStream.get(event.stream) ?? []
      revisions.push(event.revision)
      revisionsByErasure.set(erasureId, revisionsByStream.set(event.stream, revisions))
    }
  }
  for (const [erasureId, revisionsByStream] of revisionsByErasure) {
    const recorder = accountErasureIds.has(erasureId)
      ? new ErasureRecorder(store, stamp, 'SubjectErased', loadCursorEncoder)
      : new ErasureRecorder(store, stamp, livesEmptiedEventType)
    const events = {
      streams: [...revisionsByStream.keys()],
      async *readRewritten(streams: readonly string[]): AsyncGenerator<RecordedEvent> {
        for (const stream of streams) {
          yield* readStoredEvents(store, stream, revisionsByStream.get(stream))
        }
      },
    }
    await recorder.record(events, { erasureId, requesterId: 'room-ledger restore', isResumed: true })
  }
}
