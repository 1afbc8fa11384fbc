import { Inject, Injectable } from '@nestjs/common'
import type { CheckpointSigner } from '#audit'
import { resumeRetention, SettledCheck, type AccountErasureService, type RetentionPause, type RetentionService } from '#ledger'
import { Coverage } from '#ledger/coverage'
import { Inbox } from '#ledger/inbox'
import { registerGauge, type Requester, type Settings } from '#platform'
import type { EventStore } from '#store'
import { CHECKPOINT_SIGNER } from '../audit/tokens.js'
import { ErasureSync } from '../erasure/erasure-sync.service.js'
import { ERASURES, RETENTION } from '../erasure/tokens.js'
import { Clock } from '../infrastructure/clock.js'
import { EVENT_STORE, SETTINGS } from '../infrastructure/tokens.js'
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

const sinkCheckTimeoutMs = 15_000

/** Runs retention under the settled check, and reports and ends its pauses. */
@Injectable()
export class RetentionControl {
  private readonly settledCheck: SettledCheck
  private readonly usesDefaultScope: boolean
  private readonly hasSink: boolean

  constructor(
    @Inject(SETTINGS) { retentionDays, isRetentionScopeSet, audit }: Settings,
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(RETENTION) private readonly retention: RetentionService,
    @Inject(CHECKPOINT_SIGNER) private readonly signer: CheckpointSigner,
    private readonly clockCheck: ClockCheck,
    private readonly clock: Clock,
    private readonly erasureSync: ErasureSync,
    @Inject(ERASURES) erasures: AccountErasureService,
    inbox: Inbox,
    coverage: Coverage,
  ) {
    this.usesDefaultScope = retentionDays > 0 && !isRetentionScopeSet
    this.hasSink = audit.checkpointSink !== undefined
    erasures.useLossCheck(() => this.waitForLossCheck())
    this.settledCheck = new SettledCheck(store, {
      usesDefaultScope: this.usesDefaultScope,
      checkForLoss: () => this.checkForLoss(),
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
    await this.checkForLoss()
    await resumeRetention(this.store, { reason, by, usesDefaultScope: this.usesDefaultScope }, this.clock.now)
    return this.settledCheck.readStatus()
  }

  /**
   * Resolves once a loss of events would have been noticed, and its pause recorded. Unlike retention, erasures and webhooks do not wait for
   * a sink that is down.
   * @throws StoreUnavailableError
   */
  async waitForLossCheck(): Promise<void> {
    await this.erasureSync.checkForRestore()
    if (this.hasSink) {
      await this.signer.waitForFirstCheck(sinkCheckTimeoutMs)
    }
  }

  private async checkForLoss(): Promise<boolean> {
    await this.erasureSync.checkForRestore()
    return this.signer.checkForLoss()
  }
}
