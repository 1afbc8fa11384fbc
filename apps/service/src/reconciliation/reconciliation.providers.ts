import type { Provider } from '@nestjs/common'
import type { KeyedMutex } from '#async'
import type { RoomIndex } from '#index'
import { CheckFile, createReconciler, type CallbackReceiver, type ImportTracker, type RoomLedger, type SeatCheck } from '#ledger'
import { Coverage, RunTracker } from '#ledger/coverage'
import { Inbox } from '#ledger/inbox'
import { SeatReconciler } from '#ledger/on-air'
import { maxQueueMs, type LiveEngineClient } from '#live-engine'
import { LOGGER, type Logger, type Settings } from '#platform'
import type { EventStore } from '#store'
import { CALLBACK_RECEIVER, IMPORT_TRACKER } from '../callbacks/tokens.js'
import { Clock } from '../infrastructure/clock.js'
import { EVENT_STORE, LIVE_ENGINE, ROOM_INDEX, ROOM_LEDGER, ROOM_MUTEX, SETTINGS } from '../infrastructure/tokens.js'
import { recordDriftCheck } from './drift.metrics.js'
import { RECONCILER, SEAT_CHECK } from './tokens.js'

export const reconciliationProviders: Provider[] = [
  {
    provide: SEAT_CHECK,
    inject: [SETTINGS, CALLBACK_RECEIVER, LIVE_ENGINE, ROOM_LEDGER, Clock],
    useFactory: (
      settings: Settings,
      { onAirStreams, presence }: CallbackReceiver,
      live: LiveEngineClient,
      { unchangedChecks }: RoomLedger,
      { now }: Clock,
    ) =>
      settings.live.recordOnAir
        ? new SeatReconciler({ live, backgroundLive: live.inBackground(), streams: onAirStreams, presence, unchangedChecks, now })
        : undefined,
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
      SEAT_CHECK,
      CALLBACK_RECEIVER,
      Inbox,
      Coverage,
      RunTracker,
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
      receiver: CallbackReceiver,
      inbox: Inbox,
      coverage: Coverage,
      tracker: RunTracker,
    ) => {
      const reconciler = createReconciler({
        store,
        ledger,
        roomIndex,
        roomMutex,
        live,
        getClockReading: live.getClockReading,
        checkFile: new CheckFile({ dataDir: settings.dataDir, cache: ledger.unchangedChecks, roomIndex, logger }),
        now: clock.now,
        isImporting: importMark.isImporting,
        hasBacklog: () => inbox.hasBacklog,
        findGaps: (span) => coverage.findGaps(span),
        getCoveredSince: () => coverage.since,
        confirmationTimeoutMs: settings.confirmationTimeoutMs,
        // Worst case: the call waits for the rate limiter, spends `timeoutMs` on retries, and then waits `timeoutMs` for its last attempt.
        maxCallMs: maxQueueMs + 2 * settings.live.timeoutMs,
        reconcileRate: settings.reconcileRate,
        sparesVendorCalls: !settings.isReconcileRateSet,
        onLostCreate: (createdAt) => tracker.arrival.noteLoss('lostCreate', createdAt),
        onCheck: recordDriftCheck,
        seatCheck,
        logger: logger.child({ context: 'reconciliation' }),
      })
      receiver.onUncertainRoom(reconciler.scheduleReconcile)
      return reconciler
    },
  },
]
