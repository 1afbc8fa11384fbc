import { Inject, Injectable } from '@nestjs/common'
import type { CheckpointSigner } from '#audit'
import {
  resumeRetention,
  retentionPauseReasons,
  SettledCheck,
  type RetentionPauseCause,
  type RetentionService,
  type RetentionStatus,
} from '#ledger'
import { Coverage } from '#ledger/coverage'
import { Inbox } from '#ledger/inbox'
import { registerGauge, type Requester } from '#platform'
import type { EventStore } from '#store'
import { CHECKPOINT_SIGNER } from '../audit/tokens.js'
import { ErasureSync } from '../erasure/erasure-sync.service.js'
import { RETENTION } from '../erasure/tokens.js'
import { Clock } from '../infrastructure/clock.js'
import { EVENT_STORE } from '../infrastructure/tokens.js'
import { ClockCheck } from './clock-check.service.js'

export interface RetentionPauseStatus {
  /** Why retention is not emptying anything. Omitted if nothing holds it up. */
  readonly paused?: string
  /** The same reason as a code. `restored` and `events-lost` need `POST /v1/retention/resume`, and the others end by themselves. */
  readonly pauseCause?: RetentionPauseCause
}

/** @schemaName RetentionStatus */
export interface RetentionReport extends RetentionStatus, RetentionPauseStatus {}

/** Runs retention under the settled check, and reports and ends its pauses. */
@Injectable()
export class RetentionControl {
  private readonly settledCheck: SettledCheck

  constructor(
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(RETENTION) private readonly retention: RetentionService,
    @Inject(CHECKPOINT_SIGNER) private readonly signer: CheckpointSigner,
    private readonly clockCheck: ClockCheck,
    private readonly clock: Clock,
    private readonly erasureSync: ErasureSync,
    inbox: Inbox,
    coverage: Coverage,
  ) {
    this.settledCheck = new SettledCheck(store, {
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

  /** Returns null if retention is disabled. */
  async status(): Promise<RetentionReport | null> {
    const status = this.retention.status()
    return status && { ...status, ...(await this.readPause()) }
  }

  async resume(reason: string, by: Requester): Promise<RetentionPauseStatus> {
    // A loss that has not been noticed yet would pause retention again a moment later.
    await this.checkForLoss()
    await resumeRetention(this.store, reason, by, this.clock.now)
    return this.readPause()
  }

  private async checkForLoss(): Promise<boolean> {
    await this.erasureSync.checkForRestore()
    return this.signer.checkForLoss()
  }

  private async readPause(): Promise<RetentionPauseStatus> {
    const pauseCause = await this.settledCheck.readStatus()
    return pauseCause ? { paused: retentionPauseReasons[pauseCause], pauseCause } : {}
  }
}
