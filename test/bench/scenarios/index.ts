import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import { measureAuditLists } from './audit-lists.js'
import { measureBroadcasts } from './broadcasts.js'
import { measureBusyRoomMemory, measureBusyRooms, measureBusyRoomsOnEventStore } from './busy-room.js'
import { measureCacheMisses } from './cache-misses.js'
import { measureCallbacks } from './callbacks.js'
import { measureCatchUp } from './catch-up.js'
import { measureConsole } from './console.js'
import { measureDashboard } from './dashboard.js'
import { measureWall } from './wall.js'
import { measureDeliveries } from './deliveries.js'
import { measureDriftRecovery } from './drift-recovery.js'
import { measureEndlessBroadcast } from './endless-broadcast.js'
import { measureErasure } from './erasure.js'
import { measureCallbacksOnBothStores, measureEventStore } from './eventstore.js'
import { measureFanOut } from './fan-out.js'
import { measureForwarding } from './forwards.js'
import { measureIdleService } from './idle-service.js'
import { measureIdleWatches } from './idle-watches.js'
import { measureInboxDrain, measureInboxOverhead } from './inbox.js'
import { measureErasureAfterDeliveries, measureListErasure, measureManyRoomsErasure } from './large-erasures.js'
import { measureGiftErasure, measureLongRoomErasure } from './long-streams.js'
import { measureOperationLists } from './operations.js'
import { measureLongRoomSync, measureLostCallbacks, measureOpenCommands, measureWideSeries } from './lasting-costs.js'
import { measureLongHistories } from './past.js'
import { measureReadModels } from './read-models.js'
import { measureReads } from './reads.js'
import { measureRebuild } from './rebuild.js'
import { measureAgedErasure, measureAgedRetention } from './rewrites.js'
import { measureScale } from './scale.js'
import { measureWorkloadShapes } from './shapes.js'
import { runFullSoak, runRoomSoak } from './soak.js'
import { measureStartup } from './start.js'
import { measureSteadyRate, measureSteadyRateOnEventStore } from './steady-rate.js'
import { measureSync } from './sync.js'
import { measureComparison } from './verify-earlier.js'
import { measureVerifier } from './verify.js'
import { measureViewerCallbacks } from './viewers.js'
import { measureEventStoreSize, measureExpiredRooms } from './aged-eventstore.js'
import { measureGifts } from './gifts.js'
import { measureGrowth } from './growth.js'
import { measureLargeMetadata } from './large-metadata.js'
import { measureManyGaps } from './many-gaps.js'
import { runLargeMetadataSoak } from './large-metadata-soak.js'
import { measureManyRooms } from './many-rooms.js'
import { measurePayStatement } from './pay-statement.js'

export type Benchmark = (bench: Bench) => Promise<readonly Measurement[]> | AsyncIterable<Measurement>

/** The benchmarks, in the order in which they run. */
export const benchmarks: Readonly<Record<string, Benchmark>> = {
  callbacks: measureCallbacks,
  'steady-rate': measureSteadyRate,
  'steady-rate-eventstore': measureSteadyRateOnEventStore,
  'idle-service': measureIdleService,
  inbox: measureInboxOverhead,
  'inbox-drain': measureInboxDrain,
  shapes: measureWorkloadShapes,
  'large-metadata': measureLargeMetadata,
  viewers: measureViewerCallbacks,
  'endless-broadcast': measureEndlessBroadcast,
  'drift-recovery': measureDriftRecovery,
  past: measureLongHistories,
  'busy-room': measureBusyRooms,
  'busy-room-memory': measureBusyRoomMemory,
  eventstore: measureEventStore,
  'callbacks-eventstore': measureCallbacksOnBothStores,
  'busy-room-eventstore': measureBusyRoomsOnEventStore,
  'cache-misses': measureCacheMisses,
  rebuild: measureRebuild,
  'read-models': measureReadModels,
  start: measureStartup,
  reads: measureReads,
  scale: measureScale,
  growth: measureGrowth,
  'aged-erasure': measureAgedErasure,
  'aged-retention': measureAgedRetention,
  gifts: measureGifts,
  'pay-statement': measurePayStatement,
  'many-gaps': measureManyGaps,
  'many-rooms': measureManyRooms,
  'eventstore-size': measureEventStoreSize,
  'expired-rooms': measureExpiredRooms,
  broadcasts: measureBroadcasts,
  'audit-lists': measureAuditLists,
  operations: measureOperationLists,
  verify: measureVerifier,
  'verify-earlier': measureComparison,
  dashboard: measureDashboard,
  wall: measureWall,
  'idle-watches': measureIdleWatches,
  erasure: measureErasure,
  'erasure-long-room': measureLongRoomErasure,
  'erasure-gifts': measureGiftErasure,
  'erasure-list': measureListErasure,
  'erasure-deliveries': measureErasureAfterDeliveries,
  'erasure-many-rooms': measureManyRoomsErasure,
  'lost-callbacks': measureLostCallbacks,
  'open-commands': measureOpenCommands,
  'wide-series': measureWideSeries,
  sync: measureSync,
  'sync-long-room': measureLongRoomSync,
  'catch-up': measureCatchUp,
  'fan-out': measureFanOut,
  console: measureConsole,
  forwards: measureForwarding,
  deliveries: measureDeliveries,
  'soak-of-rooms': runRoomSoak,
  'soak-of-large-metadata': runLargeMetadataSoak,
  soak: runFullSoak,
}

export const optInBenchmarks: readonly string[] = ['soak-of-rooms', 'soak-of-large-metadata', 'soak']
