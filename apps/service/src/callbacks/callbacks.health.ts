import { Inject, Injectable } from '@nestjs/common'
import { findCallbackConfigProblems, type LiveEngineClient } from '#live-engine'
import type { HealthCheck, HealthResult, Settings } from '#platform'
import { memoizeWithTtl } from '../common/single-flight.js'
import { LIVE_ENGINE, SETTINGS } from '../infrastructure/tokens.js'
import { CallbackMonitor } from './callback-monitor.js'
import { MissingCallbacksService } from './missing-callbacks.service.js'

const vendorConfigTtlMs = 10_000

/** Reports whether the vendor is configured to send callbacks to this service, and whether any callbacks appear to be missing. */
@Injectable()
export class CallbacksHealthCheck implements HealthCheck {
  readonly name = 'callbacks'
  readonly informational = true
  private readonly readVendorConfig = memoizeWithTtl(vendorConfigTtlMs, () => this.liveEngine.getCallbackConfig())

  constructor(
    @Inject(SETTINGS) private readonly settings: Settings,
    @Inject(LIVE_ENGINE) private readonly liveEngine: LiveEngineClient,
    private readonly monitor: CallbackMonitor,
    private readonly missingCallbacks: MissingCallbacksService,
  ) {}

  async check(): Promise<HealthResult> {
    const { live, publicUrl } = this.settings
    const response = await this.readVendorConfig()
    const [misconfiguration] = response.outcome === 'ok' ? findCallbackConfigProblems(response.config, { ...live, publicUrl }) : []
    const { lastHour, callbacksMissing, isOutage } = this.missingCallbacks.summarize()
    const connectionState = response.outcome === 'ok' ? 'connected' : 'unknown'
    const state = misconfiguration ?? (callbacksMissing ? 'callbacks-missing' : connectionState)
    const detail = { state, isOutage, unreportedChangesLastHour: lastHour, lastReceivedAt: this.monitor.lastReceived?.at ?? null }
    return { ok: state === 'connected', detail }
  }
}
