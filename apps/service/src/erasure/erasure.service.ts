import { Inject, Injectable } from '@nestjs/common'
import { withTimeout } from '#async'
import { listManualErasureSteps } from '#feed/deliveries'
import {
  containsAccount,
  withRemainingSteps,
  type WithRemainingSteps,
  type AccountErasureService,
  type ErasureProgress,
  type RecordedErasure,
  type RetentionService,
} from '#ledger'
import { describeInboxRemainder, Inbox } from '#ledger/inbox'
import { describeReplacedLedgers } from '#ledger/restore'
import { LOGGER, type Logger, type Settings } from '#platform'
import type { EventStore } from '#store'
import { DeliveriesService } from '../deliveries/deliveries.service.js'
import { WebhookRegistry } from '../deliveries/webhook-registry.service.js'
import { ConsumerService } from '../feed/consumer.service.js'
import { EVENT_STORE, SETTINGS } from '../infrastructure/tokens.js'
import { ErasureSync } from './erasure-sync.service.js'
import { ERASURES, RETENTION } from './tokens.js'

const repairWaitMs = 5_000

@Injectable()
export class ErasureService {
  constructor(
    @Inject(SETTINGS) private readonly settings: Settings,
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(ERASURES) private readonly erasures: AccountErasureService,
    @Inject(RETENTION) private readonly retention: RetentionService,
    @Inject(LOGGER) private readonly logger: Logger,
    private readonly erasureSync: ErasureSync,
    private readonly deliveries: DeliveriesService,
    private readonly consumers: ConsumerService,
    private readonly webhooks: WebhookRegistry,
    private readonly inbox: Inbox,
  ) {}

  /** Applies erasures made by other instances, and completes any erasure or retention run that was interrupted by a crash. */
  async resume(): Promise<void> {
    await this.erasureSync.start(() => void this.reloadAfterErasure(), this.retention.refresh)
    await this.erasures.resume()
    await this.retention.refresh()
    // In a large ledger, the search continues while the service runs.
    await withTimeout(repairWaitMs, this.retention.repairRecords, { fallback: undefined })
  }

  /** Returns all erasures, oldest first, each with the manual steps that remain. */
  async list(): Promise<WithRemainingSteps<RecordedErasure & { progress?: ErasureProgress }>[]> {
    const remaining = await this.remainingSteps()
    return (await this.erasures.listWithProgress()).map((erasure) => withRemainingSteps(erasure, remaining))
  }

  /** Describes what an operator must still do after an erasure, one sentence per step. */
  async remainingSteps(isDryRun = false, accounts: readonly string[] = []): Promise<readonly string[]> {
    const steps = await listManualErasureSteps({
      consumers: this.consumers,
      webhooks: this.webhooks,
      keepsOriginals: this.store.keepsOriginals,
      expiredBefore: this.retention.expiredBefore(),
      mentionsAccount: (text) => accounts.some((account) => containsAccount(text, account)),
    })
    const replacedLedgers = await describeReplacedLedgers(this.store, this.settings.dataDir)
    return [...steps, ...replacedLedgers, ...describeInboxRemainder(this.settings.dataDir, isDryRun ? this.inbox.backlog.waiting : 0)]
  }

  private async reloadAfterErasure(): Promise<void> {
    try {
      await Promise.all([this.deliveries.reload(), this.erasures.list()])
    } catch (err) {
      this.logger.warn({ context: 'erasure', err }, 'Could not reload the list of erasures')
    }
  }
}
