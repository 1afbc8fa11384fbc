import { Inject, Injectable } from '@nestjs/common'
import { memoizeWithTtl } from '#async'
import type { LiveEngineClient } from '#live-engine'
import type { HealthCheck, HealthResult } from '#platform'
import { fingerprintCredentials, type Settings } from '#platform/settings'
import { LIVE_ENGINE, SETTINGS } from '../infrastructure/tokens.js'

/** The result is cached, so that frequent health checks do not cause frequent vendor calls. */
const probeTtlMs = 2_000
/** With the default settings, the drift scan calls the vendor more often than this. */
const recentCallMs = 60_000

/** Reports whether the vendor is reachable, by reading a room that does not exist. "No such room" is a healthy response. */
@Injectable()
export class VendorHealthCheck implements HealthCheck {
  readonly name = 'vendor'
  readonly informational = true
  private readonly probe = memoizeWithTtl(probeTtlMs, () => this.liveEngine.inBackground().getRoomInfo({ roomId: 'room-ledger-health' }))

  constructor(
    @Inject(LIVE_ENGINE) private readonly liveEngine: LiveEngineClient,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  async check(): Promise<HealthResult> {
    const outcome = this.hasRecentResponse() ? 'ok' : (await this.probe()).outcome
    const { breaker, configurationFault } = this.liveEngine.status()
    // The vendor's error message is left out, because the readiness endpoint is public.
    const fault = configurationFault && { errorCode: configurationFault.errorCode, at: configurationFault.at }
    const ok = outcome === 'ok' || outcome === 'refused'
    const credentialsFingerprint = fingerprintCredentials(this.settings.live)
    return { ok, detail: { outcome: ok ? 'ok' : outcome, breaker, credentialsFingerprint, ...(fault && { configurationFault: fault }) } }
  }

  /** With the default settings, the response to another call replaces the probe, unless a call has failed lately. */
  private hasRecentResponse(): boolean {
    const reading = this.liveEngine.getClockReading()
    const { lastFailure } = this.liveEngine.status()
    const hasFailed = lastFailure !== undefined && Date.now() - Date.parse(lastFailure.at) < recentCallMs
    const hasResponded = typeof reading === 'object' && performance.now() - reading.readAt < recentCallMs
    return !this.settings.isReconcileRateSet && hasResponded && !hasFailed
  }
}
