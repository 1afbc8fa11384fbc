import { isDeepStrictEqual } from 'node:util'
import { isAuditedStream, toMerkleLeaf } from '#audit'
import { emptiedEventType, getRoomIdOfStream } from '#room'
import type { EventLog, RecordedEvent } from '#store'
import { isBackedUpStream } from '../open/stream-formats.js'
import { getErasureId, getRedactedEventHashes } from '../rewrite/erasure-recorder.js'
import { listEventFields } from '../stored-events/event-fields.js'
import { bookkeepingStreams, erasuresStream, expiredRoomStreamPrefix, merkleTreeStreams } from '../common/streams.js'

/** The positions of one event in both logs. They differ if either log was copied from EventStoreDB. */
export interface SharedPosition {
  readonly backup: bigint
  readonly replaced: bigint
}

/** How a backup differs from the ledger that it replaces. */
export interface LedgerComparison {
  /** False if damage ended the comparison early. */
  isComplete: boolean
  /** The position of the last shared event, or -1n in both logs if there is none. */
  sharedUpTo: SharedPosition
  /** The positions of the shared events that later erasures have changed, by their stream in the backup. */
  readonly erasedPositions: Map<string, SharedPosition[]>
  /** The accounts behind the aliases in those events. They must never be printed. */
  readonly accountsByAlias: Map<string, string>
  /** The streams in which the backup has events that later erasures never saw, as when an earlier restore is undone. */
  readonly unsharedStreams: Set<string>
  /** The number of events that retention has emptied since the backup, and that the restore brings back. */
  expiredEvents: number
}

const createEmptyComparison = (): LedgerComparison => ({
  isComplete: false,
  sharedUpTo: { backup: -1n, replaced: -1n },
  erasedPositions: new Map(),
  accountsByAlias: new Map(),
  unsharedStreams: new Set(),
  expiredEvents: 0,
})

/** An erasure can change an event's ID and stream, but neither its recording time nor its Merkle leaf. */
const isSameEvent = (original: RecordedEvent, current: RecordedEvent): boolean => {
  if (original.revision !== current.revision || original.metadata['recordedAt'] !== current.metadata['recordedAt']) {
    return false
  }
  if (!isAuditedStream(merkleTreeStreams, original.stream)) {
    return original.stream === current.stream
  }
  return original.id === current.id || toMerkleLeaf(original).leaf === toMerkleLeaf(current).leaf
}

const listAccounts = (event: RecordedEvent): readonly string[] =>
  event.foreign === undefined ? listEventFields(event).flatMap(({ kind, value }) => (kind === 'account' ? [value] : [])) : []

const addErasedEvent = ({ erasedPositions, accountsByAlias }: LedgerComparison, original: RecordedEvent, current: RecordedEvent): void => {
  const positions = erasedPositions.get(original.stream) ?? []
  positions.push({ backup: original.position, replaced: current.position })
  erasedPositions.set(original.stream, positions)

  const [accounts, aliases] = [listAccounts(original), listAccounts(current)]
  for (const [index, alias] of accounts.length === aliases.length ? aliases.entries() : []) {
    if (alias !== accounts[index]) {
      accountsByAlias.set(alias, accounts[index]!)
    }
  }
}

const addRewrittenEvent = (comparison: LedgerComparison, original: RecordedEvent, current: RecordedEvent): void => {
  const [wasEmpty, isEmpty] = [original, current].map(({ type }) => type === emptiedEventType)
  // The expired events of a renamed room stay empty, because they must move with the room and would reveal its old ID.
  const isRenamed = current.stream !== original.stream && getRoomIdOfStream(current.stream) !== undefined
  if (isEmpty && !isRenamed) {
    comparison.expiredEvents += wasEmpty ? 0 : 1
  } else if (wasEmpty && !isEmpty) {
    comparison.unsharedStreams.add(original.stream)
  } else {
    addErasedEvent(comparison, original, current)
  }
}

const mayNameAccount = (event: RecordedEvent): boolean =>
  isAuditedStream(merkleTreeStreams, event.stream) && event.stream !== erasuresStream && getRedactedEventHashes(event).length === 0

async function* readBackedUpEvents(log: EventLog): AsyncGenerator<RecordedEvent> {
  for await (const event of log.raw.readAll()) {
    if (isBackedUpStream(event.stream)) {
      yield event
    }
  }
}

/**
 * Reads both logs side by side.
 * @param laterJobIds The erasures and retention batches that the backup lacks.
 * @throws StoreUnavailableError if the backup cannot be read
 */
export const compareLedgers = async (
  backup: EventLog,
  replaced: EventLog,
  laterJobIds: ReadonlySet<unknown>,
): Promise<LedgerComparison> => {
  const comparison = createEmptyComparison()
  const currentEvents = readBackedUpEvents(replaced)
  let next: IteratorResult<RecordedEvent> | undefined
  for await (const original of readBackedUpEvents(backup)) {
    next ??= await currentEvents.next().catch(() => undefined)
    if (!next) {
      return comparison
    }
    // The logs may meet again, because a scavenge removes events from the middle.
    if (next.done || !isSameEvent(original, next.value)) {
      if (mayNameAccount(original)) {
        comparison.unsharedStreams.add(original.stream)
      }
      continue
    }
    const current = next.value
    next = undefined
    comparison.sharedUpTo = { backup: original.position, replaced: current.position }
    if (laterJobIds.has(getErasureId(current)) && !original.stream.startsWith(expiredRoomStreamPrefix)) {
      addRewrittenEvent(comparison, original, current)
    } else if (
      laterJobIds.size > 0 &&
      isAuditedStream(bookkeepingStreams, original.stream) &&
      !isDeepStrictEqual(original.data, current.data)
    ) {
      addErasedEvent(comparison, original, current)
    }
  }
  return { ...comparison, isComplete: true }
}
