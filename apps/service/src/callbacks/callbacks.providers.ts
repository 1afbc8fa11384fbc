import type { Provider } from '@nestjs/common'
import { createCallbackImporter, createCallbackReceiver, createImportTracker, createQuarantine } from '#ledger'
import { Inbox } from '#ledger/inbox'
import { createThrottledReporter, LOGGER, provide } from '#platform'
import { createOutsideActionCounter } from '../common/outside-actions.metrics.js'
import { Clock } from '../infrastructure/clock.js'
import { AUDIT_LOG, EVENT_STORE, ROOM_INDEX, ROOM_LEDGER, SETTINGS } from '../infrastructure/tokens.js'
import { createHiddenEventLookup } from '../infrastructure/hidden-events.js'
import { CALLBACK_IMPORTER, CALLBACK_READER, CALLBACK_RECEIVER, IMPORT_TRACKER, QUARANTINE } from './tokens.js'

export const callbackProviders: Provider[] = [
  provide(
    CALLBACK_RECEIVER,
    {
      settings: SETTINGS,
      store: EVENT_STORE,
      ledger: ROOM_LEDGER,
      read: CALLBACK_READER,
      clock: Clock,
      roomIndex: ROOM_INDEX,
      auditLog: AUDIT_LOG,
      logger: LOGGER,
      inbox: Inbox,
    },
    ({ settings, store, ledger, read, clock, roomIndex, auditLog, logger, inbox }) => {
      const { live, dataDir, retentionDays, retentionScope, isRetentionScopeSet } = settings
      const warn = createThrottledReporter((reason, _sender, count) =>
        logger.warn({ context: 'on-air', reason, count }, 'Could not process presence reports. They are retried for up to 60 s'),
      )
      const receiver = createCallbackReceiver({
        ledger,
        store,
        read,
        now: clock.now,
        sdkAppId: live.sdkAppId,
        hiddenEvents: store.canHideEvents ? createHiddenEventLookup(roomIndex, auditLog) : undefined,
        onAccessDenied: (stream) =>
          logger.error(
            { context: 'callbacks', stream },
            `A callback was quarantined, because EventStoreDB denies access to ${stream}. Correct the stream's ACL, then replay the callback.`,
          ),
        onOutsideAction: createOutsideActionCounter(live),
        recordOnAir: live.recordOnAir,
        roomIndex,
        eventIndex: auditLog,
        retention: { days: retentionDays, scope: retentionScope, usesDefaultScope: !isRetentionScopeSet },
        getProcessedUntil: () => (inbox.backlog.oldestReceivedAt === null ? Date.now() : Date.parse(inbox.backlog.oldestReceivedAt)),
        // Only the error's name is logged, because its message can contain a room ID.
        onPresenceError: (error) => warn(error instanceof Error ? error.name : 'Error', ''),
      })
      receiver.presence.persistIn(dataDir, logger)
      store.invalidation.subscribe(() => receiver.presence.clearCaches())
      return receiver
    },
  ),
  provide(IMPORT_TRACKER, { store: EVENT_STORE, clock: Clock }, ({ store, clock }) => createImportTracker(store, clock.now)),
  provide(
    CALLBACK_IMPORTER,
    { receiver: CALLBACK_RECEIVER, importMark: IMPORT_TRACKER, clock: Clock, settings: SETTINGS },
    ({ receiver, importMark, clock, settings: { live } }) => createCallbackImporter(receiver, importMark, clock.now, live.sdkAppId),
  ),
  provide(
    QUARANTINE,
    { store: EVENT_STORE, receiver: CALLBACK_RECEIVER, clock: Clock, auditLog: AUDIT_LOG },
    ({ store, receiver, clock, auditLog }) => createQuarantine(store, receiver.receive, clock.now, auditLog),
  ),
]
