/**
 * The formats of the events in every stream except room and on-air streams. An event that does not match is skipped, so each format must
 * accept everything that any release has written, also after an erasure. Only the fields that readers depend on are checked.
 */
import { checkpointStreamName } from '#audit'
import { parseNoteVerifier, parseRestoreRecord, restoresStream } from '#audit/proofs'
import { emptiedEventType, fieldChecks, findMetadataDefect, perRoomStreamPrefixes } from '#room'
import { getStreamPrefix, ledgerStreamName, minimumReleaseStream, type RecordedEvent } from '#store'
import { gapShape, heartbeatShape, runShape } from '../coverage/instance-file.js'
import { restoreMarksStream, roomMovesStream } from '../common/history-marks.js'
import {
  accessEventType,
  accessLogStream,
  apiKeyChangesStream,
  backupsStream,
  coverageStream,
  heartbeatStream,
  keptCallbackStreamPrefix,
  erasuresStream,
  expiredRoomStreamPrefix,
  legalHoldsStream,
  quarantinePrefix,
  sessionGrantStreamPrefix,
  signOutStreamPrefix,
} from '../common/streams.js'

const { arrayOf, findInvalidField, isBoolean, isNumber, isObject, isString, isText, isTime, objectWith, optional } = fieldChecks

/** Returns why the ledger cannot have written the event, or undefined if the event is valid. The reason never includes event content. */
export type EventValidator = (event: RecordedEvent) => string | undefined
type Shape = Readonly<Record<string, fieldChecks.Check>>

const withShape = (part: 'data' | 'metadata', shape: Shape): EventValidator => {
  const checks = Object.entries(shape)
  return (event) => {
    const fields = event[part]
    if (!isObject(fields)) {
      return `${part} is not an object`
    }
    const field = findInvalidField(fields, checks)
    return field === undefined ? undefined : `${part}.${field} is missing or invalid`
  }
}

const allOf =
  (first: EventValidator, second: EventValidator): EventValidator =>
  (event) =>
    first(event) ?? second(event)

/** Accepts the listed event types. Each type has either the shape of its data or its own validator. */
const withTypes = (formatsByType: Readonly<Record<string, Shape | EventValidator>>): EventValidator => {
  const validators = new Map(
    Object.entries(formatsByType).map(([type, format]) => [type, typeof format === 'function' ? format : withShape('data', format)]),
  )
  return (event) => (validators.has(event.type) ? validators.get(event.type)!(event) : 'the event type is unknown')
}

/** The format of a stream that the Merkle tree covers. */
const audited: typeof withTypes = (formatsByType) => allOf(findMetadataDefect, withTypes(formatsByType))
/** The format of a stream whose events are created with `createNonRoomEvent`. */
const unaudited: typeof withTypes = (formatsByType) =>
  allOf(withShape('metadata', { schema: isNumber, recordedAt: isTime }), withTypes(formatsByType))

const recordOf =
  (check: fieldChecks.Check): fieldChecks.Check =>
  (value) =>
    isObject(value) && Object.values(value).every(check)

const requester = objectWith({ kind: isString, id: isString })
const legalHold: Shape = {
  holdId: isString,
  roomId: optional(isString),
  account: optional(isString),
  reason: isText,
  requestedBy: requester,
}
const ofErasure: Shape = { erasureId: isString }

const storedCallback = allOf(
  withShape('data', { command: isString, response: optional(objectWith({ body: isString })) }),
  withShape('metadata', { callback: objectWith({ request: optional(objectWith({ query: isString, headers: recordOf(isString) })) }) }),
)

const consumer: Shape = { name: isString }
const consumerRegistration: Shape = { ...consumer, from: isString, cursor: isString, types: optional(arrayOf(isString)) }
const consumerRegistry = unaudited({ ConsumerRegistered: consumerRegistration, ConsumerChanged: consumer, ConsumerRemoved: consumer })

const webhookSecrets = arrayOf(objectWith({ secret: isString, until: isText }))
const webhookHeaders = optional(objectWith({ origin: isString, list: arrayOf(objectWith({ name: isString, value: isString })) }))
const webhookRegistry = unaudited({
  ConsumerRegistered: {
    ...consumerRegistration,
    target: objectWith({ url: isString }),
    push: objectWith({ secrets: webhookSecrets, headers: webhookHeaders, state: isString }),
  },
  ConsumerChanged: {
    ...consumer,
    push: objectWith({
      url: optional(isString),
      secrets: optional(webhookSecrets),
      headers: webhookHeaders,
      state: optional(isString),
      takeover: optional(objectWith({ keyIds: arrayOf(isString), scope: isString })),
    }),
  },
  ConsumerRemoved: consumer,
})

const progress: Shape = {
  registration: isString,
  acked: isString,
  delivered: isString,
  standing: optional(objectWith({ lanes: optional(recordOf(isObject)), attempts: optional(arrayOf(isObject)) })),
}
const consumerProgress = unaudited({
  ConsumerDelivered: progress,
  ConsumerAcknowledged: progress,
  ConsumerMoved: progress,
  ConsumerPushed: progress,
})

const isVersion: fieldChecks.Check = (value) => typeof value === 'string' && /^\d+\.\d+\.\d+$/.test(value)
const isVerifierKey: fieldChecks.Check = (value) => typeof value === 'string' && parseNoteVerifier(value).ok

/** When an earlier release erased an account named `accept` or `discard`, it also replaced the decision with the account's alias. */
const isDriftDecision: fieldChecks.Check = (value) => typeof value === 'string' && /^(accept|discard|erased:\d+)$/.test(value)

/** The validator for each stream. A name that ends in `-` is a prefix. */
export const streamFormats: ReadonlyMap<string, EventValidator> = new Map(
  Object.entries({
    [quarantinePrefix]: audited({ CallbackQuarantined: storedCallback, CallbackReplayed: { eventId: isString }, [emptiedEventType]: {} }),
    [keptCallbackStreamPrefix]: audited({ CallbackKept: storedCallback, [emptiedEventType]: {} }),
    // Retention also empties the foreign events of a room, which may have no recording time.
    [expiredRoomStreamPrefix]: withTypes({ [emptiedEventType]: withShape('metadata', { erasure: objectWith({ id: isString }) }) }),
    [accessLogStream]: audited({
      [accessEventType]: { method: isString, route: isString, path: isString, query: isObject, requestedBy: requester },
    }),
    [erasuresStream]: audited({
      ErasureRequested: { ...ofErasure, rooms: isNumber, events: isNumber, reason: optional(isText), requestedBy: requester },
      ErasureCompleted: ofErasure,
      SubjectErased: allOf(withShape('data', ofErasure), withShape('metadata', { remains: optional(arrayOf(isString)) })),
    }),
    [legalHoldsStream]: audited({ LegalHoldPlaced: legalHold, LegalHoldReleased: legalHold }),
    [restoresStream]: (event: RecordedEvent) => (parseRestoreRecord(event) ? undefined : 'the event is not a restore record'),

    [ledgerStreamName]: unaudited({ LedgerBegun: { sdkAppId: isNumber, isSandbox: optional(isBoolean) } }),
    [minimumReleaseStream]: unaudited({ MinimumReleaseRaised: { release: isVersion, feature: isString } }),
    [checkpointStreamName]: unaudited({ CheckpointSigned: { size: Number.isSafeInteger, root: isString, note: isString } }),
    auditKeys: unaudited({ AuditKeyAdopted: { vkey: isVerifierKey } }),
    erasing: unaudited({
      // Earlier releases stored the request unencrypted. A finished erasure has no request.
      ErasureBegun: allOf(withShape('data', { ...ofErasure, encrypted: optional(isString) }), (event) =>
        event.data['account'] === undefined ? undefined : withShape('data', { account: isString, reason: isString, by: requester })(event),
      ),
      RoomsEmptied: ofErasure,
      EventsEmptied: ofErasure,
    }),
    resumedErasures: unaudited({ ErasureResumed: ofErasure }),
    retentionPauses: unaudited({ RetentionPaused: { cause: isString }, RetentionResumed: { requestedBy: requester } }),
    retentionBatches: unaudited({ RetentionBatchFinished: ofErasure }),
    [coverageStream]: unaudited({ RunReported: runShape, GapObserved: gapShape, ReportsRequested: {} }),
    [heartbeatStream]: unaudited({ RunContinued: heartbeatShape }),
    [backupsStream]: unaudited({ BackupVerified: { startedAt: isTime } }),
    imports: unaudited({ CallbacksImported: {} }),
    drift: unaudited({
      DriftHeld: { missing: isNumber, looked: isNumber, roomIds: arrayOf(isString) },
      DriftDecided: { decision: isDriftDecision, by: requester },
      DriftResumed: {},
    }),
    'idempotency-': unaudited({ IdempotencyKeyClaimed: { operationId: isString, sha256: isString } }),
    [signOutStreamPrefix]: unaudited({ SessionEnded: {} }),
    [sessionGrantStreamPrefix]: unaudited({ RenewalStarted: {}, GrantSaved: { sealed: isString } }),
    [apiKeyChangesStream]: unaudited({
      ApiKeyChanged: { change: isString, entryId: isString, key: objectWith({ id: isString, scopes: arrayOf(isString) }) },
      ApiKeyChangesLogged: {},
    }),
    [restoreMarksStream]: unaudited({ LedgerRestored: { lostSince: optional(isNumber) } }),
    [roomMovesStream]: unaudited({ FirstRoomMoved: {} }),
    feedConsumers: consumerRegistry,
    forwards: consumerRegistry,
    webhooks: webhookRegistry,
    'feedConsumer-': consumerProgress,
    'forward-': consumerProgress,
    'webhook-': consumerProgress,
    projectionDeployments: withTypes({ TurnTaken: { ends: isNumber }, TurnEnded: { ends: isNumber } }),
  }),
)

/** The names and prefixes of the streams that the ledger writes, except room and on-air streams. */
export const nonRoomStreams: readonly string[] = [...streamFormats.keys(), 'rewrittenEvents']

/** These streams can be long, and the ledger's state depends on their last events at most. */
const historyStreams: readonly string[] = [
  apiKeyChangesStream,
  accessLogStream,
  backupsStream,
  checkpointStreamName,
  heartbeatStream,
  'imports',
  'projectionDeployments',
]

/** The streams that hold the ledger's own state, such as its erasures, legal holds, keys, and webhooks. */
export const stateStreams = nonRoomStreams.filter((name) => !name.endsWith('-') && !historyStreams.includes(name))

/** The names and prefixes of all streams that the ledger writes. */
export const ledgerStreams: readonly string[] = [...perRoomStreamPrefixes, ...nonRoomStreams]

export const isLedgerStream = (stream: string): boolean => ledgerStreams.includes(getStreamPrefix(stream))

/** The service makes the server expire these streams. Nothing reports their missing events, and no copy of the ledger has them. */
export const isExpiringStream = (stream: string): boolean => stream.startsWith(sessionGrantStreamPrefix)

/** A backup of a server leaves out other applications, and the streams that are true only of that server. */
export const isBackedUpStream = (stream: string): boolean =>
  isLedgerStream(stream) && stream !== 'projectionDeployments' && stream !== backupsStream && !isExpiringStream(stream)
