import { Inject, Injectable } from '@nestjs/common'
import type { RoomIndex } from '#index'
import { getGraceMs, type RoomLedger } from '#ledger'
import { Coverage, RunTracker, type LossSource, type OutageFinding } from '#ledger/coverage'
import type { Settings } from '#platform'
import { addMilliseconds, type TimeSpan } from '#room'
import { Clock } from '../../infrastructure/clock.js'
import { ROOM_INDEX, ROOM_LEDGER, SETTINGS } from '../../infrastructure/tokens.js'
import { findLossOutage, lossWindowMs } from './callback-outage.js'
import { ReceivedCallbackLog } from './received-callback-log.js'

type UnreportedChange = ReturnType<RoomIndex['listUnreported']>[number]

/** When a change happened, and when its callback is overdue. */
interface LossPeriod extends TimeSpan {
  readonly dueAt: number
}

/** A change that another instance found can reach the index this much after its `foundAt`. */
const maxIndexDelayMs = 60_000
const maxExamined = 100
const indexWaitMs = 1_000
/** The vendor reports the creation time of a room in whole seconds. */
const createTimePrecisionMs = 1_000

const toMs = (time: string | null): number => (time === null ? -Infinity : Date.parse(time))

/** Gives `CallbackArrival` the creates, destroys, and owner changes that reconciliation found, and that no callback reported. */
@Injectable()
export class UnreportedChangeFinder implements LossSource {
  /** When each change happened, by event ID. Null for an attribute, and for a change that may be older than the coverage. */
  private periods = new Map<string, LossPeriod | null>()
  /** The changes that were found before this time have been compared with the resolved gaps. */
  private comparedUntil = -Infinity

  constructor(
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
    private readonly coverage: Coverage,
    private readonly tracker: RunTracker,
    private readonly receivedLog: ReceivedCallbackLog,
    private readonly clock: Clock,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  /** Examines every change, because any number of attributes may have differed since a loss. It runs once for an outage. */
  async hasLossIn({ from, to }: TimeSpan): Promise<boolean> {
    // A loss must not hide in the index's next batch.
    if (!(await this.roomIndex.catchUp(indexWaitMs))) {
      throw new Error('The room index has not caught up, so the search for lost callbacks will be repeated.')
    }
    for (const change of this.roomIndex.listUnreported(new Date(from).toISOString(), Number.MAX_SAFE_INTEGER)) {
      const period = await this.findPeriod(change)
      if (period !== null && period.from < to) {
        return true
      }
    }
    const { lostCreate = -Infinity } = this.coverage.evidence
    return lostCreate + createTimePrecisionMs > from
  }

  async listRecentLosses(): Promise<readonly TimeSpan[]> {
    const { overdue } = await this.examineRecentChanges(Date.now())
    const { lostCreate } = this.coverage.evidence
    return lostCreate === undefined ? overdue : [...overdue, { from: lostCreate, to: lostCreate + createTimePrecisionMs }]
  }

  async reopenResolvedGaps(): Promise<void> {
    const now = Date.now()
    const gaps = this.coverage.findGaps({ from: -Infinity, to: Infinity })
    const firstResolvedAt = gaps.reduce((first, { resolvedAt = Infinity }) => Math.min(first, resolvedAt), Infinity)
    if (firstResolvedAt === Infinity) {
      return
    }
    const foundAfter = new Date(Math.max(firstResolvedAt, this.comparedUntil) - 1).toISOString()
    // This runs every second, and waiting for the index each time would keep it from collecting large batches.
    if (this.roomIndex.listUnreported(foundAfter, 1).length === 0 || !(await this.roomIndex.catchUp(indexWaitMs))) {
      return
    }
    let comparedUntil = now - maxIndexDelayMs
    for (const change of this.roomIndex.listUnreported(foundAfter, Number.MAX_SAFE_INTEGER)) {
      const period = await this.findPeriod(change)
      if (period !== null && period.dueAt <= now) {
        await this.coverage.reopenGaps(period, toMs(change.foundAt))
      } else if (period !== null) {
        comparedUntil = Math.min(comparedUntil, toMs(change.foundAt))
      }
    }
    this.comparedUntil = comparedUntil
  }

  async findOutages(): Promise<readonly OutageFinding[]> {
    const now = Date.now()
    const lastCallbackAt = this.coverage.evidence.delivery
    const { foundAfter, changes, overdue } = await this.examineRecentChanges(now)
    if (overdue.length === 0) {
      return []
    }
    const losses = overdue.filter((period) => this.coverage.findGaps(period).length === 0)
    // Only a sample of the changes is examined, so it is compared with the same share of the callbacks.
    const total = changes.length < maxExamined ? changes.length : this.roomIndex.summarizeUnreported(foundAfter).changes
    const counts = this.receivedLog.report().minutes.flatMap(({ results }) => Object.values(results))
    const received = (counts.reduce((sum, count) => sum + count, 0) * changes.length) / total
    const outage = findLossOutage({ losses, received, lastCallbackAt: lastCallbackAt ?? -Infinity, now })
    return outage ? [{ part: 'delivery', problem: 'callbacks-missing', from: outage.from, detectedAt: outage.to }] : []
  }

  /** `overdue` has the periods of the changes whose callbacks should have arrived by now. */
  private async examineRecentChanges(now: number) {
    const foundAfter = new Date(Math.min(now - lossWindowMs, this.coverage.evidence.delivery ?? now)).toISOString()
    const changes = this.roomIndex.listUnreported(foundAfter, maxExamined)
    // During a rebuild, the index has not seen the late callbacks yet.
    if (changes.length === 0 || !this.roomIndex.status().caughtUp) {
      return { foundAfter, changes, overdue: [] }
    }
    this.periods = new Map(await Array.fromAsync(changes, async (change) => [change.eventId, await this.findPeriod(change)] as const))
    // A requested check is recorded at once, so its callback may still be on the way.
    const overdue = [...this.periods.values()].filter((period): period is LossPeriod => period !== null && period.dueAt <= now)
    return { foundAfter, changes, overdue }
  }

  private async findPeriod({ roomId, eventId, foundAt }: UnreportedChange): Promise<LossPeriod | null> {
    const cached = this.periods.get(eventId)
    if (cached !== undefined) {
      return cached
    }
    const { facts } = await this.ledger.load(roomId)
    const since = this.coverage.since ?? foundAt
    const fact = facts.find(({ id }) => id === eventId)
    // The vendor may spell an attribute differently in a callback and in a response, so a difference does not show a loss.
    if (fact?.type === 'RoomUpdated') {
      this.tracker.arrival.noteLoss('lostAttribute', toMs(foundAt))
      return null
    }
    const { occurredAt = '', occurredAfter = '', roomCreatedAt = '' } = fact?.metadata ?? {}
    // Coverage is on our clock.
    const { earliestMs, latestMs } = this.clock.vendor.getOffset()
    const toOurTime = (time: string, offsetMs = earliestMs): string => (time ? addMilliseconds(time, -offsetMs) : foundAt)
    // A lost create is dated by `CreateTime`, because `occurredAfter` is the end of the room's previous life, however long ago that was.
    // `CreateTime` is rounded down, so with the largest offset, the period never begins after the create.
    const isCreateTimeInBounds = occurredAfter < roomCreatedAt && roomCreatedAt <= occurredAt
    const from = isCreateTimeInBounds ? toOurTime(roomCreatedAt, latestMs) : toOurTime(occurredAfter)
    const dueAt = toMs(toOurTime(occurredAt)) + getGraceMs(this.settings.confirmationTimeoutMs)
    const wasReportedSince = facts.some(
      ({ metadata, backfilled }) =>
        metadata.source === 'callback' && !backfilled && since <= metadata.recordedAt && metadata.recordedAt <= foundAt,
    )
    return from >= since || wasReportedSince ? { from: Math.max(toMs(from), toMs(since)), to: toMs(foundAt), dueAt } : null
  }
}
