import { hash } from 'node:crypto'
import { stringify } from 'safe-stable-stringify'
import type { Actor, CallbackEvidence, CallbackRequest, IncomingFact } from '#room'
import { FieldReader, isObject } from '../translate/field-reader.js'
import { readOccurrenceTime } from '../translate/time.js'
import {
  callbackCommands,
  memberStateCallbackType,
  restApiPlatformName,
  seatsChangedCallbackType,
  testCallbackCommand,
  toCanonicalCommand,
  vendorSystemAccount,
} from '../wire/commands.js'
import { decodeUtf8, parseVendorJson, type InvalidJson, type VendorJson, type VendorObject } from '../wire/json.js'
import { vendorLimits } from '../wire/limits.js'
import { classifyCallback, includesCommand, roomEventParsers, toUnrecognizedCallback, type UnrecognizedCallback } from './commands.js'
import { listAccountsInCallback, readPresence, readSeatList, type OnAirCallback } from './on-air-callbacks.js'
import type { QuarantineReason } from './quarantine-reason.js'
import type { VerifiedSender } from '../wire/callback-sign.js'

export interface CallbackRoomEvent extends IncomingFact {
  /** The vendor's names of the fields that were ignored because their values had the wrong type. */
  readonly ignored: readonly string[]
  readonly callback: CallbackEvidence
}

export type ParsedCallback =
  | { readonly kind: 'fact'; readonly fact: CallbackRoomEvent }
  /** A known callback type that does not report a room change. `onAir` holds seat or member data, if `recordOnAir` is enabled. */
  | { readonly kind: 'ignored'; readonly command: string; readonly onAir?: OnAirCallback }
  /** A callback that does not report a room change, but whose type is configured to be stored. */
  | { readonly kind: 'kept'; readonly command: string; readonly callback: CallbackEvidence; readonly onAir?: OnAirCallback }
  /** A callback whose type is unknown, or whose body is invalid for its type. */
  | (UnrecognizedCallback & { readonly callback: CallbackEvidence })
  | { readonly kind: 'refused'; readonly why: InvalidJson['problem'] | typeof missingTimeReason }

/** The error message for an imported callback without a usable timestamp. Using the time of the import would misdate the event. */
const missingTimeReason =
  'without a time: it needs a plausible EventTime (or CreateTime, for a create callback), or the line needs receivedAt'

export interface CallbackReaderOptions {
  readonly sdkAppId: number
  /** The admin account that this service uses for its own vendor calls. */
  readonly adminAccount: string
  /** Callback types to store even though they do not report a room change. */
  readonly keep?: readonly string[]
  /** Whether to parse seat and member callbacks. Default: false. */
  readonly recordOnAir?: boolean
  /** Checks whether a callback's timestamp is plausible. Both arguments are RFC 3339 timestamps. */
  readonly isPlausible: (claimed: string, receivedAt: string) => boolean
}

/**
 * Creates a parser that converts vendor callbacks to room events. It accepts every variant found in the vendor's documentation and in
 * captured traffic. Unknown fields and unreadable optional values are ignored. If a callback cannot be parsed, the result says why.
 * @returns a function that takes a callback and the current time (RFC 3339)
 */
export const createCallbackReader = (options: CallbackReaderOptions) => {
  const { sdkAppId, adminAccount, keep = [], recordOnAir = false, isPlausible } = options
  return (raw: RawCallback, now: string): ParsedCallback => {
    const text = typeof raw.body === 'string' ? raw.body : decodeUtf8(raw.body)
    if (text === undefined) {
      return { kind: 'refused', why: 'not valid UTF-8' }
    }
    const parsed = parseVendorJson(text)
    if (!parsed.ok && !parsed.isJson) {
      return { kind: 'refused', why: parsed.problem }
    }
    const withEvidence = <Result extends { readonly command: string }>(result: Result) => ({
      ...result,
      callback: toStoredCallback(raw, text, result.command, parsed.value),
    })
    if (!parsed.ok) {
      return protectViewers(withEvidence(toUnrecognizedCallback(raw.command, { whyCode: 'unusable-json', why: parsed.problem })), options)
    }

    const body = new FieldReader(parsed.value)
    const classified = classifyCallback(raw.command, body.text('CallbackCommand'), parsed.value, keep)
    // A proxy's log also has the ledger's own probes.
    if (classified.command === testCallbackCommand && raw.receivedFrom === importedCallbackSource) {
      return { kind: 'ignored', command: testCallbackCommand }
    }
    if (classified.kind === 'unrecognised') {
      return 'MemberList' in parsed.value ? protectViewers(withEvidence(classified), options) : withEvidence(classified)
    }
    const { command } = classified
    if (recordOnAir && (command === seatsChangedCallbackType || command === memberStateCallbackType)) {
      return readOnAirCallback({ raw, text, command, content: parsed.value, body, now }, options)
    }
    if (classified.kind === 'other') {
      return includesCommand(keep, command) ? withEvidence({ kind: 'kept' as const, command }) : { kind: 'ignored', command }
    }

    const info = body.object('RoomInfo')
    const roomId = readRoomId(body, info)
    const isCreate = command === callbackCommands.created
    const occurrence = readOccurrenceTime(body, info, {
      isCreate,
      now,
      receivedAt: getReceivedAt(raw, now),
      clockOffsetMs: raw.clockOffsetMs,
      mayBeLocalTime: raw.mayBeLocalTime,
      isPlausible,
    })
    const actor = readActor(body.account('Operator_Account'), raw.optPlatform, adminAccount)
    const fact = roomEventParsers[classified.command](body, info, roomId ?? '')
    if (roomId === undefined || fact === undefined || body.problems.size > 0) {
      return withEvidence(toUnrecognizedCallback(command, describeInvalidFields(body)))
    }
    if (!occurrence) {
      return { kind: 'refused', why: missingTimeReason }
    }
    const callback = toStoredCallback(raw, text, command, parsed.value)
    const ids = computeCallbackIds({ sdkAppId, command, roomId, body: parsed.value, callback })
    const ours = actor.kind === 'apiClient' && actor.id === adminAccount
    const times = raw.clockOffsetMs ? { ...occurrence, clockOffsetMs: raw.clockOffsetMs } : occurrence
    return { kind: 'fact', fact: { ...ids, fact, ...times, ignored: [...body.ignored], source: 'callback', actor, ours, callback } }
  }
}
export type CallbackReader = ReturnType<typeof createCallbackReader>

const describeInvalidFields = ({ problems }: FieldReader): QuarantineReason => ({
  whyCode: 'invalid-fields',
  why: [...problems].join('; '),
})

/** Returns when the callback was received, or undefined for an imported callback whose receipt time is unknown. */
const getReceivedAt = ({ receivedAt, receivedFrom }: RawCallback, now: string): string | undefined => {
  if (receivedAt !== undefined) {
    return new Date(receivedAt).toISOString()
  }
  return receivedFrom === importedCallbackSource ? undefined : now
}

/**
 * Prevents a malformed member callback from being quarantined with its body, which may name a viewer. Other callbacks are returned
 * unchanged.
 */
const protectViewers = (
  unrecognized: Extract<ParsedCallback, UnrecognizedCallback>,
  { recordOnAir, keep = [] }: CallbackReaderOptions,
): ParsedCallback => {
  const command = memberStateCallbackType
  const { why, whyCode, callback } = unrecognized
  // The body and the query string can name different commands.
  const isMemberCallback = [unrecognized.command, callback.command].some((name) => toCanonicalCommand(name) === command)
  if (!recordOnAir || !isMemberCallback || includesCommand(keep, command)) {
    return unrecognized
  }
  return { kind: 'ignored', command, onAir: { type: 'InvalidPresence', why, whyCode, roomId: undefined, accounts: undefined, callback } }
}

interface DecodedCallback {
  readonly raw: RawCallback
  readonly text: string
  readonly command: string
  readonly content: VendorObject
  readonly body: FieldReader
  readonly now: string
}

/**
 * Parses a seat or member callback. The stored form of the callback is built lazily, because most member callbacks are about viewers and
 * are never stored.
 */
const readOnAirCallback = (
  { raw, text, command, content, body, now }: DecodedCallback,
  { sdkAppId, adminAccount, keep = [], isPlausible }: CallbackReaderOptions,
): ParsedCallback => {
  const isKept = includesCommand(keep, command)
  const toEvidence = (request = raw): CallbackEvidence => toStoredCallback(request, text, command, content)
  const info = body.object('RoomInfo')
  const roomId = readRoomId(body, info)
  const change = command === seatsChangedCallbackType ? readSeatList(body) : readPresence(body)
  if (roomId === undefined || change === undefined || body.problems.size > 0) {
    const reason = describeInvalidFields(body)
    if (isKept || command === seatsChangedCallbackType) {
      return { ...toUnrecognizedCallback(command, reason), callback: toEvidence() }
    }
    const accounts = listAccountsInCallback(content, body)
    return { kind: 'ignored', command, onAir: { type: 'InvalidPresence', ...reason, roomId, accounts, callback: toEvidence() } }
  }

  const occurrence = readOccurrenceTime(body, info, {
    isCreate: false,
    now,
    receivedAt: getReceivedAt(raw, now),
    clockOffsetMs: raw.clockOffsetMs,
    mayBeLocalTime: raw.mayBeLocalTime,
    isPlausible,
  })
  if (!occurrence) {
    return { kind: 'refused', why: missingTimeReason }
  }
  const actor = readActor(body.account('Operator_Account'), raw.optPlatform, adminAccount)
  const details = { ...occurrence, actor, ignored: [...body.ignored] }
  if ('accounts' in change) {
    // Discard the actor. If the vendor ever sent `Operator_Account` here, it could identify a viewer, and viewers are never stored.
    const onAir = { type: 'PresenceChanged', data: { roomId, ...change }, ...details, actor: unknownActor } as const
    return isKept ? { kind: 'kept', command, callback: toEvidence(), onAir } : { kind: 'ignored', command, onAir }
  }
  const callback = toEvidence()
  const { id } = computeCallbackIds({ sdkAppId, command, roomId, body: content, callback })
  const onAir = { type: 'SeatsChanged', data: { roomId, seats: change }, ...details, id, callback } as const
  // A callback is forwarded only if it is stored together with its HTTP request. The `SeatsChanged` event already includes the request,
  // so omit it from the second stored copy. Otherwise, the callback would be forwarded twice.
  return isKept
    ? { kind: 'kept', command, callback: toEvidence({ ...raw, request: undefined }), onAir }
    : { kind: 'ignored', command, onAir }
}

const unknownActor: Actor = { kind: 'system', id: 'unknown' }

/**
 * Reads the room ID, which is at the top level or in RoomInfo, depending on the command and the API version. A number is converted to
 * a string. Returns undefined and records a problem if there is no valid ID.
 */
const readRoomId = (body: FieldReader, info: FieldReader): string | undefined => {
  const topLevelId = body.account('RoomId')
  const nestedId = info.account('RoomId')
  const roomId = topLevelId ?? nestedId
  if (roomId === undefined) {
    return body.addProblem('RoomId is required')
  }
  if (nestedId !== undefined && nestedId !== roomId) {
    return body.addProblem('RoomId and RoomInfo.RoomId differ')
  }
  if (Buffer.byteLength(roomId) > vendorLimits.roomIdBytes) {
    return body.addProblem(`RoomId must be at most ${vendorLimits.roomIdBytes} bytes`)
  }
  return /\p{Cc}/u.test(roomId) ? body.addProblem('RoomId must not hold control characters') : roomId
}

/**
 * Determines who caused the event. The account `@TIM#SYSTEM` indicates the vendor itself, and `OptPlatform` identifies REST calls. Some
 * callbacks omit `OptPlatform` or send `Unknown` (see https://www.tencentcloud.com/document/product/647/64412). In that case, an action by
 * our admin account is attributed to this service, because nothing else should use that account.
 */
const readActor = (operator: string | undefined, optPlatform: string | undefined, adminAccount: string): Actor => {
  if (operator === undefined) {
    return unknownActor
  }
  if (operator === vendorSystemAccount) {
    return { kind: 'system', id: operator }
  }
  const platform = optPlatform?.toUpperCase() || 'UNKNOWN'
  const isOurs = platform === 'UNKNOWN' && operator === adminAccount
  return { kind: platform === restApiPlatformName || isOurs ? 'apiClient' : 'account', id: operator }
}

/** The `receivedFrom` value of imported callbacks. Their original receipt time is known only if `receivedAt` is set. */
export const importedCallbackSource = 'import'

/** A callback whose sender has been verified. A stored callback (`CallbackEvidence`) also matches this type, so it can be parsed again. */
export interface RawCallback extends Omit<VerifiedSender, 'refused'> {
  /** The sender's IP address, or `importedCallbackSource`. */
  readonly receivedFrom: string
  readonly importedBy?: string | undefined
  /** The original receipt time (RFC 3339) of an imported or replayed callback. It is stored with the callback. */
  readonly receivedAt?: string | undefined
  /** The vendor's time minus ours when the callback arrived, in milliseconds. */
  readonly clockOffsetMs?: number | undefined
  /** True if an imported `receivedAt` had no offset. */
  readonly mayBeLocalTime?: boolean | undefined
  /** The body exactly as received. */
  readonly body: string | Uint8Array
  /** The original request, which is stored only if the callback will be forwarded. */
  readonly request?: CallbackRequest | undefined
}

/**
 * Builds the stored form of a callback, which contains the sender's details and the exact body.
 * @param text The decoded body, including any byte order mark that was received.
 * @param command The callback type to store if the query string has none. The query string's value is preferred, so that parsing the stored
 * callback gives the same result.
 * @param content The parsed body, or undefined if it cannot be parsed unambiguously.
 */
export const toStoredCallback = (raw: RawCallback, text: string, command: string, content: VendorJson | undefined): CallbackEvidence => ({
  command: raw.command || command,
  ...(raw.clientIp !== undefined && { clientIp: raw.clientIp }),
  ...(raw.optPlatform !== undefined && { optPlatform: raw.optPlatform }),
  receivedFrom: raw.receivedFrom,
  ...(raw.importedBy !== undefined && { importedBy: raw.importedBy }),
  bodySha256: hash('sha256', raw.body, 'hex'),
  ...(content !== undefined && { contentSha256: hashContent(content) }),
  body: text,
  ...(raw.request !== undefined && { request: raw.request }),
  ...(raw.receivedAt !== undefined && { receivedAt: raw.receivedAt }),
})

/**
 * Returns the SHA-256 (hex) of a parsed body. Key order, whitespace, and escapes are ignored, so a reserialized callback has the same
 * hash. The algorithm must never change, or redelivered callbacks would not be detected as duplicates.
 */
const hashContent = (content: VendorJson): string => hash('sha256', stringify(content), 'hex')

/** The UUID namespace of event IDs derived from callbacks. It must never change, because a redelivered callback must get the same ID. */
const callbackNamespace = Buffer.from('7d4b6c0e2f0a4e579c615a1d0f3b8e92', 'hex')

/** Computes a UUIDv5 (RFC 9562). This runs for every callback, so it avoids the `uuid` package, which is ten times slower. */
const computeUuidV5 = (name: string): string => {
  const hex = hash('sha1', Buffer.concat([callbackNamespace, Buffer.from(name)]), 'hex')
  const variant = '89ab'[Number.parseInt(hex[16]!, 16) & 3]!
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-5${hex.slice(13, 16)}-${variant}${hex.slice(17, 20)}-${hex.slice(20, 32)}`
}

export interface CallbackIdentity {
  readonly sdkAppId: number
  readonly command: string
  readonly roomId: string
  readonly body: VendorObject
  readonly callback: CallbackEvidence
}

/**
 * Computes a callback's event ID, which is the same for every delivery. The result also has a `formerId` function, which computes the
 * legacy ID from the raw bytes instead of the parsed content. It is needed to recognize the redelivery of a callback that was stored under
 * a legacy ID.
 */
export const computeCallbackIds = ({ sdkAppId, command, roomId, body, callback }: CallbackIdentity) => {
  const computeId = (...parts: readonly (string | number | null | undefined)[]): string =>
    computeUuidV5(JSON.stringify([sdkAppId, command, roomId, ...parts]))
  return {
    id: computeId(readEventTimeForId(body), callback.contentSha256),
    formerId: () => computeId(readLegacyEventTime(body), callback.bodySha256),
  }
}

/**
 * Reads the `EventTime` value that goes into the event ID. It accepts whole seconds or milliseconds, as a number or a string of digits.
 * This logic must never change, or redelivered callbacks would get new IDs. Other time formats can be ignored here, because the ID also
 * includes a hash of the content.
 */
const readEventTimeForId = (body: VendorObject): number | null => {
  const toMs = (value: VendorJson | undefined): number | null => {
    const isDigits = typeof value === 'string' && /^\d+$/.test(value)
    if (typeof value !== 'number' && !isDigits) {
      return null
    }
    const time = Math.min(Number(value), maxTimeMs)
    if (!Number.isInteger(time) || time <= 0) {
      return null
    }
    return time < 1e11 ? time * 1000 : time
  }
  return toMs(body['EventTime']) ?? toMs(getRoomInfo(body)['EventTime'])
}
const maxTimeMs = Date.parse('9999-12-31T23:59:59.999Z')

const getRoomInfo = ({ RoomInfo: info }: VendorObject): VendorObject => (isObject(info) ? (info as VendorObject) : {})

/** Reads the `EventTime` value that goes into the legacy event ID. It must be a JSON number that is a positive integer, in any unit. */
const readLegacyEventTime = (body: VendorObject): number | null => {
  const time = body['EventTime'] ?? getRoomInfo(body)['EventTime']
  return typeof time === 'number' && Number.isSafeInteger(time) && time > 0 ? time : null
}
