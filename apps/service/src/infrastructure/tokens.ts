// Injection tokens for the library objects that `InfrastructureModule` provides. These objects are typed by interfaces, so Nest cannot
// inject them by class. Inject one with `@Inject(ROOM_LEDGER) private readonly ledger: RoomLedger`.
import type { KeyedMutex } from '#async'
import type { AuditLog, CheckpointSigner } from '#audit'
import type { RoomIndex } from '#index'
import type { LogTaskRunner, RoomLedger } from '#ledger'
import type { Continuity } from '#ledger/continuity'
import type { LiveEngineClient } from '#live-engine'
import type { ApiKeys, Settings } from '#platform'
import { createToken } from '#platform/injection'
import type { StartupSettings } from '#platform/settings'
import type { EventStore } from '#store'
import type { Projections } from '#store/projections'
import type { Resources } from './resources.js'
import type { SigningKey } from './signing-key.js'
import type { Tracing } from './tracing/tracing.js'

/** The validated environment variables. */
export const SETTINGS = createToken<Settings>('SETTINGS')

/** Finds the settings that have changed since the start. Undefined unless `room-ledger serve` has started the service. */
export const STARTUP_SETTINGS = createToken<StartupSettings | undefined>('STARTUP_SETTINGS')

/** Undefined if `API_KEYS_FILE` is not set. */
export const API_KEYS = createToken<ApiKeys | undefined>('API_KEYS')

/** SQLite or EventStoreDB. */
export const EVENT_STORE = createToken<EventStore>('EVENT_STORE')

/** `room-history` and `owner-trail`. */
export const PROJECTIONS = createToken<Projections>('PROJECTIONS')

/** Loads rooms and appends to their streams. */
export const ROOM_LEDGER = createToken<RoomLedger>('ROOM_LEDGER')

/** Allows one vendor call per room at a time. */
export const ROOM_MUTEX = createToken<KeyedMutex>('ROOM_MUTEX')

/** The read model behind lists and searches. */
export const ROOM_INDEX = createToken<RoomIndex>('ROOM_INDEX')

/** `StartOptions.ownWritesWaitMs`, or undefined for the default. */
export const OWN_WRITES_WAIT_MS = createToken<number | undefined>('OWN_WRITES_WAIT_MS')

/** The Merkle tree over all recorded events. */
export const AUDIT_LOG = createToken<AuditLog>('AUDIT_LOG')

/** Runs searches of the log in the worker thread. */
export const LOG_TASK_RUNNER = createToken<LogTaskRunner>('LOG_TASK_RUNNER')

/** Signs checkpoints. */
export const SIGNING_KEY = createToken<SigningKey>('SIGNING_KEY')

/** Signs checkpoints of the Merkle tree, and saves them in the store and in `AUDIT_CHECKPOINT_SINK`. */
export const CHECKPOINT_SIGNER = createToken<CheckpointSigner>('CHECKPOINT_SIGNER')

/** Decides whether the log has lost events. Whatever cannot be undone asks it first. */
export const CONTINUITY = createToken<Continuity>('CONTINUITY')

/** The part of `CONTINUITY` that is cheap enough to poll. It notices a server that is restored while the service runs. */
export const CONNECTION_CONTINUITY = createToken<Continuity>('CONNECTION_CONTINUITY')

/** The client for the vendor's REST API. */
export const LIVE_ENGINE = createToken<LiveEngineClient>('LIVE_ENGINE')

/** Undefined if tracing is off. */
export const TRACING = createToken<Tracing | undefined>('TRACING')

/** The store and the files that are opened before Nest starts. Only `LifecycleService` should inject this. */
export const RESOURCES = createToken<Resources>('RESOURCES')
