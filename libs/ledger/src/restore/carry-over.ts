import { findStartOfLoss } from '#room'
import type { EventLog, EventStore, RecordedEvent } from '#store'
import { markRestored } from '../common/history-marks.js'
import { pauseAfterLoss, pauseWebhooks, readLossPause } from '../continuity/pause.js'
import { RewriteJournal, erasureJournalStream } from '../rewrite/rewrite-journal.js'
import { toPages } from '../stored-events/stream-pages.js'
import { compareLedgers } from './compare-ledgers.js'
import { copyErasedEvents, readAtPosition, recordCopiedEvents, type RestoredLedger } from './copy-erased-events.js'
import { readLaterDecisions, singleUseStreamPrefixes, toCarriedEvent } from './decisions.js'
import { readLatestRuns, recordLostPeriod } from './instances.js'
import { haveSameErasureNumbers, planLaterErasures, type LaterErasure } from './later-erasures.js'
import { findEarliestLostChange } from './lost-changes.js'
import { separateResolutions, type LostResolution } from './lost-resolutions.js'

interface CarryOverDeps extends RestoredLedger {
  /** Finishes the erasures and retention batches in the store's journal, and removes their data from its file. */
  readonly finishRewrites: () => Promise<void>
  /** Returns the log position of a feed cursor, or undefined if the store lacks its event. */
  readonly locateCursor: (cursor: string) => Promise<bigint | undefined>
  /** True if several instances can use the restored ledger. */
  readonly isShared: boolean
}

interface ReplacedLedger {
  readonly log: EventLog
  /** False if the file has lost its newest events. */
  readonly isComplete: boolean
}

export interface CarryOverReport {
  /** False if decisions may have been lost. Retention, erasures, and webhooks are then paused. */
  readonly isComplete: boolean
  /** The events of the replaced ledger that record the decisions, except for used keys and ended sessions. */
  readonly decisions: readonly RecordedEvent[]
  readonly erasures: readonly Omit<LaterErasure, 'request'>[]
  readonly lostResolutions: readonly LostResolution[]
  readonly usedKeys: number
  /** The number of events that retention had emptied, and that are back. */
  readonly expiredEvents: number
  /** When the earliest change that the backup is known to lack happened, in Unix milliseconds. Infinity if there is none. */
  readonly earliestLostAt: number
}

const nothingCarried: CarryOverReport = {
  isComplete: false,
  decisions: [],
  erasures: [],
  lostResolutions: [],
  usedKeys: 0,
  expiredEvents: 0,
  earliestLostAt: Infinity,
}

/**
 * Turns a copy of a backup into the restored ledger. Decisions outlive data (docs/adr/024-acknowledged-restores.md), so the copy receives
 * every later decision of the ledger that it replaces. That ledger is only read, and may be damaged.
 * @throws StoreUnavailableError, in which case the copy must be discarded
 */
export const carryOverDecisions = async (deps: CarryOverDeps, replaced: ReplacedLedger | undefined): Promise<CarryOverReport> => {
  const { store, stamp } = deps
  const backupEnd = await store.head()
  // The backup may have been taken while a room was half renamed or half emptied.
  await deps.finishRewrites()
  const report = replaced ? await carryOverFrom(deps, replaced, backupEnd) : nothingCarried
  const lostSince = findStartOfLoss(await readLatestRuns(store), report.earliestLostAt, report.isComplete)
  if (deps.isShared) {
    await recordLostPeriod(store, report.isComplete ? replaced?.log : undefined, lostSince)
  }
  if (!report.isComplete) {
    await pauseAfterLoss(store, { cause: 'restored', lostSince }, stamp.now)
    return report
  }
  await markRestored(store, stamp.now, lostSince)
  // The backup can have webhooks that the replaced ledger did not know when it was paused.
  if (await readLossPause(store)) {
    await pauseWebhooks(store, stamp.now)
  }
  return report
}

const carryOverFrom = async (deps: CarryOverDeps, replaced: ReplacedLedger, backupEnd: bigint): Promise<CarryOverReport> => {
  const { store } = deps
  const { log } = replaced

  // 1. Find out what the backup lacks.
  const { events, isComplete: hasAllDecisions } = await readLaterDecisions(store, log)
  const { decisions, lostResolutions } = separateResolutions(events)
  const laterJobIds = new Set(decisions.filter(({ stream }) => stream === erasureJournalStream).map(({ data }) => data['erasureId']))
  const comparison = await compareLedgers(store, log, laterJobIds)
  const { sharedUpTo, unsharedStreams, expiredEvents } = comparison
  const lostChanges = await findEarliestLostChange(log, comparison)
  const canCopy = hasAllDecisions && comparison.isComplete && (await haveSameErasureNumbers(store, decisions))
  const erasures = await planLaterErasures(log, decisions, comparison, canCopy && unsharedStreams.size === 0)

  // 2. Erase the backup's events as the replaced ledger did.
  const copiedPositions = canCopy ? await copyErasedEvents(deps, log, comparison) : []

  // 3. Repeat the decisions in their original order, so that a later hold does not block an earlier erasure.
  await appendDecisions(deps, decisions, erasures)
  const { usedKeys, hasAllKeys } = await appendSingleUseEvents(store, log, sharedUpTo.replaced)

  // 4. Prove the copied changes, and remove the old content from the file.
  await recordCopiedEvents(deps, copiedPositions, new Set(erasures.map(({ erasureId }) => erasureId)))
  await deps.finishRewrites()
  if (copiedPositions.length > 0 && erasures.every(({ isApplied }) => !isApplied)) {
    await store.compact()
  }

  // A ledger that was begun from scratch, or an older copy of the backup, does not know what was decided after the backup.
  const isSuccessor = sharedUpTo.backup >= backupEnd || (sharedUpTo.backup >= 0n && (await log.head()) > sharedUpTo.replaced)
  return {
    isComplete: isSuccessor && replaced.isComplete && hasAllDecisions && comparison.isComplete && lostChanges.isComplete && hasAllKeys,
    decisions,
    erasures: erasures.map(({ request: _request, ...erasure }) => erasure),
    lostResolutions,
    usedKeys,
    expiredEvents,
    earliestLostAt: lostChanges.earliestLostAt,
  }
}

const appendDecisions = async (
  deps: CarryOverDeps,
  decisions: readonly RecordedEvent[],
  erasures: readonly LaterErasure[],
): Promise<void> => {
  const { store } = deps
  const feedEnd = (await deps.locateCursor('now'))!
  // The event is read again each time, because an erasure may have renamed its room.
  const readEndCursor = async (): Promise<string> =>
    feedEnd < 0n ? 'start' : (await deps.loadCursorEncoder())(await readAtPosition(store, feedEnd))

  for (const decision of decisions) {
    const { stream, type, data } = decision
    const erasure = erasures.find(({ erasureId }) => erasureId === data['erasureId'])
    if (type === 'ErasureBegun' && erasure?.request) {
      await new RewriteJournal(store, () => erasure.requestedAt).begin(erasure.erasureId, erasure.request)
      await deps.finishRewrites()
      continue
    }
    // An erasure that ran again has written its own record, and one that must be repeated must not be listed as done.
    if (type === 'ErasureRequested' && (erasure?.request || !erasure?.isApplied)) {
      continue
    }
    const event = toCarriedEvent(decision)
    const startsAtLostEvent = type === 'ConsumerRegistered' && (await deps.locateCursor(String(data['cursor']))) === undefined
    await store.append(stream, [startsAtLostEvent ? { ...event, data: { ...data, cursor: await readEndCursor() } } : event], 'any')
  }
}

const appendSingleUseEvents = async (
  store: EventStore,
  replaced: EventLog,
  after: bigint,
): Promise<{ readonly usedKeys: number; readonly hasAllKeys: boolean }> => {
  const pages = toPages(replaced.readAll({ after, prefixes: singleUseStreamPrefixes }))
  for (let usedKeys = 0; ;) {
    const page = await pages.next().catch(() => undefined)
    if (!page || page.done) {
      return { usedKeys, hasAllKeys: page !== undefined }
    }
    const missing = page.value.filter(({ stream }) => store.peekRevision(stream) === -1)
    await Promise.all(missing.map((event) => store.append(event.stream, [toCarriedEvent(event)], 'noStream')))
    usedKeys += missing.filter(({ type }) => type === 'IdempotencyKeyClaimed').length
  }
}
