import type { Provider } from '@nestjs/common'
import type { AuditLog } from '#audit'
import type { Feed } from '#feed'
import type { RoomIndex } from '#index'
import {
  AccountErasureService,
  createRetentionService,
  ErasurePlanner,
  HoldMeasurer,
  LegalHoldService,
  RewriteRunner,
  type CallbackReceiver,
  type LogTaskRunner,
  type RetentionService,
} from '#ledger'
import { Coverage, RunTracker } from '#ledger/coverage'
import { readLatestRuns } from '#ledger/restore'
import { LOGGER, type Logger, type Settings } from '#platform'
import { isReporting } from '#room'
import { markErrorAsSensitive, type EventStore } from '#store'
import { CallbackGateway } from '../callbacks/callback-gateway.js'
import { CALLBACK_RECEIVER } from '../callbacks/tokens.js'
import { DeliveriesService } from '../deliveries/deliveries.service.js'
import { FEED } from '../feed/tokens.js'
import { Clock } from '../infrastructure/clock.js'
import { ShutdownSignal } from '../infrastructure/shutdown-signal.js'
import { AUDIT_LOG, EVENT_STORE, LOG_TASK_RUNNER, ROOM_INDEX, SETTINGS } from '../infrastructure/tokens.js'
import { ErasureSync } from './erasure-sync.service.js'
import { ERASURES, RETENTION } from './tokens.js'

export const erasureProviders: Provider[] = [
  {
    provide: RewriteRunner,
    inject: [SETTINGS, EVENT_STORE, ErasureSync, Clock, ShutdownSignal, LOGGER],
    useFactory: (settings: Settings, store: EventStore, erasureSync: ErasureSync, clock: Clock, shutdown: ShutdownSignal, logger: Logger) =>
      new RewriteRunner({
        store,
        stamp: { sdkAppId: settings.live.sdkAppId, now: clock.now },
        derivedFiles: erasureSync.readModelsToRewrite,
        shutdownSignal: shutdown.signal,
        logger: logger.child({ context: 'erasure' }),
      }),
  },
  {
    provide: ERASURES,
    inject: [
      SETTINGS,
      EVENT_STORE,
      LOG_TASK_RUNNER,
      RewriteRunner,
      FEED,
      DeliveriesService,
      CallbackGateway,
      Coverage,
      CALLBACK_RECEIVER,
      Clock,
      ShutdownSignal,
      LOGGER,
    ],
    useFactory: (
      settings: Settings,
      store: EventStore,
      runLogTask: LogTaskRunner,
      runner: RewriteRunner,
      feed: Feed,
      deliveries: DeliveriesService,
      gateway: CallbackGateway,
      coverage: Coverage,
      receiver: CallbackReceiver,
      clock: Clock,
      shutdown: ShutdownSignal,
      logger: Logger,
    ) =>
      new AccountErasureService(
        {
          store,
          stamp: { sdkAppId: settings.live.sdkAppId, now: clock.now },
          runLogTask,
          adminAccount: settings.live.adminAccount,
          recordsOnAir: settings.live.recordOnAir,
          loadCursorEncoder: feed.getCursorEncoder,
          withDeliveriesPaused: (task) => deliveries.withDeliveriesPaused(task),
          pauseLanes: (isAffected) => deliveries.pauseLanes(isAffected),
          flushQueuedEvents: () => gateway.flush(),
          confirmOtherInboxes: () => coverage.confirmOtherInboxes(),
          onErased: (account, mentions) => {
            receiver.presence.forgetAccount(account)
            return eraseFromSandbox(settings, account, mentions, logger)
          },
          shutdownSignal: shutdown.signal,
          logger: logger.child({ context: 'erasure' }),
        },
        runner,
      ),
  },
  {
    provide: RETENTION,
    inject: [SETTINGS, EVENT_STORE, LOG_TASK_RUNNER, AUDIT_LOG, ROOM_INDEX, ErasureSync, RewriteRunner, Clock, LOGGER, RunTracker],
    useFactory: (
      settings: Settings,
      store: EventStore,
      runLogTask: LogTaskRunner,
      auditLog: AuditLog,
      roomIndex: RoomIndex,
      erasureSync: ErasureSync,
      runner: RewriteRunner,
      clock: Clock,
      logger: Logger,
      { instance }: RunTracker,
    ) =>
      createRetentionService(
        {
          store,
          stamp: { sdkAppId: settings.live.sdkAppId, now: clock.now },
          instances: {
            ownId: instance,
            listReporting: async () =>
              (await readLatestRuns(store)).filter((run) => isReporting(run, Date.now())).map((run) => run.instance),
          },
          days: settings.retentionDays,
          scope: settings.retentionScope,
          roomIndex,
          runLogTask,
          readOldEvents: auditLog.readEvents,
          waitForOtherInstances: () => erasureSync.waitForOtherInstances(),
          logger: logger.child({ context: 'retention' }),
        },
        runner,
      ),
  },
  {
    provide: ErasurePlanner,
    inject: [EVENT_STORE, LOG_TASK_RUNNER],
    useFactory: (store: EventStore, runLogTask: LogTaskRunner) => new ErasurePlanner({ store, runLogTask }),
  },
  {
    provide: HoldMeasurer,
    inject: [EVENT_STORE, ROOM_INDEX, AUDIT_LOG],
    useFactory: (store: EventStore, roomIndex: RoomIndex, { readEvents }: AuditLog) =>
      new HoldMeasurer({ log: store, roomIndex, readEvents }),
  },
  {
    provide: LegalHoldService,
    inject: [SETTINGS, EVENT_STORE, ERASURES, RETENTION, Clock],
    useFactory: (settings: Settings, store: EventStore, erasures: AccountErasureService, retention: RetentionService, clock: Clock) =>
      new LegalHoldService({
        store,
        stamp: { sdkAppId: settings.live.sdkAppId, now: clock.now },
        erasures,
        retention,
      }),
  },
]

/** The sandbox saves its state in `DATA_DIR`, so an erasure must remove the account there too. */
const eraseFromSandbox = async (settings: Settings, account: string, mentions: string, logger: Logger): Promise<void> => {
  if (!settings.sandbox) {
    return
  }
  try {
    await fetch(`${settings.live.baseUrl}/_sandbox/accounts/${encodeURIComponent(account)}?mentions=${mentions}`, { method: 'DELETE' })
  } catch (err) {
    logger.warn({ context: 'erasure', err: markErrorAsSensitive(err) }, 'Could not remove the erased account from the sandbox')
  }
}
