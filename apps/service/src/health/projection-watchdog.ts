import { isProjectionStopping, missingProjectionReason } from '#store'
import { Inject, Injectable } from '@nestjs/common'
import { Backoff, backoffDelay, msUntilNextSecond, PeriodicTask, withTimeout } from '#async'
import { LOGGER, type Logger } from '#platform'
import { isProjectionSetupError, type Projections, type ProjectionStatus } from '#store/projections'
import { PROJECTIONS } from '../infrastructure/tokens.js'

/** Each check takes several calls to the server, and no query depends on the projections. */
const healthyCheckIntervalMs = 5_000
const restartBackoff = { initialMs: 1_000, maxMs: 300_000 }
/** How long to wait before restarting a stopped projection. Rebuilds and deployments also stop projections briefly. */
const stoppedGracePeriodMs = 5_000
/** How long startup waits for the deployment. No query depends on it. */
const startupWaitMs = 5_000
const stallCheckIntervalMs = 60_000
/** How long a projection may lag without any progress. The restart affects the whole server, so it soon becomes rare if it does not help. */
const stallBackoff = { initialMs: 120_000, maxMs: 86_400_000 }

/** A projection that has events to handle, but stays at its position without a fault. */
interface Stall {
  readonly position: bigint
  readonly restarts: number
  /** When it was first seen or last restarted, as a `performance.now()` timestamp. */
  readonly since: number
}

interface Outage {
  readonly restarts: number
  /** When the next restart is due, as a `performance.now()` timestamp. */
  readonly nextRestartAt: number
}

/**
 * Deploys the projections, and restarts faulted, stopped, or stalled ones, with backoff. If a projection's handler takes more than 250 ms,
 * EventStoreDB marks the projection as faulted and never restarts it. A brief overload is enough to cause this. An administrator may also
 * stop a projection by mistake. A restarted projection continues from its checkpoint, so no entries are lost or duplicated.
 */
@Injectable()
export class ProjectionWatchdog {
  private readonly outages = new Map<string, Outage>()
  private readonly deploymentBackoff = new Backoff({ initialMs: 1_000, maxMs: 30_000 })
  /** When the next attempt to deploy is due. It is Infinity during an attempt, and undefined if there is nothing to deploy. */
  private nextDeploymentAt: number | undefined
  private nextCheckAt = 0
  private readonly stalls = new Map<string, Stall>()
  private nextStallCheckAt = performance.now() + stallCheckIntervalMs
  private readonly task = new PeriodicTask({
    intervalMs: msUntilNextSecond,
    run: () => this.checkProjections(),
    onError: (err) => this.logger.warn({ context: 'projections', err }, 'Could not check the projections'),
  })

  constructor(
    @Inject(PROJECTIONS) private readonly projections: Projections,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /**
   * Begins the deployment and waits briefly for it. If it is slow or fails, it continues in the background after `start`.
   * @throws if the server reports in that time that projections are disabled, or that the user may not manage them
   */
  async deploy(): Promise<void> {
    const error = await withTimeout(startupWaitMs, () => this.tryToDeploy(), { fallback: undefined })
    if (error && isProjectionSetupError(error)) {
      throw error
    }
  }

  start(): void {
    this.task.start()
  }

  stop(): Promise<void> {
    return this.task.stop()
  }

  /** Returns the error if the attempt fails. */
  private async tryToDeploy(): Promise<Error | undefined> {
    this.nextDeploymentAt = Infinity
    try {
      await this.projections.start()
      this.nextDeploymentAt = undefined
      this.deploymentBackoff.reset()
      return undefined
    } catch (error) {
      this.nextDeploymentAt = performance.now() + this.deploymentBackoff.next()
      this.logger.warn({ context: 'projections' }, `Could not deploy the projections yet. ${(error as Error).message}`)
      return error as Error
    }
  }

  private async checkProjections(): Promise<void> {
    if (this.nextDeploymentAt !== undefined) {
      if (performance.now() >= this.nextDeploymentAt) {
        // A shutdown must not wait for the attempt. Any instance can continue an interrupted deployment.
        void this.tryToDeploy()
      }
      return
    }
    if (performance.now() >= this.nextStallCheckAt) {
      this.nextStallCheckAt = performance.now() + stallCheckIntervalMs
      await this.restartIfStalled(await this.projections.status())
    }
    if (performance.now() < this.nextCheckAt) {
      return
    }
    // `areRunning` is much cheaper than `status`, which also measures the lag.
    if (this.outages.size === 0 && (await this.projections.areRunning())) {
      this.nextCheckAt = performance.now() + healthyCheckIntervalMs
      return
    }
    for (const projection of await this.projections.status()) {
      if (projection.status !== 'Running') {
        await this.restartIfDue(projection)
      } else if (projection.caughtUp) {
        this.outages.delete(projection.name)
      }
    }
  }

  private async restartIfStalled(projections: readonly ProjectionStatus[]): Promise<void> {
    const now = performance.now()
    for (const projection of projections) {
      const { name, status, position, caughtUp } = projection
      const mayHang = status === 'Running' ? !caughtUp : isProjectionStopping(projection)
      if (!mayHang) {
        this.stalls.delete(name)
      } else if (this.stalls.get(name)?.position !== position) {
        this.stalls.set(name, { position, restarts: 0, since: now })
      }
    }
    const [name] = this.stalls.entries().find(([, { restarts, since }]) => now - since >= backoffDelay(restarts + 1, stallBackoff)) ?? []
    if (name === undefined) {
      return
    }
    for (const [stalledName, stall] of this.stalls) {
      this.stalls.set(stalledName, { ...stall, restarts: stall.restarts + 1, since: now })
    }
    this.logger.error({ context: 'projections', projection: name }, `Restarting the server's projections, because ${name} has stalled`)
    await this.projections.restartAll()
  }

  private async restartIfDue({ name, status, stateReason }: ProjectionStatus): Promise<void> {
    const firstRestartAt = status === 'Faulted' ? 0 : performance.now() + stoppedGracePeriodMs
    const outage = this.outages.get(name) ?? { restarts: 0, nextRestartAt: firstRestartAt }
    this.outages.set(name, outage)
    if (performance.now() < outage.nextRestartAt) {
      return
    }
    this.logger.error(
      { context: 'projections', projection: name, reason: stateReason },
      `Restarting projection ${name}, which is ${status.toLowerCase()}`,
    )
    if (stateReason === missingProjectionReason) {
      this.nextDeploymentAt = 0
    } else {
      await this.projections.enable(name)
    }
    // Increase the backoff only if the server accepted the restart request. It rejects such requests during a leader election.
    const restarts = outage.restarts + 1
    this.outages.set(name, { restarts, nextRestartAt: performance.now() + backoffDelay(restarts, restartBackoff) })
  }
}
