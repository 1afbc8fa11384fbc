import { Inject, Injectable } from '@nestjs/common'
import { backoffDelay, PeriodicTask } from '#async'
import { LOGGER, type Logger } from '#platform'
import type { Projections, ProjectionStatus } from '#store/projections'
import { PROJECTIONS } from '../infrastructure/tokens.js'

const checkIntervalMs = 1_000
const restartBackoff = { initialMs: 1_000, maxMs: 300_000 }
/** How long to wait before restarting a stopped projection. Rebuilds and deployments also stop projections briefly. */
const stoppedGracePeriodMs = 5_000

interface Outage {
  readonly restarts: number
  /** When the next restart is due, as a `performance.now()` timestamp. */
  readonly nextRestartAt: number
}

/**
 * Restarts faulted or stopped projections, with backoff. If a projection's handler takes more than 250 ms, EventStoreDB marks the
 * projection as faulted and never restarts it. A brief overload is enough to cause this. An administrator may also stop a projection by
 * mistake. A restarted projection continues from its checkpoint, so no entries are lost or duplicated.
 */
@Injectable()
export class ProjectionWatchdog {
  private readonly outages = new Map<string, Outage>()
  private readonly task = new PeriodicTask({
    intervalMs: checkIntervalMs,
    run: () => this.checkProjections(),
    onError: (err) => this.logger.warn({ context: 'projections', err }, 'Could not check the projections'),
  })

  constructor(
    @Inject(PROJECTIONS) private readonly projections: Projections,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  start(): void {
    this.task.start()
  }

  stop(): Promise<void> {
    return this.task.stop()
  }

  private async checkProjections(): Promise<void> {
    // `areRunning` is much cheaper than `status`, which also measures the lag.
    if (this.outages.size === 0 && (await this.projections.areRunning())) {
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
    await this.projections.enable(name)
    // Increase the backoff only if the server accepted the restart request. It rejects such requests during a leader election.
    const restarts = outage.restarts + 1
    this.outages.set(name, { restarts, nextRestartAt: performance.now() + backoffDelay(restarts, restartBackoff) })
  }
}
