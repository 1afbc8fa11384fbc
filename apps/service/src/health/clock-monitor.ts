import { Inject, Injectable } from '@nestjs/common'
import { msUntilNextSecond, PeriodicTask } from '#async'
import { describeClockLead } from '#live-engine'
import { LOGGER, registerGauge, type HealthCheck, type HealthResult, type Logger } from '#platform'
import { Clock } from '../infrastructure/clock.js'

/** The estimate varies by up to a second, so an offset near the limit would otherwise be logged again and again. */
const recoveredLeadMs = 4_000

/** Reports a system clock that differs from the vendor's. The ledger corrects for that, until signatures make it reject callbacks. */
@Injectable()
export class ClockMonitor implements HealthCheck {
  readonly name = 'clock'
  readonly informational = true
  private readonly task = new PeriodicTask({ intervalMs: msUntilNextSecond, run: () => this.logChange(), onError: () => undefined })
  private hasWarned = false

  constructor(
    private readonly clock: Clock,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    registerGauge(
      'room_ledger_clock_offset_seconds',
      "How far this machine's clock is at least ahead of the vendor's, or behind it if negative",
      () => clock.vendor.getSystemLeadMs() / 1000,
    )
  }

  start(): void {
    this.task.start()
  }

  stop(): Promise<void> {
    return this.task.stop()
  }

  getStatus() {
    const leadMs = this.clock.vendor.getSystemLeadMs()
    return {
      /** How far this machine's clock is at least ahead of the vendor's, in milliseconds. It is negative if the clock is behind. */
      offsetMs: leadMs,
      /** What is wrong and what to do, if the offset is over 5 s. Otherwise, null. */
      problem: describeClockLead(leadMs) ?? null,
    }
  }

  async check(): Promise<HealthResult> {
    const detail = { ...this.getStatus(), confirmedByCallbacks: this.clock.vendor.isSystemClockConfirmed() }
    return { ok: detail.problem === null, detail }
  }

  private logChange(): void {
    const { offsetMs, problem } = this.getStatus()
    if (problem !== null && !this.hasWarned) {
      this.hasWarned = true
      this.logger.warn({ context: 'health', offsetMs }, `The clock ${problem}`)
    } else if (Math.abs(offsetMs) < recoveredLeadMs) {
      this.hasWarned = false
    }
  }
}
