import type { Provider } from '@nestjs/common'
import { CheckFile, createReconciler } from '#ledger'
import { Coverage, RunTracker } from '#ledger/coverage'
import { Inbox } from '#ledger/inbox'
import { SeatReconciler } from '#ledger/on-air'
import { maxQueueMs } from '#live-engine'
import { LOGGER, provide } from '#platform'
import { CALLBACK_RECEIVER, IMPORT_TRACKER } from '../callbacks/tokens.js'
import { Clock } from '../infrastructure/clock.js'
import { EVENT_STORE, LIVE_ENGINE, ROOM_INDEX, ROOM_LEDGER, ROOM_MUTEX, SETTINGS } from '../infrastructure/tokens.js'
import { recordDriftCheck } from './drift.metrics.js'
import { RECONCILER, SEAT_CHECK } from './tokens.js'

export const reconciliationProviders: Provider[] = [
  provide(
    SEAT_CHECK,
    { settings: SETTINGS, receiver: CALLBACK_RECEIVER, live: LIVE_ENGINE, ledger: ROOM_LEDGER, coverage: Coverage, clock: Clock },
    ({ settings, receiver: { onAirStreams, presence }, live, ledger, coverage, clock: { now, vendor: vendorClock } }) =>
      settings.live.recordOnAir
        ? new SeatReconciler({
            live,
            backgroundLive: live.inBackground(),
            streams: onAirStreams,
            presence,
            ledger,
            now,
            vendorClock,
            reportLoss: (period) => coverage.reopenGaps(period, Date.parse(now())),
          })
        : undefined,
  ),
  provide(
    RECONCILER,
    {
      settings: SETTINGS,
      store: EVENT_STORE,
      ledger: ROOM_LEDGER,
      roomIndex: ROOM_INDEX,
      roomMutex: ROOM_MUTEX,
      live: LIVE_ENGINE,
      importMark: IMPORT_TRACKER,
      clock: Clock,
      logger: LOGGER,
      seatCheck: SEAT_CHECK,
      receiver: CALLBACK_RECEIVER,
      inbox: Inbox,
      coverage: Coverage,
      tracker: RunTracker,
    },
    ({ settings, ledger, roomIndex, live, importMark, clock, logger, receiver, inbox, coverage, tracker, ...dependencies }) => {
      const reconciler = createReconciler({
        ...dependencies,
        ledger,
        roomIndex,
        live,
        vendorClock: clock.vendor,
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
        logger: logger.child({ context: 'reconciliation' }),
      })
      receiver.onUncertainRoom(reconciler.scheduleReconcile)
      return reconciler
    },
  ),
]
