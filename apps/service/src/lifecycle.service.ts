import { Inject, Injectable } from '@nestjs/common'
import { withTimeout } from '#async'
import type { CheckpointSigner } from '#audit'
import type { Feed } from '#feed'
import type { CallbackReceiver, OperationRunner, Reconciler } from '#ledger'
import { Coverage } from '#ledger/coverage'
import { retryDuringOutage } from '#ledger/open'
import type { LiveEngineClient } from '#live-engine'
import { LOGGER, type Logger } from '#platform'
import { KeyChangeRecorder } from './audit/access-log/key-change-recorder.service.js'
import { ArrivalService } from './callbacks/monitoring/arrival.service.js'
import { CallbackGateway } from './callbacks/callback-gateway.js'
import { CALLBACK_RECEIVER } from './callbacks/tokens.js'
import { DeliveriesService } from './deliveries/deliveries.service.js'
import { createStartHistory } from './deliveries/start-history.js'
import { ErasureSync } from './erasure/erasure-sync.service.js'
import { ErasureService } from './erasure/erasure.service.js'
import { FEED } from './feed/tokens.js'
import { ClockMonitor } from './health/clock-monitor.js'
import { ProjectionWatchdog } from './health/projection-watchdog.js'
import { ReadModelMonitor } from './health/read-model-monitor.js'
import { PublicUrl } from './infrastructure/public-url.js'
import { reportWaiting, type Resources } from './infrastructure/resources.js'
import { ShutdownSignal } from './infrastructure/shutdown-signal.js'
import { CHECKPOINT_SIGNER, LIVE_ENGINE, RESOURCES, TRACING } from './infrastructure/tokens.js'
import type { Tracing } from './infrastructure/tracing/tracing.js'
import { RECONCILER } from './reconciliation/tokens.js'
import { RetentionControl } from './retention/retention-control.service.js'
import { OPERATION_RUNNER } from './rooms/tokens.js'

export interface HttpServer {
  /** Starts serving all routes, and returns the URL. The port may already be open for callbacks. */
  listen(): Promise<string>
  /** Responds with 503 to everything except callbacks and their health check, and waits for the requests in flight. */
  closeApi(timeoutMs: number): Promise<void>
  /** Stops accepting connections and waits for the requests in flight. Connections still open after `timeoutMs` are destroyed. */
  close(timeoutMs: number): Promise<void>
}

// The service promises to exit within 10 s of SIGTERM. These timeouts leave time for the final checkpoint.
/** At shutdown, vendor calls and deliveries are abandoned after this timeout. They are resolved or retried after the next startup. */
const outboundTimeoutMs = 5_000
const apiTimeoutMs = 4_500
const callbacksTimeoutMs = 2_000
const lastWritesTimeoutMs = 500
/** Steps that wait for an unresponsive store are abandoned this long after the signal. That is safe, because a crash would be too. */
const deadlinesMs = { background: 6_500, forwarding: 7_000, checkpoint: 7_500, close: 8_300 }
/** A short backlog is recorded before the service becomes ready. A longer one drains in the background. */
const startupDrainTimeoutMs = 2_000

/** Runs the startup and shutdown steps. They are listed here instead of in module hooks, because their order matters. */
@Injectable()
export class LifecycleService {
  constructor(
    @Inject(RESOURCES) private readonly resources: Resources,
    @Inject(LIVE_ENGINE) private readonly liveEngine: LiveEngineClient,
    @Inject(TRACING) private readonly tracing: Tracing | undefined,
    @Inject(RECONCILER) private readonly reconciler: Reconciler,
    private readonly retention: RetentionControl,
    @Inject(CHECKPOINT_SIGNER) private readonly checkpointSigner: CheckpointSigner,
    @Inject(FEED) private readonly feed: Feed,
    @Inject(LOGGER) private readonly logger: Logger,
    private readonly erasureService: ErasureService,
    private readonly erasureSync: ErasureSync,
    private readonly deliveries: DeliveriesService,
    private readonly coverage: Coverage,
    private readonly arrival: ArrivalService,
    private readonly gateway: CallbackGateway,
    private readonly projectionWatchdog: ProjectionWatchdog,
    private readonly readModelMonitor: ReadModelMonitor,
    private readonly clockMonitor: ClockMonitor,
    private readonly publicUrl: PublicUrl,
    private readonly shutdownSignal: ShutdownSignal,
    @Inject(CALLBACK_RECEIVER) private readonly receiver: CallbackReceiver,
    private readonly keyChanges: KeyChangeRecorder,
    @Inject(OPERATION_RUNNER) private readonly operationRunner: OperationRunner,
  ) {}

  /**
   * Starts the service and returns its URL. Until step 4, callbacks go to the inbox. If a step fails, the caller closes the store.
   * @param options.waitsForStore Retries a step during a store outage, so that a port that is already open stays open.
   */
  async start(http: HttpServer, { waitsForStore = false } = {}): Promise<string> {
    const { store, roomIndex, auditLog } = this.resources
    const runStep = (step: () => Promise<void>): Promise<void> => (waitsForStore ? retryDuringOutage(store, step, reportWaiting) : step())
    try {
      // 1. Start the projections and the read models. They catch up in the background.
      await Promise.all([this.projectionWatchdog.deploy(), roomIndex.start(), auditLog.start()])

      // 2. Finish interrupted erasures, so that no response can contain erased data.
      await runStep(() => this.erasureService.resume())

      // 3. Register the backends that callbacks are forwarded to, so that they do not miss the first callback.
      await runStep(() => this.deliveries.registerForwardTargets(createStartHistory(store, this.gateway.inbox)))

      // 4. Record callbacks in the store, beginning with those in the inbox. Coverage looks first, because a restore did not lose those.
      await this.coverage.sync()
      this.gateway.intake.start(this.receiver)
      await withTimeout(startupDrainTimeoutMs, () => this.gateway.intake.flush()).catch(() => undefined)

      // 5. Log the API keys, and then accept all requests. The order matters, because a request can start the webhooks.
      await this.keyChanges.watch((logged) => this.deliveries.pauseWebhooksUntil(logged))
      const url = await http.listen()
      this.publicUrl.setListeningUrl(url)
      await this.coverage.start()

      // 6. Start the background jobs.
      this.gateway.receivedLog.start()
      this.arrival.start()
      this.gateway.startForwarding()
      this.receiver.presence.start()
      this.reconciler.start()
      this.retention.start()
      this.projectionWatchdog.start()
      this.readModelMonitor.start()
      this.clockMonitor.start()
      this.checkpointSigner.start()
      this.deliveries.start()
      this.keyChanges.start()

      this.logger.info({ url, store: store.engine }, `listening on ${url}, store ${store.engine}`)
      return url
    } catch (error) {
      this.shutdownSignal.abort()
      this.erasureSync.stop()
      void this.gateway.intake.stop()
      // Ignore errors from closing. They often have the same cause, and the original error explains how to fix it.
      await Promise.allSettled([this.tracing?.close(), this.liveEngine.close()])
      throw error
    }
  }

  async stop(http: HttpServer): Promise<void> {
    const startedAt = performance.now()
    const finishBy = (deadlineMs: number, step: Promise<unknown>): Promise<unknown> =>
      withTimeout(Math.max(lastWritesTimeoutMs, startedAt + deadlineMs - performance.now()), () => step, { fallback: undefined })

    // 1. Finish the requests in flight while the background jobs wind down. Callbacks are still accepted and forwarded.
    const backgroundStopped = this.stopBackgroundWork()
    const apiClosed = http.closeApi(apiTimeoutMs)
    // A command whose client has left is not a request in flight, but the vendor's response must still be recorded.
    const workFinished = Promise.all([backgroundStopped, apiClosed.then(() => this.operationRunner.waitUntilIdle())])
    await Promise.all([apiClosed, finishBy(apiTimeoutMs, workFinished)])

    // 2. Close the port. A callback that arrived later would stay in the inbox of an instance that may never start again.
    await Promise.all([
      http.close(callbacksTimeoutMs).then(() => this.gateway.finishRequests()),
      finishBy(deadlinesMs.background, workFinished),
    ])

    // 3. Stop recording callbacks. A backlog stays in the inbox until the next startup.
    const recordingStopped = withTimeout(lastWritesTimeoutMs, () =>
      Promise.all([this.gateway.intake.stop(), this.receiver.presence.stop()]),
    ).catch(() => undefined)

    // 4. Forward the last stored callbacks. If the next process runs with --inbox-only, it cannot read them, and a restore would lose them.
    const forwardingStopped = recordingStopped
      .then(() => withTimeout(outboundTimeoutMs, () => this.deliveries.stopForwarding()))
      .catch(() => undefined)
    await finishBy(deadlinesMs.forwarding, forwardingStopped)
    this.erasureSync.stop()

    // 5. Report the stop and sign a final checkpoint, now that nothing else is written.
    await finishBy(
      deadlinesMs.checkpoint,
      Promise.all([this.gateway.receivedLog.stop(), this.coverage.stop(), this.checkpointSigner.stop()]),
    )

    // 6. Close the vendor client, the read models, and the store.
    await finishBy(deadlinesMs.close, Promise.all([this.tracing?.close(), this.liveEngine.close(), this.resources.close()]))
  }

  /** Stops the background jobs. It also ends event streams and long polls, which would otherwise keep the HTTP server open. */
  private async stopBackgroundWork(): Promise<void> {
    this.shutdownSignal.abort()
    this.readModelMonitor.stop()
    // Webhooks save their progress when they stop. An unavailable store must not keep the service from exiting.
    const webhooksStopped = withTimeout(outboundTimeoutMs, () => this.deliveries.stopWebhooks()).catch(() => undefined)
    this.feed.stop()
    setTimeout(() => this.liveEngine.cutOff(), outboundTimeoutMs).unref()
    await Promise.all([
      this.arrival.stop(),
      this.reconciler.stop(),
      this.projectionWatchdog.stop(),
      this.clockMonitor.stop(),
      this.retention.stop(),
      this.keyChanges.stop(),
      webhooksStopped,
    ])
  }
}
