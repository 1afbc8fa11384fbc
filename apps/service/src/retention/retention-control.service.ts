import { Inject, Injectable } from '@nestjs/common'
import { resumeRetention, SettledCheck, type RetentionPause, type RetentionService } from '#ledger'
import type { Continuity } from '#ledger/continuity'
import { Coverage } from '#ledger/coverage'
import { Inbox } from '#ledger/inbox'
import { registerGauge, type Requester, type Settings } from '#platform'
import type { EventStore } from '#store'
import { RETENTION } from '../erasure/tokens.js'
import { Clock } from '../infrastructure/clock.js'
import { CONTINUITY, EVENT_STORE, SETTINGS } from '../infrastructure/tokens.js'
import { ClockCheck } from './clock-check.service.js'

export interface RetentionPauseStatus extends RetentionPause {}

/** @schemaName RetentionStatus */
export interface RetentionReport extends RetentionPauseStatus {
  /** Null if data is retained permanently, so that only a pause is reported. */
  readonly days: number | null
  /** The retention cutoff. Data from before this time is removed. Null if `days` is. */
  readonly before: string | null
  /** The number of rooms whose data has been removed since the service started. */
  readonly rooms: number
}

/** Runs retention under the settled check, and reports and ends its pauses. */
@Injectable()
export class RetentionControl {
  private readonly settledCheck: SettledCheck
  private readonly usesDefaultScope: boolean

  constructor(
    @Inject(SETTINGS) { retentionDays, isRetentionScopeSet }: Settings,
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(RETENTION) private readonly retention: RetentionService,
    @Inject(CONTINUITY) private readonly continuity: Continuity,
    private readonly clockCheck: ClockCheck,
    private readonly clock: Clock,
    inbox: Inbox,
    coverage: Coverage,
  ) {
    this.usesDefaultScope = retentionDays > 0 && !isRetentionScopeSet
    this.settledCheck = new SettledCheck(store, continuity, {
      usesDefaultScope: this.usesDefaultScope,
      hasInboxBacklog: () => inbox.hasBacklog,
      hasSilentInstance: async () => (await coverage.listSilentInstances()).length > 0,
      isClockAhead: (time) => clockCheck.isAhead(time),
    })
    registerGauge('room_ledger_retention_paused', '1 while retention is paused or waiting, and 0 otherwise', async () =>
      (await this.status())?.paused ? 1 : 0,
    )
  }

  start(): void {
    this.clockCheck.correctionWatch.start()
    this.retention.start(this.settledCheck)
  }

  stop(): Promise<void> {
    void this.clockCheck.correctionWatch.stop()
    return this.retention.stop()
  }

  /** Returns null if retention is disabled, unless there is a pause, which also applies to erasures. */
  async status(): Promise<RetentionReport | null> {
    const [status, pause] = [this.retention.status(), await this.settledCheck.readStatus()]
    return status || pause.paused ? { days: null, before: null, rooms: 0, ...status, ...pause } : null
  }

  async resume(reason: string, by: Requester): Promise<RetentionPauseStatus> {
    // A loss that has not been noticed yet would pause retention again a moment later.
    await this.continuity.check({ canWait: true })
    await resumeRetention(this.store, { reason, by, usesDefaultScope: this.usesDefaultScope }, this.clock.now)
    return this.settledCheck.readStatus()
  }
}
