import { join } from 'node:path'
import type { Provider } from '@nestjs/common'
import type { AuditLog } from '#audit'
import type { RoomIndex } from '#index'
import { BeforeHookRelay } from '#feed/deliveries'
import {
  BeforeHookRecorder,
  createCallbackImporter,
  createCallbackReceiver,
  createQuarantine,
  type CallbackExtension,
  type CallbackReceiver,
  type ImportTracker,
  type RoomLedger,
  type Reconciler,
} from '#ledger'
import { createCallbackReader, type CallbackReader } from '#live-engine'
import { LOGGER, type Logger, type Settings } from '#platform'
import { isPlausibleTime } from '#room'
import type { EventStore } from '#store'
import { Clock } from '../infrastructure/clock.js'
import { AUDIT_LOG, CALLBACK_EXTENSION, EVENT_STORE, ROOM_INDEX, ROOM_LEDGER, SETTINGS } from '../infrastructure/tokens.js'
import { IMPORT_TRACKER, RECONCILER } from '../reconciliation/tokens.js'
import { ReceivedCallbackLog } from './arrival-log.js'
import { BeforeHookService } from './before-hook.service.js'
import { createHiddenEventLookup } from '../infrastructure/hidden-events.js'
import { CALLBACK_IMPORTER, CALLBACK_READER, CALLBACK_RECEIVER, QUARANTINE } from './tokens.js'

export const callbackProviders: Provider[] = [
  {
    provide: CALLBACK_READER,
    inject: [SETTINGS],
    useFactory: ({ live }: Settings) =>
      createCallbackReader({
        sdkAppId: live.sdkAppId,
        adminAccount: live.adminAccount,
        keep: live.callbackKeep,
        recordOnAir: live.recordOnAir,
        isPlausible: isPlausibleTime,
      }),
  },
  {
    provide: CALLBACK_RECEIVER,
    inject: [
      SETTINGS,
      EVENT_STORE,
      ROOM_LEDGER,
      CALLBACK_READER,
      RECONCILER,
      Clock,
      ROOM_INDEX,
      AUDIT_LOG,
      LOGGER,
      { token: CALLBACK_EXTENSION, optional: true },
    ],
    useFactory: (
      { live }: Settings,
      store: EventStore,
      ledger: RoomLedger,
      read: CallbackReader,
      reconciler: Reconciler,
      clock: Clock,
      roomIndex: RoomIndex,
      auditLog: AuditLog,
      logger: Logger,
      extension: CallbackExtension | undefined,
    ) =>
      createCallbackReceiver({
        ledger,
        store,
        read,
        now: clock.now,
        sdkAppId: live.sdkAppId,
        scheduleReconcile: reconciler.scheduleReconcile,
        hiddenEvents: store.inspectStream && createHiddenEventLookup(roomIndex, auditLog),
        onAccessDenied: (stream) =>
          logger.error(
            { context: 'callbacks', stream },
            `A callback was quarantined, because EventStoreDB denies access to ${stream}. Correct the stream's ACL, then replay the callback.`,
          ),
        extension,
      }),
  },
  {
    provide: CALLBACK_IMPORTER,
    inject: [CALLBACK_RECEIVER, IMPORT_TRACKER, Clock],
    useFactory: (receiver: CallbackReceiver, importMark: ImportTracker, clock: Clock) =>
      createCallbackImporter(receiver, importMark, clock.now),
  },
  {
    provide: QUARANTINE,
    inject: [EVENT_STORE, CALLBACK_RECEIVER, Clock, AUDIT_LOG],
    useFactory: (store: EventStore, receiver: CallbackReceiver, clock: Clock, auditLog: AuditLog) =>
      createQuarantine(store, receiver.receive, clock.now, auditLog),
  },
  {
    provide: BeforeHookService,
    inject: [SETTINGS, EVENT_STORE, CALLBACK_READER, BeforeHookRelay, Clock, LOGGER],
    useFactory: ({ live }: Settings, store: EventStore, read: CallbackReader, relay: BeforeHookRelay, { now }: Clock, logger: Logger) => {
      const recorder = new BeforeHookRecorder(store, { sdkAppId: live.sdkAppId, now }, logger.child({ context: 'callbacks' }))
      return new BeforeHookService(read, relay, recorder, now)
    },
  },
  {
    provide: ReceivedCallbackLog,
    inject: [SETTINGS],
    useFactory: ({ dataDir }: Settings) => new ReceivedCallbackLog(join(dataDir, 'derived', 'callbacks.json')),
  },
]
