import { Inject, Injectable, Optional } from '@nestjs/common'
import type { CheckpointSigner } from '#audit'
import type { Feed } from '#feed'
import type { CallbackExtension, RetentionService, Reconciler } from '#ledger'
import type { LiveEngineClient } from '#live-engine'
import { withTimeout, LOGGER, type Logger } from '#platform'
import { CHECKPOINT_SIGNER } from './audit/tokens.js'
import { ReceivedCallbackLog } from './callbacks/arrival-log.js'
import { BeforeHookService } from './callbacks/before-hook.service.js'
import { DeliveriesService } from './deliveries/deliveries.service.js'
import { ErasureSync } from './erasure/erasure-sync.service.js'
import { ErasureService } from './erasure/erasure.service.js'
import { RETENTION } from './erasure/tokens.js'
import { FEED } from './feed/tokens.js'
import { ProjectionWatchdog } from './health/projection-watchdog.js'
import { ReadModelMonitor } from './health/read-model-monitor.js'
import { PublicUrl } from './infrastructure/public-url.js'
import type { Resources } from './infrastructure/resources.js'
import { ShutdownSignal } from './infrastructure/shutdown-signal.js'
import { CALLBACK_EXTENSION, LIVE_ENGINE, RESOURCES, TRACING } from './infrastructure/tokens.js'
import type { Tracing } from './infrastructure/tracing/tracing.js'
import { RECONCILER } from './reconciliation/tokens.js'

export interface HttpServer {
  /** Registers the routes, starts listening, and returns the URL. */
  listen(): Promise<string>
  /** Stops accepting connections and waits for the requests in flight. Connections still open after `timeoutMs` are destroyed. */
  close(timeoutMs: number): Promise<void>
}

// The service promises to exit within 10 s of SIGTERM. These timeouts leave time for the final checkpoint.
/** At shutdown, vendor calls and deliveries are abandoned after this timeout. They are resolved or retried after the next startup. */
const outboundTimeoutMs = 5_000
const requestsTimeoutMs = 7_000
const extensionTimeoutMs = 500

/** Runs the startup and shutdown steps. They are listed here instead of in module hooks, because their order matters. */
@Injectable()
export class LifecycleService {
  constructor(
    @Inject(RESOURCES) private readonly resources: Resources,
    @Inject(LIVE_ENGINE) private readonly liveEngine: LiveEngineClient,
    @Inject(TRACING) private readonly tracing: Tracing | undefined,
    @Inject(RECONCILER) private readonly reconciler: Reconciler,
    @Inject(RETENTION) private readonly retention: RetentionService,
    @Inject(CHECKPOINT_SIGNER) private readonly checkpointSigner: CheckpointSigner,
    @Inject(FEED) private readonly feed: Feed,
    @Inject(LOGGER) private readonly logger: Logger,
    private readonly erasureService: ErasureService,
    private readonly erasureSync: ErasureSync,
    private readonly deliveries: DeliveriesService,
    private readonly beforeHooks: BeforeHookService,
    private readonly arrivalLog: ReceivedCallbackLog,
    private readonly projectionWatchdog: ProjectionWatchdog,
    private readonly readModelMonitor: ReadModelMonitor,
    private readonly publicUrl: PublicUrl,
    private readonly shutdownSignal: ShutdownSignal,
    @Optional() @Inject(CALLBACK_EXTENSION) private readonly callbackExtension?: CallbackExtension,
  ) {}

  /** Starts the service and returns its URL. If a step fails, it closes all resources and rethrows the error. */
  async start(http: HttpServer): Promise<string> {
    const { store, projections, roomIndex, auditLog } = this.resources
    try {
      // 1. Start the projections and the read models. They catch up in the background.
      await Promise.all([projections.start(), roomIndex.start(), auditLog.start()])

      // 2. Finish interrupted erasures, so that no response can contain erased data.
      await this.erasureService.resume()

      // 3. Register the backends that callbacks are forwarded to, so that they do not miss the first callback.
      await this.deliveries.registerForwardTargets()

      // 4. Accept requests.
      const url = await http.listen()
      this.publicUrl.setListeningUrl(url)

      // 5. Start the background jobs.
      this.arrivalLog.start()
      this.callbackExtension?.start()
      this.reconciler.start()
      this.retention.start()
      this.projectionWatchdog.start()
      this.readModelMonitor.start()
      this.checkpointSigner.start()
      this.deliveries.start()

      this.logger.info({ url, store: store.engine }, `listening on ${url}, store ${store.engine}`)
      return url
    } catch (error) {
      this.shutdownSignal.abort()
      this.erasureSync.stop()
      // Ignore errors from closing. They often have the same cause, and the original error explains how to fix it.
      await this.closeResources().catch(() => undefined)
      throw error
    }
  }

  async stop(http: HttpServer): Promise<void> {
    // 1. Finish the requests in flight while the background jobs wind down.
    await Promise.all([http.close(requestsTimeoutMs), this.stopBackgroundWork()])

    // 2. Store the callbacks that the service has responded to but not yet written to disk, such as permission callbacks (before-hooks).
    const extensionStopped = withTimeout(extensionTimeoutMs, async () => this.callbackExtension?.stop()).catch(() => undefined)
    await Promise.all([this.beforeHooks.close(), extensionStopped])

    // 3. Sign a final checkpoint, now that nothing else is written.
    await this.checkpointSigner.stop()

    // 4. Close the vendor client, the read models, and the store.
    await this.closeResources()
  }

  /** Stops the background jobs. It also ends event streams and long polls, which would otherwise keep the HTTP server open. */
  private async stopBackgroundWork(): Promise<void> {
    this.shutdownSignal.abort()
    this.erasureSync.stop()
    this.arrivalLog.stop()
    this.readModelMonitor.stop()
    // Deliveries save their progress when they stop. An unavailable store must not keep the service from exiting.
    const deliveriesStopped = withTimeout(outboundTimeoutMs, () => this.deliveries.stop()).catch(() => undefined)
    this.feed.stop()
    setTimeout(() => this.liveEngine.cutOff(), outboundTimeoutMs).unref()
    await Promise.all([this.reconciler.stop(), this.projectionWatchdog.stop(), this.retention.stop(), deliveriesStopped])
  }

  private async closeResources(): Promise<void> {
    await Promise.all([this.tracing?.close(), this.liveEngine.close(), this.resources.close()])
  }
}
