import type { Provider } from '@nestjs/common'
import type { KeyedMutex } from '#async'
import type { RoomIndex } from '#index'
import { createImportTracker, createReconciler, type ImportTracker, type RoomLedger, type SeatCheck } from '#ledger'
import { maxQueueMs, type LiveEngineClient } from '#live-engine'
import { LOGGER, type Logger, type Settings } from '#platform'
import type { EventStore } from '#store'
import { Clock } from '../infrastructure/clock.js'
import { EVENT_STORE, LIVE_ENGINE, ROOM_INDEX, ROOM_LEDGER, ROOM_MUTEX, SEAT_CHECK, SETTINGS } from '../infrastructure/tokens.js'
import { recordDriftCheck } from './drift.metrics.js'
import { IMPORT_TRACKER, RECONCILER } from './tokens.js'

export const reconciliationProviders: Provider[] = [
  {
    provide: IMPORT_TRACKER,
    inject: [EVENT_STORE, Clock],
    useFactory: (store: EventStore, clock: Clock) => createImportTracker(store, clock.now),
  },
  {
    provide: RECONCILER,
    inject: [
      SETTINGS,
      EVENT_STORE,
      ROOM_LEDGER,
      ROOM_INDEX,
      ROOM_MUTEX,
      LIVE_ENGINE,
      IMPORT_TRACKER,
      Clock,
      LOGGER,
      { token: SEAT_CHECK, optional: true },
    ],
    useFactory: (
      settings: Settings,
      store: EventStore,
      ledger: RoomLedger,
      roomIndex: RoomIndex,
      roomMutex: KeyedMutex,
      live: LiveEngineClient,
      importMark: ImportTracker,
      clock: Clock,
      logger: Logger,
      seatCheck: SeatCheck | undefined,
    ) =>
      createReconciler({
        store,
        ledger,
        roomIndex,
        roomMutex,
        live,
        now: clock.now,
        isImporting: importMark.isImporting,
        confirmationTimeoutMs: settings.confirmationTimeoutMs,
        // Worst case: the call waits for the rate limiter, spends `timeoutMs` on retries, and then waits `timeoutMs` for its last attempt.
        maxCallMs: maxQueueMs + 2 * settings.live.timeoutMs,
        reconcileRate: settings.reconcileRate,
        onCheck: recordDriftCheck,
        seatCheck,
        logger: logger.child({ context: 'reconciliation' }),
      }),
  },
]
