import {
  describeMissingRanges,
  hasUnacknowledgedGaps,
  isAuditedStream,
  listUnacknowledgedRanges,
  readRestores,
  RevisionGapFinder,
  type MissingEvents,
} from '#audit'
import { listUnfinishedRewrites, merkleTreeStreams } from '#ledger'
import { isCoverageStream } from '#ledger/coverage'
import { isExpiringStream, restoreProgressStream } from '#ledger/open'
import { getStreamPrefix, readLastRevision, type AppendResult, type EventStore, type EventToAppend, type RecordedEvent } from '#store'
import { groupIntoBatches } from '../common/batches.js'
import type { ProgressCallback, ProgressRunner } from '../common/progress.js'
import { UserError } from '../common/run-command.js'
import { compareLogs, computeLogDigest } from './compare-logs.js'
import { isProjectionOutput, type StreamSelector } from './select-streams.js'

/** The target has events that are not the beginning of the source. */
export class TargetMismatchError extends UserError {}

/**
 * Copies the source's entire log to the target, preserving streams, IDs, data, metadata, and order. It is safe to interrupt, and a second
 * call resumes where the target ends. The target may contain unrelated streams.
 * @throws UserError if the ledger's streams in the target are not a prefix of the source, or if the source has an unacknowledged loss of
 * events
 * @throws StoreUnavailableError if a store becomes unreachable. Call the function again to resume.
 */
export const migrateLog = async (
  source: EventStore,
  target: EventStore,
  runWithProgress: ProgressRunner,
  isSelected: StreamSelector = () => true,
) => {
  // A running service may keep writing to the source, so every pass stops at the same position.
  const end = await source.head()
  await source.syncRewrites()
  const isCopied: StreamSelector = (stream) =>
    isSelected(stream) && !isProjectionOutput(stream) && !isExpiringStream(stream) && stream !== restoreProgressStream
  const sourceLog = (after = -1n) => selectEvents(source.raw.readAll({ after }), isCopied, end)
  const { count, prefixes, gaps } = await runWithProgress('Counting', undefined, (advance) => scanSource(sourceLog(), target, advance))
  await assertGapsAcknowledged(source, gaps)
  // A non-empty source without any of the ledger's streams is not a ledger, so it can be copied into a store that already contains one.
  const isLedger = prefixes.size === 0 || merkleTreeStreams.some((prefix) => prefixes.has(prefix))
  // Compare all of the ledger's streams, because an extra event in any of them in the target would invalidate the audit proofs.
  const comparedPrefixes = new Set([...prefixes, ...(isLedger ? merkleTreeStreams : [])])
  const targetLog = () =>
    selectEvents(target.raw.readAll({ prefixes: [...comparedPrefixes] }), (stream) => comparedPrefixes.has(getStreamPrefix(stream)))

  const { common, position, difference, isPrefix } = await runWithProgress('Comparing the target with the source', undefined, (advance) =>
    compareLogs(sourceLog(), targetLog(), advance),
  )
  if (!isPrefix) {
    throw new TargetMismatchError(
      `The target contains ledger events that do not match the source, so it was not changed. ${difference} If an erasure or retention has changed the source since the last run, start again with an empty target.`,
    )
  }
  if (difference) {
    await runWithProgress('Copying', count - common, (advance) => copyLog(sourceLog(position), target, advance))
  }

  const [sourceDigest, targetDigest] = await runWithProgress('Verifying', count * 2, (advance) =>
    Promise.all([computeLogDigest(sourceLog(), advance), computeLogDigest(targetLog(), advance)]),
  )
  const isSame = sourceDigest.count === targetDigest.count && sourceDigest.sha256 === targetDigest.sha256
  // Even an idle service writes coverage records, so they do not make a copy outdated.
  const isNewData: StreamSelector = (stream) => isCopied(stream) && !isCoverageStream(stream)
  const newer = await computeLogDigest(selectEvents(source.readAll({ after: end }), isNewData), () => undefined)
  return {
    /** The number of events that were written to the source during this run. They have not been copied. */
    remaining: newer.count,
    /** The number of events that an earlier run had already copied. */
    found: common,
    copied: count - common,
    source: sourceDigest,
    target: targetDigest,
    difference: isSame ? undefined : ((await compareLogs(sourceLog(), targetLog())).difference ?? concurrentWriteMessage),
  }
}

const concurrentWriteMessage =
  'The stores differed at first, but matched when compared again. Another program was probably writing to one of them.'

/**
 * Counts the source's events and checks that the target database can store each of them unchanged. Runs before anything is written.
 * @throws UserError
 */
const scanSource = async (source: AsyncIterable<RecordedEvent>, target: EventStore, advance: ProgressCallback) => {
  const prefixes = new Set<string>()
  const gaps = new RevisionGapFinder()
  let count = 0
  for await (const event of source) {
    const problem = target.findCopyObstacle(event)
    if (problem) {
      throw new UserError(`Nothing was written: ${problem}.`)
    }
    prefixes.add(getStreamPrefix(event.stream))
    if (isAuditedStream(merkleTreeStreams, event.stream)) {
      gaps.add(event)
    }
    count += 1
    advance()
  }
  return { count, prefixes, gaps }
}

/**
 * Fails if the source has lost events and no administrator has acknowledged the loss. The service looks for lost events only after an
 * EventStoreDB scavenge, so it would not notice the loss in the new store.
 */
const assertGapsAcknowledged = async (source: EventStore, gaps: MissingEvents): Promise<void> => {
  const restore = (await readRestores(source)).at(-1)
  if (!hasUnacknowledgedGaps(gaps, restore)) {
    return
  }
  // An unfinished rewrite is copied with its journal entry, unless it has moved half a room, which only SQLite can continue.
  if ((await listUnfinishedRewrites(source)).length > 0) {
    throw new UserError(
      'Nothing was written, because the source has an unfinished erasure or retention batch. Start the service with the source store, wait until it is ready, and run this command again.',
    )
  }
  throw new UserError(
    `Nothing was written, because events are missing from the source: ${describeMissingRanges(listUnacknowledgedRanges(gaps, restore))}. ` +
      'Start the service with the source store, acknowledge the loss with POST /v1/audit/restores, and run this command again.',
  )
}

export async function* selectEvents(
  events: AsyncIterable<RecordedEvent>,
  isWanted: StreamSelector,
  end?: bigint,
): AsyncGenerator<RecordedEvent> {
  for await (const event of events) {
    if (end !== undefined && event.position > end) {
      return
    }
    if (isWanted(event.stream)) {
      yield event
    }
  }
}

/**
 * Copies events in order, with their IDs, data, and metadata unchanged.
 *
 * Each append is acknowledged before the next is sent. Concurrent appends to different streams can reach EventStoreDB's log in any order
 * (in a test with 4 in flight, 35 of 3,000 were reordered), and the audit proofs depend on the log order. Only consecutive events of one
 * stream are batched. Each append states its expected revision, so an append is not duplicated if a crash occurred before it was
 * acknowledged.
 *
 * @throws UserError if another client writes to the target, or if the target cannot store an event
 */
export const copyLog = async (
  events: AsyncIterable<RecordedEvent>,
  target: EventStore,
  onCopied: (count: number) => void,
): Promise<void> => {
  for await (const batch of batchByStream(events)) {
    const { stream, revision } = batch[0]!
    const toAppend = batch.map(({ id, type, data, metadata }) => ({ id, type, data, metadata }))
    const result = await appendAt(target, stream, toAppend, revision).catch((error: unknown) => {
      if (!(error instanceof RangeError)) {
        throw error
      }
      throw new UserError(`Stream ${stream}, from revision ${revision}: ${error.message}`, { cause: error })
    })
    if (!result.ok) {
      throw new UserError(describeConflict(batch[0]!, result.actual))
    }
    // EventStoreDB accepts a `noStream` append to a deleted stream, but it continues the old revision numbers instead of restarting at 0.
    if (result.revision !== revision + batch.length - 1) {
      throw new UserError(`Stream ${stream} was previously deleted in the target.`)
    }
    onCopied(batch.length)
  }
}

/** Appends events with their original revision numbers, even if the source stream lacks earlier revisions or repeats an ID. */
const appendAt = async (target: EventStore, stream: string, events: readonly EventToAppend[], revision: number): Promise<AppendResult> => {
  const ids = events.map(({ id }) => id)
  if (target.peekIds(stream, ids)?.size) {
    return target.appendAfterGap(stream, events, await readLastRevision(target, stream), revision)
  }
  const result = await target.append(stream, events, revision === 0 ? 'noStream' : revision - 1)
  const hasGap = !result.ok && result.actual < revision - 1
  return hasGap ? target.appendAfterGap(stream, events, result.actual, revision) : result
}

const describeConflict = ({ stream, revision }: RecordedEvent, actual: number): string =>
  actual < revision - 1
    ? `Stream ${stream}: the source's next event has revision ${revision}, but the target has ${actual + 1} events. ` +
      'Events may have been removed from the target.'
    : `Stream ${stream}: the target has ${actual + 1} events, but only ${revision} were copied. Stop any service that writes to the target first.`

/** Groups consecutive events of the same stream into batches. */
export const batchByStream = (events: AsyncIterable<RecordedEvent>): AsyncIterable<readonly RecordedEvent[]> =>
  groupIntoBatches(events, {
    // Stay well below EventStoreDB's limit of 1 MiB per append, even with protocol overhead.
    count: 500,
    size: 512 * 1024,
    sizeOf: ({ type, data, metadata }) => Buffer.byteLength(JSON.stringify([type, data, metadata])) + 100,
    follows: ({ stream, revision, id }, last, batch) =>
      last.stream === stream && last.revision + 1 === revision && batch.every((event) => event.id !== id),
  })
