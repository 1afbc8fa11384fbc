import { createRoomLedger, type OperationConfirmedListener } from '#ledger'
import { registerHistogram, LOGGER, provide } from '#platform'
import { Clock } from './clock.js'
import { EVENT_STORE, ROOM_INDEX, ROOM_LEDGER, SETTINGS } from './tokens.js'

const confirmationTime = registerHistogram(
  'room_ledger_confirmation_seconds',
  'Time taken to confirm an operation, by operation type and confirmation source (callback or reconciliation)',
  ['kind', 'source'],
  [0.1, 0.3, 1, 3, 10, 30, 60, 300],
)

const measureConfirmation: OperationConfirmedListener = ({ kind, requestedAt }, { source, recordedAt }) =>
  confirmationTime.observe({ kind, source }, Math.max(0, Date.parse(recordedAt) - Date.parse(requestedAt)) / 1000)

export const roomLedgerProvider = provide(
  ROOM_LEDGER,
  { settings: SETTINGS, store: EVENT_STORE, roomIndex: ROOM_INDEX, clock: Clock, logger: LOGGER },
  ({ settings, store, roomIndex, clock, logger }) =>
    createRoomLedger(store, { sdkAppId: settings.live.sdkAppId, now: clock.now, vendorClock: clock.vendor }, measureConfirmation, {
      loadSnapshot: roomIndex.loadSnapshot,
      guessRoom: roomIndex.guessRoom,
      onSnapshotMismatch: roomIndex.repairRoom,
      // On SQLite, a stream lacks its first events while an erasure renames it, and its name must then stay out of the log.
      onTruncated: (stream, revision) =>
        store.canHideEvents &&
        logger.error(
          { context: 'ledger', stream, revision },
          `The events of ${stream} before revision ${revision} are missing. The stream was deleted in the event store, or has $maxAge, $maxCount, or $tb set.`,
        ),
    }),
)
