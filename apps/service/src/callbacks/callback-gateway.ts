import { fstatSync } from 'node:fs'
import { join } from 'node:path'
import { BeforeHookRelay, InboxForwarder } from '#feed/deliveries'
import { RunTracker } from '#ledger/coverage'
import { CallbackIntake, type DrainedCallback, type Inbox } from '#ledger/inbox'
import { createCallbackReader, signForForwarding, type CallbackReader } from '#live-engine'
import type { Logger, Settings } from '#platform'
import { isPlausibleTime } from '#room'
import { recordForwardingAttempt } from '../deliveries/deliveries.metrics.js'
import { Clock } from '../infrastructure/clock.js'
import { BeforeHookService } from './before-hooks/before-hook.service.js'
import { CallbackAuth } from './callback-auth.js'
import { CallbackMonitor } from './monitoring/callback-monitor.js'
import { CallbackForwarding } from './forwarding/callback-forwarding.js'
import { countDrainedCallback, registerInboxGauges } from './monitoring/inbox.metrics.js'
import { ReceivedCallbackLog } from './monitoring/received-callback-log.js'

const findCallbackHolder = ({ live, inheritedSockets }: Settings): { readonly hasCallbackHolder: boolean; readonly socketId?: string } =>
  live.proxyHoldsCallbacks || inheritedSockets.length === 0
    ? { hasCallbackHolder: live.proxyHoldsCallbacks }
    : { hasCallbackHolder: true, socketId: inheritedSockets.map((fd) => fstatSync(fd).ino).join(' ') }

/** Creates the services that accept and forward callbacks without the store. They exist before Nest starts, and the application shares them. */
export class CallbackGateway {
  readonly clock = new Clock()
  readonly read: CallbackReader
  readonly intake: CallbackIntake
  readonly forwarders: readonly InboxForwarder[]
  readonly forwarding: CallbackForwarding
  readonly beforeHooks: BeforeHookService
  readonly receivedLog: ReceivedCallbackLog
  readonly runTracker: RunTracker
  readonly monitor: CallbackMonitor
  readonly auth: CallbackAuth
  private finishing: Promise<unknown> | undefined

  constructor(
    settings: Settings,
    readonly inbox: Inbox,
    rootLogger: Logger,
    { hasBuiltInSandbox = false } = {},
  ) {
    const { live, proxy, dataDir } = settings
    const { now } = this.clock
    const logger = rootLogger.child({ context: 'callbacks' })
    const parsing = { adminAccount: live.adminAccount, keep: live.callbackKeep, recordOnAir: live.recordOnAir }
    this.read = createCallbackReader({ ...parsing, sdkAppId: live.sdkAppId, isPlausible: isPlausibleTime })
    this.intake = new CallbackIntake({
      inbox,
      read: this.read,
      settings: parsing,
      now,
      sdkAppId: live.sdkAppId,
      logger,
      onDrained: this.handleDrained,
    })
    this.forwarders = live.callbackForwardUrls.map(
      (url) =>
        new InboxForwarder({
          url,
          proxy,
          inbox,
          renewSignature: (callback) => signForForwarding(callback, live.callbackTokens, Date.now()),
          logger,
          onAttempt: recordForwardingAttempt,
        }),
    )
    this.forwarding = new CallbackForwarding(this.forwarders, live.callbackTokens.length > 0)
    const relay = new BeforeHookRelay(live.callbackForwardUrls, recordForwardingAttempt, proxy)
    this.beforeHooks = new BeforeHookService(this.read, relay, this.intake, now, logger)
    this.receivedLog = new ReceivedCallbackLog(join(dataDir, 'derived', 'callbacks.json'))
    this.runTracker = new RunTracker({
      dataDir,
      inbox,
      now: () => Date.parse(now()),
      hasBuiltInSandbox,
      ...findCallbackHolder(settings),
      logger,
    })
    this.monitor = new CallbackMonitor(settings, rootLogger, this.receivedLog, this.clock, inbox, this.runTracker)
    this.auth = new CallbackAuth(settings, rootLogger, this.monitor)
    registerInboxGauges(inbox, settings)
  }

  startForwarding(): void {
    for (const forwarder of this.forwarders) {
      forwarder.start()
    }
  }

  /**
   * Waits until every callback that has been responded to is in the store, and has left no trace in the inbox.
   * @throws StoreUnavailableError
   */
  async flush(): Promise<void> {
    await this.beforeHooks.flush()
    await this.intake.flush()
    this.inbox.removeFragments()
  }

  /** Finishes the before-hooks and forwarding attempts in flight. Call it after the port has closed. */
  async finishRequests(): Promise<void> {
    this.finishing ??= Promise.all([this.beforeHooks.close(), ...this.forwarders.map((forwarder) => forwarder.stop())])
    await this.finishing
  }

  private readonly handleDrained = (callbacks: readonly DrainedCallback[]): void => {
    for (const callback of callbacks) {
      const { kind, cause } = callback.receipt
      countDrainedCallback(cause === 'erased' ? cause : kind)
      for (const forwarder of this.forwarders) {
        forwarder.handOver(callback, kind !== 'ignored')
      }
    }
  }
}
