import { Module, type DynamicModule, type Provider } from '@nestjs/common'
import { KeyedMutex } from '#async'
import { LOGGER, provide, type ApiKeys, type Logger, type Settings } from '#platform'
import type { StartupSettings } from '#platform/settings'
import { DownloadSender } from '../common/streaming/download-sender.js'
import { Clock } from './clock.js'
import { continuityProviders } from './continuity.providers.js'
import { liveEngineProvider } from './live-engine.provider.js'
import { PublicUrl } from './public-url.js'
import { ReadConsistencyService } from './read-consistency.service.js'
import type { Resources } from './resources.js'
import { roomLedgerProvider } from './room-ledger.provider.js'
import { ShutdownSignal } from './shutdown-signal.js'
import {
  API_KEYS,
  AUDIT_LOG,
  EVENT_STORE,
  LOG_TASK_RUNNER,
  OWN_WRITES_WAIT_MS,
  PROJECTIONS,
  RESOURCES,
  ROOM_INDEX,
  ROOM_MUTEX,
  SETTINGS,
  SIGNING_KEY,
  STARTUP_SETTINGS,
  TRACING,
} from './tokens.js'

/** The objects that are created before Nest starts. */
export interface InfrastructureOptions {
  readonly settings: Settings
  readonly startupSettings?: StartupSettings | undefined
  readonly logger: Logger
  readonly apiKeys: ApiKeys | undefined
  readonly resources: Resources
  readonly clock: Clock
  readonly ownWritesWaitMs?: number | undefined
}

const sharedProviders: Provider[] = [
  provide(TRACING, { settings: SETTINGS, logger: LOGGER }, async ({ settings: { tracesEndpoint, live, proxy }, logger }) => {
    if (tracesEndpoint === undefined) {
      return undefined
    }
    // OpenTelemetry is slow to load, so it is imported only when tracing is on.
    const { createTracing } = await import('./tracing/tracing.js')
    return createTracing(tracesEndpoint, live.baseUrl, logger.child({ context: 'tracing' }), proxy)
  }),
  provide(
    DownloadSender,
    { shutdown: ShutdownSignal, logger: LOGGER },
    ({ shutdown, logger }) =>
      new DownloadSender({
        shutdownSignal: shutdown.signal,
        onError: (err) => logger.error({ context: 'http', err }, 'A download failed after its response had begun'),
      }),
  ),
  provide(ROOM_MUTEX, {}, () => new KeyedMutex()),
  ...continuityProviders,
  liveEngineProvider,
  roomLedgerProvider,
  PublicUrl,
  ReadConsistencyService,
  ShutdownSignal,
]

/** Provides the settings, the store, the vendor client, and the other services that every feature module may inject. */
@Module({})
export class InfrastructureModule {
  static forRoot({ settings, startupSettings, logger, apiKeys, resources, clock, ownWritesWaitMs }: InfrastructureOptions): DynamicModule {
    const providers: Provider[] = [
      provide(SETTINGS, {}, () => settings),
      provide(STARTUP_SETTINGS, {}, () => startupSettings),
      provide(LOGGER, {}, () => logger),
      provide(API_KEYS, {}, () => apiKeys),
      provide(RESOURCES, {}, () => resources),
      provide(Clock, {}, () => clock),
      provide(OWN_WRITES_WAIT_MS, {}, () => ownWritesWaitMs),
      provide(EVENT_STORE, {}, () => resources.store),
      provide(ROOM_INDEX, {}, () => resources.roomIndex),
      provide(AUDIT_LOG, {}, () => resources.auditLog),
      provide(LOG_TASK_RUNNER, {}, () => resources.runLogTask),
      provide(SIGNING_KEY, {}, () => resources.signingKey),
      provide(PROJECTIONS, {}, () => resources.projections),
      ...sharedProviders,
    ]
    return { module: InfrastructureModule, global: true, providers, exports: providers }
  }
}
