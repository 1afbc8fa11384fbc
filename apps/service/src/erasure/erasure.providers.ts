import type { Provider } from '@nestjs/common'
import type { Feed } from '#feed'
import type { RoomIndex } from '#index'
import { createAccountErasureService, createRetentionService } from '#ledger'
import { LOGGER, type Logger, type Settings } from '#platform'
import { markErrorAsSensitive, type EventStore } from '#store'
import { BeforeHookService } from '../callbacks/before-hook.service.js'
import { DeliveriesService } from '../deliveries/deliveries.service.js'
import { FEED } from '../feed/tokens.js'
import { ReceivedCallbackLog } from '../callbacks/arrival-log.js'
import { Clock } from '../infrastructure/clock.js'
import { ShutdownSignal } from '../infrastructure/shutdown-signal.js'
import { EVENT_STORE, ROOM_INDEX, SETTINGS } from '../infrastructure/tokens.js'
import { ErasureSync } from './erasure-sync.service.js'
import { ERASURES, RETENTION } from './tokens.js'

export const erasureProviders: Provider[] = [
  {
    provide: ERASURES,
    inject: [
      SETTINGS,
      EVENT_STORE,
      FEED,
      ErasureSync,
      ReceivedCallbackLog,
      DeliveriesService,
      BeforeHookService,
      Clock,
      ShutdownSignal,
      LOGGER,
    ],
    useFactory: (
      settings: Settings,
      store: EventStore,
      feed: Feed,
      erasureSync: ErasureSync,
      receivedCallbacks: ReceivedCallbackLog,
      deliveries: DeliveriesService,
      beforeHooks: BeforeHookService,
      clock: Clock,
      shutdown: ShutdownSignal,
      logger: Logger,
    ) =>
      createAccountErasureService({
        store,
        stamp: { sdkAppId: settings.live.sdkAppId, now: clock.now },
        adminAccount: settings.live.adminAccount,
        loadCursorEncoder: feed.getCursorEncoder,
        derivedFiles: erasureSync.readModelsToRewrite,
        withDeliveriesPaused: (task) => deliveries.withDeliveriesPaused(task),
        flushQueuedEvents: () => beforeHooks.flush(),
        onRewritten: () => receivedCallbacks.forgetRooms(),
        onErased: (account, mentions) => eraseFromSandbox(settings, account, mentions, logger),
        shutdownSignal: shutdown.signal,
        logger: logger.child({ context: 'erasure' }),
      }),
  },
  {
    provide: RETENTION,
    inject: [SETTINGS, EVENT_STORE, ROOM_INDEX, ErasureSync, ReceivedCallbackLog, Clock, LOGGER],
    useFactory: (
      settings: Settings,
      store: EventStore,
      roomIndex: RoomIndex,
      erasureSync: ErasureSync,
      receivedCallbacks: ReceivedCallbackLog,
      clock: Clock,
      logger: Logger,
    ) =>
      createRetentionService({
        store,
        stamp: { sdkAppId: settings.live.sdkAppId, now: clock.now },
        days: settings.retentionDays,
        scope: settings.retentionScope,
        roomIndex,
        derivedFiles: erasureSync.readModelsToRewrite,
        onRewritten: () => receivedCallbacks.forgetRooms(),
        logger: logger.child({ context: 'retention' }),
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
