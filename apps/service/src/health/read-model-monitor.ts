import { Inject, Injectable } from '@nestjs/common'
import { msUntilNextSecond, PeriodicTask } from '#async'
import type { AuditLog } from '#audit'
import type { RoomIndex } from '#index'
import { merkleTreeStreams } from '#ledger'
import { LOGGER, type Logger } from '#platform'
import { onAirStreamPrefix, roomStreamPrefix } from '#room'
import type { EventStore } from '#store'
import { AUDIT_LOG, EVENT_STORE, ROOM_INDEX } from '../infrastructure/tokens.js'
import { StallDetector } from './stall-detector.js'

/** The names of the room index and the Merkle tree in readiness details and metrics. */
export const readModelNames = ['directory', 'tree'] as const
export type ReadModelName = (typeof readModelNames)[number]

/** Identifies the event at which a read model is stuck. */
export interface StuckEventLocation {
  /** The event's stream, or null if the event could not be identified. */
  readonly stream: string | null
  readonly position: string
}

interface MonitoredReadModel {
  readonly title: string
  readonly source: Pick<RoomIndex, 'failures' | 'position'>
  readonly prefixes: readonly string[]
  readonly detector: StallDetector
  stuckAt?: StuckEventLocation | undefined
}

/** Detects when the room index or the Merkle tree has stopped processing new events. */
@Injectable()
export class ReadModelMonitor {
  private readonly models: Readonly<Record<ReadModelName, MonitoredReadModel>>
  private readonly task = new PeriodicTask({
    intervalMs: msUntilNextSecond,
    run: () => this.checkAll(),
    // Log at debug level only, because `StoreHealthCheck` already reports when the store is unavailable.
    onError: (err) => this.logger.debug({ context: 'health', err }, 'Could not check the read models'),
  })

  constructor(
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    @Inject(AUDIT_LOG) auditLog: AuditLog,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    this.models = {
      directory: { title: 'room index', source: roomIndex, prefixes: [roomStreamPrefix, onAirStreamPrefix], detector: new StallDetector() },
      tree: { title: 'Merkle tree', source: auditLog, prefixes: merkleTreeStreams, detector: new StallDetector() },
    }
  }

  start(): void {
    this.task.start()
  }

  /** Stops monitoring. It does not wait for a running check, which writes nothing and can be slow if the store is unavailable. */
  stop(): void {
    void this.task.stop()
  }

  /** Returns the event at which a read model is stuck, if any. The room index counts as stuck even if only one room cannot be indexed. */
  findStuckLocation(name: ReadModelName): StuckEventLocation | undefined {
    const { stuckAt } = this.models[name]
    if (stuckAt || name !== 'directory') {
      return stuckAt
    }
    try {
      const [room] = this.roomIndex.listStreamProblems(1, 'unreadable')
      return room && { stream: room.stream, position: room.position! }
    } catch {
      // The query fails while the index file is being replaced. If the replacement fails, the periodic check reports it.
      return undefined
    }
  }

  /** Returns the fields that a read model's health check adds to its details. They are public, so they do not name the stream. */
  describe(name: ReadModelName): { readonly state?: 'stuck'; readonly stuckAt?: Pick<StuckEventLocation, 'position'> } {
    const stuckAt = this.findStuckLocation(name)
    return stuckAt ? { state: 'stuck', stuckAt: { position: stuckAt.position } } : {}
  }

  private async checkAll(): Promise<void> {
    for (const [name, model] of Object.entries(this.models)) {
      const { source, detector } = model
      // An empty tree is built only after the room index.
      const isWaiting = name === 'tree' && source.position() < 0n && source.failures() === 0 && !this.roomIndex.status().caughtUp
      const isStuck =
        !isWaiting && (await detector.isStalled({ position: source.position(), failures: source.failures() }, () => this.store.head()))
      if (!isStuck) {
        model.stuckAt = undefined
      } else if (!model.stuckAt) {
        await this.reportStuck(name, model)
      }
    }
  }

  private async reportStuck(name: string, model: MonitoredReadModel): Promise<void> {
    const after = model.source.position()
    // Ignore errors here, because whatever blocks the read model may also make this read fail.
    const [next] = await Array.fromAsync(this.store.raw.readAll({ after, prefixes: model.prefixes, limit: 1 })).catch(() => [])
    model.stuckAt = { stream: next?.stream ?? null, position: String(next?.position ?? after) }
    this.logger.error(
      { context: 'health', readModel: name, ...model.stuckAt },
      `The ${model.title} is stuck at position ${model.stuckAt.position}${next ? `, in stream ${next.stream}` : ''}. See the earlier warnings for the cause`,
    )
  }
}
