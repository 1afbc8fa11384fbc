import type { Provider } from '@nestjs/common'
import type { KeyedMutex } from '#async'
import type { RoomIndex } from '#index'
import { createOperationRunner, createPageCache, type OperationRunner, type PageCache, type RoomLedger, type Reconciler } from '#ledger'
import type { LiveEngineClient } from '#live-engine'
import { registerCounter, LOGGER, type Logger, type Settings } from '#platform'
import type { EventStore } from '#store'
import { Clock } from '../infrastructure/clock.js'
import { ShutdownSignal } from '../infrastructure/shutdown-signal.js'
import { EVENT_STORE, LIVE_ENGINE, ROOM_INDEX, ROOM_LEDGER, ROOM_MUTEX, SETTINGS } from '../infrastructure/tokens.js'
import { RECONCILER } from '../reconciliation/tokens.js'
import { OPERATION_RUNNER, PAGE_CACHE } from './tokens.js'

const unrecordedOutcomes = registerCounter(
  'room_ledger_operation_outcomes_unrecorded_total',
  'Vendor responses that could not be recorded because the store was unavailable, by operation type',
  ['kind'],
)

export const operationRunnerProvider: Provider<OperationRunner> = {
  provide: OPERATION_RUNNER,
  inject: [SETTINGS, EVENT_STORE, ROOM_LEDGER, ROOM_INDEX, ROOM_MUTEX, LIVE_ENGINE, RECONCILER, Clock, ShutdownSignal, LOGGER],
  useFactory: (
    settings: Settings,
    store: EventStore,
    ledger: RoomLedger,
    roomIndex: RoomIndex,
    roomMutex: KeyedMutex,
    live: LiveEngineClient,
    reconciler: Reconciler,
    clock: Clock,
    shutdown: ShutdownSignal,
    logger: Logger,
  ) =>
    createOperationRunner({
      store,
      ledger,
      roomMutex,
      live,
      getClockReading: live.getClockReading,
      now: clock.now,
      requireReason: settings.requireReason,
      scheduleReconcile: reconciler.scheduleReconcile,
      wakeRoomIndex: () => void roomIndex.waitFor(ledger.lastWrittenPosition(), 0),
      shutdownSignal: shutdown.signal,
      onOutcomeNotRecorded: ({ operationId, kind }, error) => {
        unrecordedOutcomes.inc({ kind })
        logger.error(
          { context: 'operations', operationId, kind, err: error },
          "Could not record the vendor's response. The service will resolve the operation when the store is available again.",
        )
      },
    }),
}

export const pageCacheProvider: Provider<PageCache> = {
  provide: PAGE_CACHE,
  inject: [EVENT_STORE],
  useFactory: (store: EventStore) => createPageCache(store.invalidation),
}
