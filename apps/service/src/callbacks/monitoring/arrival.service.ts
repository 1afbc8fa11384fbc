import { Inject, Injectable } from '@nestjs/common'
import { memoizeWithTtl, singleFlight, withTimeout } from '#async'
import { CallbackArrival, Coverage, RunTracker, type ArrivalVerdict } from '#ledger/coverage'
import { createLiveEngine, type CallbackConfigReading, type LiveEngineClient } from '#live-engine'
import { LOGGER, registerCounter, registerGauge, type Logger, type Settings } from '#platform'
import { Clock } from '../../infrastructure/clock.js'
import { countVendorCall } from '../../infrastructure/live-engine.provider.js'
import { SETTINGS } from '../../infrastructure/tokens.js'
import { UnreportedChangeFinder } from './unreported-change-finder.js'
import { sendProbe } from './send-probe.js'

const failedReadings = registerCounter(
  'room_ledger_callback_config_failures_total',
  "Failed readings of the vendor's callback configuration, by part (url, commands, token)",
  ['part'],
)

const vendorConfigTtlMs = 10_000
/** A check can wait for the store or for other instances. A request then gets the previous verdict. */
const checkTimeoutMs = 500

/** Connects `CallbackArrival`, which decides whether callbacks are arriving, to the vendor, the public URL, and the metrics. */
@Injectable()
export class ArrivalService {
  /** Brings the vendor's configuration up to date for a readiness check. With the default settings, it causes no extra vendor call. */
  readonly refreshConfig: () => Promise<void>
  private readonly check = singleFlight(() => this.arrival.check(), { maxSharedMs: 1_000 })
  /** A separate client, so that a failing poll cannot open the circuit breaker for commands. */
  private readonly vendor: LiveEngineClient
  private readonly arrival: CallbackArrival
  private readonly logger: Logger
  private lastUnreadable = ''
  private isStopped = false

  constructor(
    @Inject(SETTINGS) { live, publicUrl, isReconcileRateSet }: Settings,
    @Inject(LOGGER) logger: Logger,
    coverage: Coverage,
    tracker: RunTracker,
    losses: UnreportedChangeFinder,
    clock: Clock,
  ) {
    this.logger = logger.child({ context: 'callbacks' })
    this.vendor = createLiveEngine({ ...live, vendorClock: clock.vendor, onAttempt: countVendorCall })
    this.arrival = new CallbackArrival({
      coverage,
      tracker,
      losses,
      // The built-in sandbox calls the service directly.
      requirements: { ...live, publicUrl: tracker.hasBuiltInSandbox ? undefined : publicUrl },
      readConfig: () => this.readConfig(),
      probe: live.callbackProbe && publicUrl ? { publicUrl, send: (signal) => sendProbe(publicUrl, live, signal) } : undefined,
      getClockLeadMs: () => clock.vendor.getSystemLeadMs(),
      now: () => Date.parse(clock.now()),
      logger: this.logger,
    })
    this.refreshConfig = isReconcileRateSet
      ? memoizeWithTtl(vendorConfigTtlMs, () => this.arrival.readConfig())
      : () => this.arrival.readConfigIfDue()
    registerGauge('room_ledger_callback_outage', '1 while callbacks are not arriving, or correctly signed ones are refused', () =>
      Number(this.arrival.verdict.outage !== undefined),
    )
    registerGauge(
      'room_ledger_callback_commands_missing',
      'Required callback commands that are not enabled at the vendor',
      () => this.arrival.verdict.missingCommands.length,
    )
  }

  start(): void {
    this.arrival.start()
  }

  stop(): Promise<void> {
    this.isStopped = true
    this.arrival.stop()
    this.vendor.cutOff()
    return this.vendor.close()
  }

  async readVerdict(): Promise<ArrivalVerdict> {
    await withTimeout(checkTimeoutMs, this.check, { fallback: undefined })
    return this.arrival.verdict
  }

  private async readConfig(): Promise<CallbackConfigReading> {
    const { failure, ...config } = await this.vendor.inspectCallbackConfig()
    for (const part of config.unreadable) {
      failedReadings.inc({ part })
    }
    const unreadable = config.unreadable.join(', ')
    if (unreadable !== '' && unreadable !== this.lastUnreadable && !this.isStopped) {
      this.logger.warn(
        { parts: config.unreadable, outcome: failure?.outcome ?? 'unreadable-answer', errorCode: failure?.vendor?.errorCode },
        `Could not read the vendor's callback configuration (${unreadable}), so a wrong value there goes unnoticed`,
      )
    }
    this.lastUnreadable = unreadable
    return config
  }
}
