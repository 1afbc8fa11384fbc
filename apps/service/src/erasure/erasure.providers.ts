import type { Provider } from '@nestjs/common'
import { createRewriteServices, ErasurePlanner, HoldMeasurer, LegalHoldService, RewriteRunner, type RewriteServices } from '#ledger'
import { Coverage, RunTracker } from '#ledger/coverage'
import { LOGGER, provide, type Logger, type Settings } from '#platform'
import { createToken } from '#platform/injection'
import { isReporting, selectLatestRuns } from '#room'
import { markErrorAsSensitive } from '#store'
import { CallbackGateway } from '../callbacks/callback-gateway.js'
import { CALLBACK_RECEIVER } from '../callbacks/tokens.js'
import { DeliveriesService } from '../deliveries/deliveries.service.js'
import { FEED } from '../feed/tokens.js'
import { Clock } from '../infrastructure/clock.js'
import { ShutdownSignal } from '../infrastructure/shutdown-signal.js'
import { AUDIT_LOG, CONTINUITY, EVENT_STORE, LOG_TASK_RUNNER, ROOM_INDEX, SETTINGS } from '../infrastructure/tokens.js'
import { ErasureSync } from './erasure-sync.service.js'
import { ERASURES, RETENTION } from './tokens.js'

const REWRITE_SERVICES = createToken<RewriteServices>('REWRITE_SERVICES')

export const erasureProviders: Provider[] = [
  provide(
    REWRITE_SERVICES,
    {
      settings: SETTINGS,
      store: EVENT_STORE,
      continuity: CONTINUITY,
      runLogTask: LOG_TASK_RUNNER,
      auditLog: AUDIT_LOG,
      roomIndex: ROOM_INDEX,
      erasureSync: ErasureSync,
      feed: FEED,
      deliveries: DeliveriesService,
      gateway: CallbackGateway,
      receiver: CALLBACK_RECEIVER,
      coverage: Coverage,
      tracker: RunTracker,
      clock: Clock,
      shutdown: ShutdownSignal,
      logger: LOGGER,
    },
    ({ settings, store, continuity, erasureSync, deliveries, coverage, logger, ...parts }) =>
      createRewriteServices(
        settings,
        {
          store,
          continuity,
          now: parts.clock.now,
          derivedFiles: erasureSync.readModelsToRewrite,
          loadCursorEncoder: parts.feed.getCursorEncoder,
          confirmOtherInboxes: () => coverage.confirmOtherInboxes(),
          shutdownSignal: parts.shutdown.signal,
          logger,
        },
        {
          runLogTask: parts.runLogTask,
          erasure: {
            withDeliveriesPaused: (task) => deliveries.withDeliveriesPaused(task),
            pauseLanes: (isAffected) => deliveries.pauseLanes(isAffected),
            flushQueuedEvents: () => parts.gateway.flush(),
            onErased: (account, mentions) => {
              parts.receiver.presence.forgetAccount(account)
              return eraseFromSandbox(settings, account, mentions, logger)
            },
          },
          retention: {
            days: settings.retentionDays,
            scope: settings.retentionScope,
            dataDir: settings.dataDir,
            instances: {
              ownId: parts.tracker.instance,
              listReporting: async () => {
                await coverage.catchUp()
                return selectLatestRuns(coverage.runs).flatMap((run) => (isReporting(run, Date.now()) ? [run.instance] : []))
              },
            },
            roomIndex: parts.roomIndex,
            readOldEvents: parts.auditLog.readEvents,
            waitForOtherInstances: () => erasureSync.waitForOtherInstances(),
          },
        },
      ),
  ),
  provide(RewriteRunner, { services: REWRITE_SERVICES }, ({ services }) => services.runner),
  provide(ERASURES, { services: REWRITE_SERVICES }, ({ services }) => services.erasures),
  provide(RETENTION, { services: REWRITE_SERVICES }, ({ services }) => services.retention),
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
