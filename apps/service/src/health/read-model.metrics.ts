import { Inject, Injectable, type OnModuleInit } from '@nestjs/common'
import { singleFlight } from '#async'
import { streamProblemKinds, type RoomIndex } from '#index'
import { registerGauge, registerLabeledGauge } from '#platform'
import type { EventStore } from '#store'
import type { Projections, ProjectionStatus } from '#store/projections'
import { registerSingleLabelGauge } from '../common/labeled-gauge.js'
import { applyCollectedEvents, calculateReadModelLag, calculateLag } from '../common/lag.js'
import { EVENT_STORE, PROJECTIONS, ROOM_INDEX } from '../infrastructure/tokens.js'
import { ReadModelMonitor, readModelNames } from './read-model-monitor.js'

/** Gauges for the progress of the projections and the room index. Their values are read on each scrape. */
@Injectable()
export class ReadModelMetrics implements OnModuleInit {
  private readonly loadStatuses = singleFlight(() => this.projections.status(), { maxSharedMs: 1_000 })

  constructor(
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    @Inject(PROJECTIONS) private readonly projections: Projections,
    private readonly monitor: ReadModelMonitor,
  ) {}

  onModuleInit(): void {
    this.projectionGauge('room_ledger_projection_lag', 'Events that a projection has not processed yet', calculateLag)
    this.projectionGauge('room_ledger_projection_running', '1 if the projection is running, 0 if it is faulted or stopped', ({ status }) =>
      status === 'Running' ? 1 : 0,
    )
    this.projectionGauge(
      'room_ledger_projection_progress_ratio',
      'The fraction of the log that a projection has processed, from 0 to 1. It shows the progress of a rebuild',
      (projection) => 1 - calculateLag(projection) / (Number(projection.head) + 1),
    )

    registerLabeledGauge(
      'room_ledger_read_model_stuck',
      '1 if the room index (directory) or the Merkle tree (tree) is stuck. The labels stream and position then say where',
      ['model', 'stream', 'position'],
      async () =>
        readModelNames.map((model) => {
          const stuckAt = this.monitor.findStuckLocation(model)
          return { labels: { model, stream: stuckAt?.stream ?? '', position: stuckAt?.position ?? '' }, value: stuckAt ? 1 : 0 }
        }),
    )
    registerSingleLabelGauge(
      'room_ledger_stream_problems',
      'Streams that were changed outside the ledger, by kind of problem',
      'kind',
      async () => {
        const counts = this.roomIndex.countStreamProblems()
        return streamProblemKinds.map((kind) => [kind, counts[kind] ?? 0])
      },
    )

    const unit = this.store.engine === 'eventstoredb' ? 'bytes of the log' : 'events'
    registerGauge(
      'room_ledger_directory_lag',
      `How far the room index is behind the end of the log, in ${unit}. Absent while the store is unavailable`,
      async () => {
        const head = await this.store.head()
        await applyCollectedEvents(this.roomIndex, head)
        return calculateReadModelLag(this.roomIndex.status().position, head)
      },
    )
  }

  private projectionGauge(name: string, help: string, readValue: (projection: ProjectionStatus) => number): void {
    registerSingleLabelGauge(name, `${help}. Absent while the store is unavailable`, 'projection', async () =>
      (await this.loadStatuses()).map((projection) => [projection.name, readValue(projection)]),
    )
  }
}
