import { Inject, Injectable } from '@nestjs/common'
import { withTimeout } from '#async'
import { CallbackArrival, Coverage, RunTracker, type ArrivalVerdict } from '#ledger/coverage'
import { createLiveEngine, type LiveEngineClient } from '#live-engine'
import { LOGGER, registerGauge, type Logger, type Settings } from '#platform'
import { memoizeWithTtl, singleFlight } from '../common/single-flight.js'
import { Clock } from '../infrastructure/clock.js'
import { SETTINGS } from '../infrastructure/tokens.js'
import { LossDetector } from './loss-detector.js'
import { sendProbe } from './send-probe.js'

const vendorConfigTtlMs = 10_000
/** A check can wait for the store or for other instances. A request then gets the previous verdict. */
const checkTimeoutMs = 500

/** Connects `CallbackArrival`, which decides whether callbacks are arriving, to the vendor, the public URL, and the metrics. */
@Injectable()
export class ArrivalService {
  /** Reads the vendor's configuration ahead of the schedule, at most every 10 s. */
  readonly refreshConfig = memoizeWithTtl(vendorConfigTtlMs, () => this.arrival.readConfig())
  private readonly check = singleFlight(() => this.arrival.check())
  /** A separate client, so that a failing poll cannot open the circuit breaker for commands. */
  private readonly vendor: LiveEngineClient
  private readonly arrival: CallbackArrival

  constructor(
    @Inject(SETTINGS) { live, publicUrl }: Settings,
    @Inject(LOGGER) logger: Logger,
    coverage: Coverage,
    tracker: RunTracker,
    losses: LossDetector,
    clock: Clock,
  ) {
    this.vendor = createLiveEngine(live)
    this.arrival = new CallbackArrival({
      coverage,
      tracker,
      losses,
      // The built-in sandbox calls the service directly.
      requirements: { ...live, publicUrl: tracker.hasBuiltInSandbox ? undefined : publicUrl },
      readConfig: async () => {
        const response = await this.vendor.getCallbackConfig()
        return response.outcome === 'ok' ? response.config : undefined
      },
      probe: live.callbackProbe && publicUrl ? { publicUrl, send: (signal) => sendProbe(publicUrl, live, signal) } : undefined,
      getClockLeadMs: () => {
        const reading = this.vendor.getClockReading()
        return typeof reading === 'object' ? Date.now() - (reading.time + performance.now() - reading.readAt) : 0
      },
      now: () => Date.parse(clock.now()),
      logger: logger.child({ context: 'callbacks' }),
    })
    registerGauge('room_ledger_callback_outage', '1 while callbacks are not arriving, or correctly signed ones are refused', () =>
      Number(this.arrival.verdict.outage !== undefined),
    )
  }

  start(): void {
    this.arrival.start()
  }

  stop(): Promise<void> {
    this.arrival.stop()
    this.vendor.cutOff()
    return this.vendor.close()
  }

  async readVerdict(): Promise<ArrivalVerdict> {
    await withTimeout(checkTimeoutMs, this.check, { fallback: undefined })
    return this.arrival.verdict
  }
}
