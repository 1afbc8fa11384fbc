import { restoresStream } from '#audit/proofs'
import { accessLogStream, onAirStreamPrefix, roomStreamPrefix } from '#room'

/** The prefix of the streams that store unrecognized callbacks in full. Each callback command has its own stream. */
export const quarantinePrefix = 'callbackQuarantine-'
/** The prefix of the streams for callbacks that do not change a room, but are stored because `LIVE_CALLBACK_KEEP` lists their command. */
export const keptCallbackStreamPrefix = 'callbackKept-'
export { accessEventType, accessLogStream } from '#room'

/** The record of erasures: what was erased, when, why, and by whom. It never contains the account. */
export const erasuresStream = 'erasures'
/** The record of legal holds and their releases. */
export const legalHoldsStream = 'legalHolds'
/** The settings of every webhook. */
export const webhooksStream = 'webhooks'
/** Says whether retention and erasures wait for an administrator. */
export const retentionPausesStream = 'retentionPauses'
/** The prefix of the streams that hold the redacted events of rooms past the retention period. */
export const expiredRoomStreamPrefix = 'emptied-'

/** When each backup of a ledger on EventStoreDB began. */
export const backupsStream = 'ledgerBackups'

/** When each instance started and stopped, and the gaps that it observed. */
export const coverageStream = 'coverage'
/** The periodic reports of the running instances. The name has no dash, so EventStoreDB writes no category link for each. */
export const heartbeatStream = 'instances'

/** Returns true for the streams that a service writes even if nobody uses it. */
export const isCoverageStream = (stream: string): boolean => stream === coverageStream || stream === heartbeatStream

/** The streams that contain callbacks. */
export const callbackStreams = [roomStreamPrefix, onAirStreamPrefix, quarantinePrefix, keptCallbackStreamPrefix] as const

/** Returns true for a stream of kept or quarantined callbacks. */
export const isStoredCallbackStream = (stream: string): boolean =>
  stream.startsWith(quarantinePrefix) || stream.startsWith(keptCallbackStreamPrefix)

/** The streams that the Merkle tree covers. A name that ends in `-` is a prefix. */
export const merkleTreeStreams = [
  roomStreamPrefix,
  onAirStreamPrefix,
  quarantinePrefix,
  keptCallbackStreamPrefix,
  accessLogStream,
  erasuresStream,
  restoresStream,
  legalHoldsStream,
  expiredRoomStreamPrefix,
] as const

/** The streams that the projections emit when they run on EventStoreDB. They are derived from room events. */
export const projectionStreamPrefixes = ['roomHistory-', 'ownerTrail-'] as const

/** The streams outside the Merkle tree that can contain an account or a room ID. A name that ends in `-` is a prefix. */
export const bookkeepingStreams = [
  'feedConsumers',
  'feedConsumer-',
  webhooksStream,
  'webhook-',
  'forwards',
  'forward-',
  'idempotency-',
  'drift',
  retentionPausesStream,
] as const

/** Followed by the ID of a console session that was ended by signing out. */
export const signOutStreamPrefix = 'signOut-'
/** Followed by the ID of a console session. Instances on EventStoreDB use the stream to renew the session only once. */
export const sessionGrantStreamPrefix = 'sessionGrant-'

/** The versions of the API keys that the instances have seen. It tells them which changes the access log already has. */
export const apiKeyChangesStream = 'apiKeyChanges'
