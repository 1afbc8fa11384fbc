import { roomStreamPrefix } from '#room'

/** Callbacks that were not recognised, kept whole, by command. */
export const quarantinePrefix = 'callbackQuarantine-'
/** Callbacks that are no facts of a room and are kept because a setting names their command. */
export const keptCallbackPrefix = 'callbackKept-'
/** Reads of the audit, and actions of administrators. */
export const accessStream = 'auditAccess'
export const accessEventType = 'AuditAccessed'

/** Erasures: what, when, why and by whom, but never the account. */
export const erasuresStream = 'erasures'
/** Rests of rooms that were emptied because they are old. */
export const emptiedRoomPrefix = 'emptied-'

/** Streams that hold callbacks. */
export const callbackStreams = [roomStreamPrefix, quarantinePrefix, keptCallbackPrefix] as const

/** The streams that proofs are made over. A name that ends in `-` stands for all streams that begin so. */
export const evidenceStreams = [
  roomStreamPrefix,
  quarantinePrefix,
  keptCallbackPrefix,
  accessStream,
  erasuresStream,
  emptiedRoomPrefix,
] as const

/** Streams that the projections emit where EventStoreDB runs them. They follow from the rooms' events. */
export const emittedPrefixes = ['roomHistory-', 'ownerTrail-'] as const
