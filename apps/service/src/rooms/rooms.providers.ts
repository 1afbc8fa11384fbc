import { createOperationRunner, createPageCache } from '#ledger'
import { registerCounter, LOGGER, provide } from '#platform'
import { createOutsideActionCounter } from '../common/outside-actions.metrics.js'
import { Clock } from '../infrastructure/clock.js'
import { ReadConsistencyService } from '../infrastructure/read-consistency.service.js'
import { ShutdownSignal } from '../infrastructure/shutdown-signal.js'
import { EVENT_STORE, LIVE_ENGINE, ROOM_INDEX, ROOM_LEDGER, ROOM_MUTEX, SETTINGS } from '../infrastructure/tokens.js'
import { RECONCILER } from '../reconciliation/tokens.js'
import { OPERATION_RUNNER, PAGE_CACHE } from './tokens.js'

const unrecordedOutcomes = registerCounter(
  'room_ledger_operation_outcomes_unrecorded_total',
  'Vendor responses that could not be recorded because the store was unavailable, by operation type',
  ['kind'],
)

export const operationRunnerProvider = provide(
  OPERATION_RUNNER,
  {
    settings: SETTINGS,
    store: EVENT_STORE,
    ledger: ROOM_LEDGER,
    roomIndex: ROOM_INDEX,
    roomMutex: ROOM_MUTEX,
    live: LIVE_ENGINE,
    reconciler: RECONCILER,
    consistency: ReadConsistencyService,
    clock: Clock,
    shutdown: ShutdownSignal,
    logger: LOGGER,
  },
  ({ settings, store, ledger, roomIndex, roomMutex, live, reconciler, consistency, clock, shutdown, logger }) =>
    createOperationRunner({
      store,
      ledger,
      roomMutex,
      live,
      waitForInbox: () => consistency.waitForInbox(),
      vendorClock: clock.vendor,
      now: clock.now,
      requireReason: settings.requireReason,
      scheduleReconcile: reconciler.scheduleReconcile,
      wakeRoomIndex: () => void roomIndex.waitFor(ledger.lastWrittenPosition(), 0),
      onOutsideAction: createOutsideActionCounter(settings.live),
      shutdownSignal: shutdown.signal,
      onOutcomeNotRecorded: ({ operationId, kind }, error) => {
        unrecordedOutcomes.inc({ kind })
        logger.error(
          { context: 'operations', operationId, kind, err: error },
          "Could not record the vendor's response. The service will resolve the operation when the store is available again.",
        )
      },
    }),
)

export const pageCacheProvider = provide(PAGE_CACHE, { store: EVENT_STORE }, ({ store }) => createPageCache(store.invalidation))
