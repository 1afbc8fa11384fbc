import { statSync } from 'node:fs'
import { Inject, Injectable } from '@nestjs/common'
import { singleFlight, withTimeout } from '#async'
import type { AuditLog, CheckpointSigner } from '#audit'
import type { RoomIndex } from '#index'
import type { Reconciler } from '#ledger'
import { runChecklist } from '#ledger/checklist'
import { Coverage } from '#ledger/coverage'
import type { LiveEngineClient } from '#live-engine'
import { type HealthCheck, type Settings } from '#platform'
import type { ChecklistItem, StartupSettings } from '#platform/settings'
import type { EventStore } from '#store'
import type { Projections } from '#store/projections'
import { CallbackMonitor } from '../callbacks/monitoring/callback-monitor.js'
import { MissingCallbacksService } from '../callbacks/monitoring/missing-callbacks.service.js'
import { applyCollectedEvents, calculateReadModelLag, calculateLag } from '../common/lag.js'
import { version } from '../common/package-files.js'
import { DeliveryStatusService } from '../deliveries/delivery-status.service.js'
import { ConsumerService } from '../feed/consumer.service.js'
import { ClockMonitor } from '../health/clock-monitor.js'
import { StoreHealthCheck } from '../health/store.health.js'
import { VendorHealthCheck } from '../health/vendor.health.js'
import {
  AUDIT_LOG,
  CHECKPOINT_SIGNER,
  EVENT_STORE,
  LIVE_ENGINE,
  PROJECTIONS,
  ROOM_INDEX,
  SETTINGS,
  STARTUP_SETTINGS,
} from '../infrastructure/tokens.js'
import { RECONCILER } from '../reconciliation/tokens.js'
import { RetentionControl } from '../retention/retention-control.service.js'

export interface StatusReport extends Awaited<ReturnType<StatusService['load']>> {}

const healthCheckTimeoutMs = 5_000
const maxStreamProblems = 100

/** Builds the response of `GET /v1/status`, which reports on every part of the service. */
@Injectable()
export class StatusService {
  /** Returns the status. Concurrent requests share the same result. */
  readonly get = singleFlight(() => this.load(), { maxSharedMs: 1_000 })
  private readonly startedAt = new Date().toISOString()

  constructor(
    @Inject(SETTINGS) private readonly settings: Settings,
    @Inject(STARTUP_SETTINGS) private readonly startupSettings: StartupSettings | undefined,
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(PROJECTIONS) private readonly projections: Projections,
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    @Inject(AUDIT_LOG) private readonly auditLog: AuditLog,
    @Inject(LIVE_ENGINE) private readonly liveEngine: LiveEngineClient,
    @Inject(CHECKPOINT_SIGNER) private readonly checkpointSigner: CheckpointSigner,
    @Inject(RECONCILER) private readonly reconciler: Reconciler,
    private readonly retention: RetentionControl,
    private readonly storeHealth: StoreHealthCheck,
    private readonly vendorHealth: VendorHealthCheck,
    private readonly clockMonitor: ClockMonitor,
    private readonly consumers: ConsumerService,
    private readonly deliveryStatus: DeliveryStatusService,
    private readonly callbackMonitor: CallbackMonitor,
    private readonly missingCallbacks: MissingCallbacksService,
    private readonly coverage: Coverage,
  ) {}

  async load() {
    const [head, store, projections, vendor, drift, consumers, deliveries, forwards] = await Promise.all([
      this.store.head(),
      this.storeStatus(),
      this.projectionStatuses(),
      this.vendorStatus(),
      this.reconciler.driftHold.read(),
      this.consumerStatus(),
      this.deliveryStatus.webhookSummary(),
      this.deliveryStatus.forwardSummary(),
    ])
    await Promise.all([applyCollectedEvents(this.roomIndex, head), applyCollectedEvents(this.auditLog, head)])
    const { outage, unreportedChanges } = await this.missingCallbacks.summarize()
    return {
      version,
      nodeVersion: process.version,
      startedAt: this.startedAt,
      store,
      projections,
      /** The progress of the room index. Its lag is measured in events on SQLite and in bytes on EventStoreDB. */
      directory: describeProgress(this.roomIndex.status(), head),
      /** The progress of the Merkle tree. Its lag is measured in events on SQLite and in bytes on EventStoreDB. */
      tree: describeProgress(this.auditLog.status(), head),
      /** The room streams that were changed outside the ledger, for example by an administrator of EventStoreDB. Lists the first 100. */
      streamProblems: this.roomIndex.listStreamProblems(maxStreamProblems),
      vendor,
      clock: this.clockMonitor.getStatus(),
      drift: drift.state,
      /** The latest signed checkpoint. If this instance has stopped signing, `refused` gives the reason. Otherwise, it is null. */
      checkpoint: this.checkpointStatus(),
      /** The external location that checkpoints are copied to. `reachedAt` is when that copy was last up to date. */
      sink: this.sinkStatus(),
      /** The number of registered feed consumers, and the largest lag among them. The lag is capped at 10,000 events. */
      consumers,
      /**
       * The number of webhooks in each state. Deliveries to a `failing` webhook are still being retried, and deliveries to a `failed`
       * webhook are not. `notTaken` lists the webhooks in these two states, each with the time at which its oldest undelivered event
       * started waiting. `pausedByService` names the paused webhooks that no client paused.
       */
      deliveries,
      /** The backends that callbacks are forwarded to. `behind` counts the backends where a callback has waited for over a minute. */
      forwards,
      /** The retention policy. `days` is how long a room's data is kept after the room ends. Null if data is retained permanently, and nothing is paused. */
      retention: await this.retention.status(),
      callbacks: { lastReceived: this.callbackMonitor.lastReceived, outage, unreportedChanges },
      /** The other instances that may hold callbacks which the ledger lacks. Start them again, or call `DELETE /v1/instances/{id}`. */
      silentInstances: this.coverage.silentInstances,
      /** The last coverage gap of the past seven days that has ended and is not resolved. */
      recentGap: this.coverage.recentGap,
      /** The production-readiness checks and their results. */
      checklist: await this.checklist(),
    }
  }

  private async checklist(): Promise<readonly ChecklistItem[]> {
    const items = await runChecklist(this.settings, this.store)
    const detail = this.startupSettings?.compare().problem
    return detail === undefined ? items : [{ id: 'settings-applied', ok: false, isUrgent: true, detail }, ...items]
  }

  private async storeStatus() {
    const { eventStore } = this.settings
    const ok = await isHealthy(this.storeHealth)
    const sizeOf = (file: string): number => statSync(file, { throwIfNoEntry: false })?.size ?? 0
    return {
      kind: eventStore.kind,
      ok,
      /** The size of the SQLite file and its write-ahead log in bytes. Null on EventStoreDB. */
      size: eventStore.kind === 'sqlite' ? sizeOf(eventStore.path) + sizeOf(`${eventStore.path}-wal`) : null,
    }
  }

  private async projectionStatuses() {
    return (await this.projections.status()).map((projection) => ({
      name: projection.name,
      status: projection.status,
      stateReason: projection.stateReason,
      lag: calculateLag(projection),
      rebuilding: !projection.caughtUp,
    }))
  }

  private async vendorStatus() {
    const reachable = await isHealthy(this.vendorHealth)
    const { breaker, queues, inFlight, lastFailure } = this.liveEngine.status()
    return {
      sandbox: this.settings.sandbox,
      reachable,
      /** The circuit breaker. While it is `open`, no calls are made. While it is `probing`, one call tests whether the vendor is back. */
      breaker,
      /** Calls that are waiting for the rate limiter. */
      queued: Object.values(queues).reduce((total, length) => total + length, 0),
      inFlight,
      /** The most recent vendor call that was throttled, failed because of a misconfiguration, or had an unknown outcome. */
      lastFailure: lastFailure ?? null,
    }
  }

  private async consumerStatus() {
    const consumers = await this.consumers.listAllWithLag()
    return { count: consumers.length, greatestLag: Math.max(0, ...consumers.map(({ waiting }) => waiting?.count ?? 0)) }
  }

  private checkpointStatus() {
    const { last, refused } = this.checkpointSigner.status()
    return {
      last: last ? { size: last.size, signedAt: last.createdAt, ageSeconds: secondsSince(last.createdAt) } : null,
      refused: refused?.reason ?? null,
      remedy: refused?.remedy ?? null,
      canAcknowledge: refused?.canAcknowledge ?? false,
      missingEvents: refused?.missingEvents.slice(0, maxListedMissingEvents) ?? [],
    }
  }

  private sinkStatus() {
    const { sinkReachedAt, sinkFailure } = this.checkpointSigner.status()
    return { set: this.settings.audit.checkpointSink !== undefined, reachedAt: sinkReachedAt ?? null, failure: sinkFailure ?? null }
  }
}

const maxListedMissingEvents = 100

const isHealthy = async (healthCheck: HealthCheck): Promise<boolean> => {
  const result = await withTimeout(healthCheckTimeoutMs, () => healthCheck.check()).catch(() => undefined)
  return result?.ok === true
}

const describeProgress = ({ position, caughtUp }: ReturnType<RoomIndex['status']>, head: bigint) => ({
  lag: calculateReadModelLag(position, head),
  rebuilding: !caughtUp,
})

const secondsSince = (time: string): number => Math.max(0, Math.round((Date.now() - Date.parse(time)) / 1000))
