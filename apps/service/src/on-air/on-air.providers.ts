import type { Provider } from '@nestjs/common'
import type { AuditLog } from '#audit'
import type { RoomIndex } from '#index'
import type { RoomLedger } from '#ledger'
import { OnAirRecorder, OnAirStreamStore, SeatReconciler } from '#ledger/on-air'
import type { LiveEngineClient } from '#live-engine'
import { createThrottledReporter, LOGGER, type Logger, type Settings } from '#platform'
import type { EventStore } from '#store'
import { Clock } from '../infrastructure/clock.js'
import { createHiddenEventLookup } from '../infrastructure/hidden-events.js'
import {
  AUDIT_LOG,
  CALLBACK_EXTENSION,
  EVENT_STORE,
  LIVE_ENGINE,
  ROOM_INDEX,
  ROOM_LEDGER,
  SEAT_CHECK,
  SETTINGS,
} from '../infrastructure/tokens.js'

/** The providers for on-air tracking. `CALLBACK_EXTENSION` and `SEAT_CHECK` are undefined unless `LIVE_RECORD_ON_AIR` is enabled. */
export const onAirProviders: Provider[] = [
  {
    provide: OnAirStreamStore,
    inject: [SETTINGS, EVENT_STORE, ROOM_LEDGER, Clock],
    useFactory: ({ live }: Settings, store: EventStore, ledger: RoomLedger, { now }: Clock) =>
      new OnAirStreamStore(store, ledger, { sdkAppId: live.sdkAppId, now }),
  },
  {
    provide: CALLBACK_EXTENSION,
    inject: [SETTINGS, EVENT_STORE, ROOM_LEDGER, ROOM_INDEX, AUDIT_LOG, OnAirStreamStore, Clock, LOGGER],
    useFactory: (
      { live }: Settings,
      store: EventStore,
      ledger: RoomLedger,
      roomIndex: RoomIndex,
      auditLog: AuditLog,
      streams: OnAirStreamStore,
      { now }: Clock,
      logger: Logger,
    ) => {
      if (!live.recordOnAir) {
        return undefined
      }
      // Only the error's name is logged, because its message can contain a room ID.
      const warn = createThrottledReporter((reason, _sender, count) =>
        logger.warn({ context: 'on-air', reason, count }, 'Could not process presence reports. They are retried for up to 60 s'),
      )
      const onError = (error: unknown): void => warn(error instanceof Error ? error.name : 'Error', '')
      const hiddenEvents = store.inspectStream && createHiddenEventLookup(roomIndex, auditLog)
      const recorder = new OnAirRecorder({
        store,
        ledger,
        roomIndex,
        hiddenEvents,
        streams,
        stamp: { sdkAppId: live.sdkAppId, now },
        onError,
      })
      store.invalidation.subscribe(() => recorder.clearCaches())
      return recorder
    },
  },
  {
    provide: SEAT_CHECK,
    inject: [CALLBACK_EXTENSION, OnAirStreamStore, LIVE_ENGINE, Clock],
    useFactory: (recorder: OnAirRecorder | undefined, streams: OnAirStreamStore, live: LiveEngineClient, { now }: Clock) =>
      recorder && new SeatReconciler({ live, backgroundLive: live.inBackground(), streams, recorder, now }),
  },
]
