import { Inject, Injectable } from '@nestjs/common'
import type { RoomIndex } from '#index'
import type { RoomLedger } from '#ledger'
import { Coverage, type LossSource, type OutageFinding } from '#ledger/coverage'
import type { TimeSpan } from '#room'
import { ROOM_INDEX, ROOM_LEDGER } from '../infrastructure/tokens.js'
import { findLossOutage, lossWindowMs, minLosses } from './callback-outage.js'
import { ReceivedCallbackLog } from './received-callback-log.js'

type UnreportedChange = ReturnType<RoomIndex['listUnreported']>[number]

const maxExamined = 100

const toMs = (time: string | null): number => (time === null ? -Infinity : Date.parse(time))

/** Gives `CallbackArrival` the changes that reconciliation found, and that neither a callback nor a known gap explains. */
@Injectable()
export class LossDetector implements LossSource {
  /** When each change happened, by event ID. Null if it may be older than the coverage, as after an import. */
  private periods = new Map<string, TimeSpan | null>()

  constructor(
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
    private readonly coverage: Coverage,
    private readonly receivedLog: ReceivedCallbackLog,
  ) {}

  summarize(): ReturnType<LossSource['summarize']> {
    const { foundAt, callbackAt } = this.roomIndex.summarizeUnreported(new Date().toISOString())
    return { lastLossAt: toMs(foundAt), lastRecordedAt: toMs(callbackAt) }
  }

  async findOutages(): Promise<readonly OutageFinding[]> {
    const now = Date.now()
    const lastCallbackAt = this.coverage.evidence.delivery
    const foundAfter = new Date(Math.min(now - lossWindowMs, lastCallbackAt ?? now)).toISOString()
    const changes = this.roomIndex.listUnreported(foundAfter, maxExamined)
    // During a rebuild, the index has not seen the late callbacks yet.
    if (changes.length < minLosses || !this.roomIndex.status().caughtUp) {
      return []
    }
    this.periods = new Map(await Array.fromAsync(changes, async (change) => [change.eventId, await this.findPeriod(change)] as const))
    const losses = [...this.periods.values()].flatMap((period) => (period && this.coverage.findGaps(period).length === 0 ? [period] : []))
    // Only a sample of the changes is examined, so it is compared with the same share of the callbacks.
    const total = changes.length < maxExamined ? changes.length : this.roomIndex.summarizeUnreported(foundAfter).changes
    const counts = this.receivedLog.report().minutes.flatMap(({ results }) => Object.values(results))
    const received = (counts.reduce((sum, count) => sum + count, 0) * changes.length) / total
    const outage = findLossOutage({ losses, received, lastCallbackAt: lastCallbackAt ?? -Infinity, now })
    return outage ? [{ part: 'delivery', problem: 'callbacks-missing', from: outage.from, detectedAt: outage.to }] : []
  }

  private async findPeriod({ roomId, eventId, foundAt }: UnreportedChange): Promise<TimeSpan | null> {
    const cached = this.periods.get(eventId)
    if (cached !== undefined) {
      return cached
    }
    const { facts } = await this.ledger.load(roomId)
    const since = this.coverage.since ?? foundAt
    const { occurredAfter, roomCreatedAt } = facts.find(({ id }) => id === eventId)?.metadata ?? {}
    const from = occurredAfter ?? roomCreatedAt ?? foundAt
    const wasReportedSince = facts.some(
      ({ metadata, backfilled }) =>
        metadata.source === 'callback' && !backfilled && since <= metadata.recordedAt && metadata.recordedAt <= foundAt,
    )
    return from >= since || wasReportedSince ? { from: Math.max(toMs(from), toMs(since)), to: toMs(foundAt) } : null
  }
}
