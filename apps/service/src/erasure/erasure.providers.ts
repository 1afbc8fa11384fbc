import type { Provider } from '@nestjs/common'
import { AccountErasureService, createRetentionService, ErasurePlanner, HoldMeasurer, LegalHoldService, RewriteRunner } from '#ledger'
import { Coverage, RunTracker } from '#ledger/coverage'
import { LOGGER, provide, type Logger, type Settings } from '#platform'
import { isReporting, selectLatestRuns } from '#room'
import { markErrorAsSensitive } from '#store'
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
  provide(
    RewriteRunner,
    { settings: SETTINGS, store: EVENT_STORE, erasureSync: ErasureSync, clock: Clock, shutdown: ShutdownSignal, logger: LOGGER },
    ({ settings, store, erasureSync, clock, shutdown, logger }) =>
      new RewriteRunner({
        store,
        stamp: { sdkAppId: settings.live.sdkAppId, now: clock.now },
        derivedFiles: erasureSync.readModelsToRewrite,
        shutdownSignal: shutdown.signal,
        logger: logger.child({ context: 'erasure' }),
      }),
  ),
  provide(
    ERASURES,
    {
      settings: SETTINGS,
      store: EVENT_STORE,
      runLogTask: LOG_TASK_RUNNER,
      runner: RewriteRunner,
      feed: FEED,
      deliveries: DeliveriesService,
      gateway: CallbackGateway,
      coverage: Coverage,
      receiver: CALLBACK_RECEIVER,
      clock: Clock,
      shutdown: ShutdownSignal,
      logger: LOGGER,
    },
    ({ settings, store, runLogTask, runner, feed, deliveries, gateway, coverage, receiver, clock, shutdown, logger }) =>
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
  ),
  provide(
    RETENTION,
    {
      settings: SETTINGS,
      store: EVENT_STORE,
      runLogTask: LOG_TASK_RUNNER,
      auditLog: AUDIT_LOG,
      roomIndex: ROOM_INDEX,
      erasureSync: ErasureSync,
      runner: RewriteRunner,
      clock: Clock,
      logger: LOGGER,
      coverage: Coverage,
      tracker: RunTracker,
    },
    ({ settings, store, runLogTask, auditLog, roomIndex, erasureSync, runner, clock, logger, coverage, tracker: { instance } }) =>
      createRetentionService(
        {
          store,
          stamp: { sdkAppId: settings.live.sdkAppId, now: clock.now },
          instances: {
            ownId: instance,
            listReporting: async () => {
              await coverage.catchUp()
              return selectLatestRuns(coverage.runs).flatMap((run) => (isReporting(run, Date.now()) ? [run.instance] : []))
            },
          },
          days: settings.retentionDays,
          scope: settings.retentionScope,
          dataDir: settings.dataDir,
          roomIndex,
          runLogTask,
          readOldEvents: auditLog.readEvents,
          waitForOtherInstances: () => erasureSync.waitForOtherInstances(),
          logger: logger.child({ context: 'retention' }),
        },
        runner,
      ),
  ),
  provide(
    ErasurePlanner,
    { store: EVENT_STORE, runLogTask: LOG_TASK_RUNNER },
    ({ store, runLogTask }) => new ErasurePlanner({ store, runLogTask }),
  ),
  provide(
    HoldMeasurer,
    { store: EVENT_STORE, roomIndex: ROOM_INDEX, auditLog: AUDIT_LOG },
    ({ store, roomIndex, auditLog: { readEvents } }) => new HoldMeasurer({ log: store, roomIndex, readEvents }),
  ),
  provide(
    LegalHoldService,
    { settings: SETTINGS, store: EVENT_STORE, erasures: ERASURES, retention: RETENTION, clock: Clock },
    ({ settings, clock, ...dependencies }) =>
      new LegalHoldService({
        ...dependencies,
        stamp: { sdkAppId: settings.live.sdkAppId, now: clock.now },
      }),
  ),
]

/** The sandbox saves its state in `DATA_DIR`, so an erasure must remove the account there too. */
const eraseFromSandbox = async (settings: Settings, account: string, mentions: string, logger: Logger): Promise<void> => {
  if (!settings.sandbox) {
    return
  }
  try {
    await fetch(`${settings.live.baseUrl}/_sandbox/accounts/${encodeURIComponent(account)}?mentions=${mentions}`, {
      method: 'DELETE',
      signal: AbortSignal.timeout(settings.live.timeoutMs),
    })
  } catch (err) {
    logger.warn({ context: 'erasure', err: markErrorAsSensitive(err) }, 'Could not remove the erased account from the sandbox')
  }
}
