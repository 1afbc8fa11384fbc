// Injection tokens for the library objects that `InfrastructureModule` provides. These objects are typed by interfaces, so Nest cannot
// inject them by class. Inject one with `@Inject(ROOM_LEDGER) private readonly ledger: RoomLedger`.

/** `Settings`: the validated environment variables. */
export const SETTINGS = Symbol('SETTINGS')

/** `ApiKeys`, or undefined if `API_KEYS_FILE` is not set. */
export const API_KEYS = Symbol('API_KEYS')

/** `EventStore`: SQLite or EventStoreDB. */
export const EVENT_STORE = Symbol('EVENT_STORE')

/** `Projections`: `room-history` and `owner-trail`. */
export const PROJECTIONS = Symbol('PROJECTIONS')

/** `RoomLedger`: loads rooms and appends to their streams. */
export const ROOM_LEDGER = Symbol('ROOM_LEDGER')

/** `KeyedMutex`: allows one vendor call per room at a time. */
export const ROOM_MUTEX = Symbol('ROOM_MUTEX')

/** `RoomIndex`: the read model behind lists and searches. */
export const ROOM_INDEX = Symbol('ROOM_INDEX')

/** `StartOptions.ownWritesWaitMs`, or undefined for the default. */
export const OWN_WRITES_WAIT_MS = Symbol('OWN_WRITES_WAIT_MS')

/** `AuditLog`: the Merkle tree over all recorded events. */
export const AUDIT_LOG = Symbol('AUDIT_LOG')

/** `LogTaskRunner`: runs searches of the log in the worker thread. */
export const LOG_TASK_RUNNER = Symbol('LOG_TASK_RUNNER')

/** `SigningKey`: signs checkpoints. */
export const SIGNING_KEY = Symbol('SIGNING_KEY')

/** `LiveEngineClient`: the client for the vendor's REST API. */
export const LIVE_ENGINE = Symbol('LIVE_ENGINE')

/** `Tracing`, or undefined if tracing is off. */
export const TRACING = Symbol('TRACING')

/** `Resources`: the store and the files that are opened before Nest starts. Only `LifecycleService` should inject this. */
export const RESOURCES = Symbol('RESOURCES')
