import type { Provider } from '@nestjs/common'
import type { AuditLog } from '#audit'
import type { RoomIndex } from '#index'
import {
  createCallbackImporter,
  createCallbackReceiver,
  createImportTracker,
  createQuarantine,
  type CallbackReceiver,
  type ImportTracker,
  type RoomLedger,
} from '#ledger'
import { Inbox } from '#ledger/inbox'
import type { CallbackReader } from '#live-engine'
import { createThrottledReporter, LOGGER, type Logger, type Settings } from '#platform'
import { canHideEvents, type EventStore } from '#store'
import { Clock } from '../infrastructure/clock.js'
import { AUDIT_LOG, EVENT_STORE, ROOM_INDEX, ROOM_LEDGER, SETTINGS } from '../infrastructure/tokens.js'
import { createHiddenEventLookup } from '../infrastructure/hidden-events.js'
import { CALLBACK_IMPORTER, CALLBACK_READER, CALLBACK_RECEIVER, IMPORT_TRACKER, QUARANTINE } from './tokens.js'

export const callbackProviders: Provider[] = [
  {
    provide: CALLBACK_RECEIVER,
    inject: [SETTINGS, EVENT_STORE, ROOM_LEDGER, CALLBACK_READER, Clock, ROOM_INDEX, AUDIT_LOG, LOGGER, Inbox],
    useFactory: (
      { live, retentionDays, retentionScope }: Settings,
      store: EventStore,
      ledger: RoomLedger,
      read: CallbackReader,
      clock: Clock,
      roomIndex: RoomIndex,
      auditLog: AuditLog,
      logger: Logger,
      inbox: Inbox,
    ) => {
      const warn = createThrottledReporter((reason, _sender, count) =>
        logger.warn({ context: 'on-air', reason, count }, 'Could not process presence reports. They are retried for up to 60 s'),
      )
      const receiver = createCallbackReceiver({
        ledger,
        store,
        read,
        now: clock.now,
        sdkAppId: live.sdkAppId,
        hiddenEvents: canHideEvents(store) ? createHiddenEventLookup(roomIndex, auditLog) : undefined,
        onAccessDenied: (stream) =>
          logger.error(
            { context: 'callbacks', stream },
            `A callback was quarantined, because EventStoreDB denies access to ${stream}. Correct the stream's ACL, then replay the callback.`,
          ),
        recordOnAir: live.recordOnAir,
        roomIndex,
        eventIndex: auditLog,
        retention: { days: retentionDays, scope: retentionScope },
        getProcessedUntil: () => (inbox.backlog.oldestReceivedAt === null ? Date.now() : Date.parse(inbox.backlog.oldestReceivedAt)),
        // Only the error's name is logged, because its message can contain a room ID.
        onPresenceError: (error) => warn(error instanceof Error ? error.name : 'Error', ''),
      })
      store.invalidation.subscribe(() => receiver.presence.clearCaches())
      return receiver
    },
  },
  {
    provide: IMPORT_TRACKER,
    inject: [EVENT_STORE, Clock],
    useFactory: (store: EventStore, clock: Clock) => createImportTracker(store, clock.now),
  },
  {
    provide: CALLBACK_IMPORTER,
    inject: [CALLBACK_RECEIVER, IMPORT_TRACKER, Clock, SETTINGS],
    useFactory: (receiver: CallbackReceiver, importMark: ImportTracker, clock: Clock, { live }: Settings) =>
      createCallbackImporter(receiver, importMark, clock.now, live.sdkAppId),
  },
  {
    provide: QUARANTINE,
    inject: [EVENT_STORE, CALLBACK_RECEIVER, Clock, AUDIT_LOG],
    useFactory: (store: EventStore, receiver: CallbackReceiver, clock: Clock, auditLog: AuditLog) =>
      createQuarantine(store, receiver.receive, clock.now, auditLog),
  },
]
