import { Injectable, type OnModuleInit } from '@nestjs/common'
import { withTimeout } from '#async'
import { RewriteRunner } from '#ledger'
import { WebhookRegistry } from '../deliveries/webhook-registry.service.js'

/** An erasure or a retention batch can hold the lock for long. The removal then follows it, and the request does not wait. */
const maxWaitMs = 1_000

/** Removes a webhook's former settings from the store after each change. */
@Injectable()
export class WebhookSettingsRemover implements OnModuleInit {
  constructor(
    private readonly registry: WebhookRegistry,
    private readonly runner: RewriteRunner,
  ) {}

  onModuleInit(): void {
    const remove = (): Promise<void> => this.runner.withLock(() => this.runner.emptyReplacedSettings())
    this.registry.onSettingsReplaced(() => withTimeout(maxWaitMs, remove, { fallback: undefined }))
  }
}
