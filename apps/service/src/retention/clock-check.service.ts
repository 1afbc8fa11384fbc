import { Inject, Injectable } from '@nestjs/common'
import { msUntilNextSecond, PeriodicTask, withTimeout } from '#async'
import { maxClockLeadMs } from '#ledger'
import type { LiveEngineClient } from '#live-engine'
import { LOGGER, type Logger } from '#platform'
import { maxVendorClockLeadMs } from '#room'
import { VendorHealthCheck } from '../health/vendor.health.js'
import { Clock } from '../infrastructure/clock.js'
import { LIVE_ENGINE } from '../infrastructure/tokens.js'

const vendorTimeoutMs = 3_000

/** Compares the local clock with the `Date` of the vendor's responses. */
@Injectable()
export class ClockCheck {
  /** Notices when a system clock that was ahead at startup has been corrected. */
  readonly correctionWatch = new PeriodicTask({
    intervalMs: msUntilNextSecond,
    run: () => this.followCorrection(),
    onError: (err) => this.logger.warn({ err }, 'Could not check the clock'),
  })
  private wasAhead = false

  constructor(
    @Inject(LIVE_ENGINE) private readonly liveEngine: LiveEngineClient,
    @Inject(LOGGER) private readonly logger: Logger,
    private readonly vendorHealth: VendorHealthCheck,
    private readonly clock: Clock,
  ) {}

  /** An unreachable vendor raises no doubt. Nor does it end one, or a single failed call would let retention run under a wrong clock. */
  async isAhead(localTime: number): Promise<boolean> {
    const vendorTime = await this.readVendorTime(this.wasAhead ? Infinity : vendorTimeoutMs)
    this.wasAhead = vendorTime !== undefined && localTime - vendorTime > maxClockLeadMs
    return this.wasAhead
  }

  /** Otherwise, the ledger's clock would stamp events with future times for twice as long as the system clock was ahead. */
  private async followCorrection(): Promise<void> {
    const leadMs = Math.round(this.clock.startupLeadMs)
    const vendorTime = leadMs > maxClockLeadMs ? await this.readVendorTime(vendorTimeoutMs) : undefined
    if (vendorTime !== undefined && Math.abs(Date.now() - vendorTime) <= maxVendorClockLeadMs) {
      this.clock.restart()
      this.logger.warn(
        { leadMs },
        'The clock was ahead at startup and has been corrected. The events recorded until now have a future recordedAt',
      )
    }
  }

  /** Returns Unix milliseconds, or undefined if no response is recent enough. An expired certificate counts as the distant past. */
  private async readVendorTime(maxAgeMs: number): Promise<number | undefined> {
    await withTimeout(vendorTimeoutMs, () => this.vendorHealth.check()).catch(() => undefined)
    const reading = this.liveEngine.getClockReading()
    if (reading === 'certificate-expired') {
      return -Infinity
    }
    const ageMs = performance.now() - (reading?.readAt ?? 0)
    return reading && ageMs <= maxAgeMs ? reading.time + ageMs : undefined
  }
}
