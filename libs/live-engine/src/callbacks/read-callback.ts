import { hash } from 'node:crypto'
import { stringify } from 'safe-stable-stringify'
import type { Actor, CallbackEvidence, CallbackRequest, IncomingFact } from '#room'
import { FieldReader, isObject } from '../translate/field-reader.js'
import { readOccurrenceTime } from '../translate/time.js'
import { callbackCommands, restPlatform, systemOperator } from '../wire/commands.js'
import { decodeUtf8, parseVendorJson, type InvalidJson, type VendorJson, type VendorObject } from '../wire/json.js'
import { vendorLimits } from '../wire/limits.js'
import { classifyCallback, includesCommand, factReaders, toUnrecognizedCallback, type UnrecognizedCallback } from './commands.js'
import type { VerifiedSender } from '../wire/callback-sign.js'

export interface CallbackFact extends IncomingFact {
  /** Fields that were left out since their value was of the wrong type, by the vendor's names. */
  readonly ignored: readonly string[]
  readonly callback: CallbackEvidence
}

export type ParsedCallback =
  | { readonly kind: 'fact'; readonly fact: CallbackFact }
  /** The vendor's, but no fact about a room. */
  | { readonly kind: 'ignored'; readonly command: string }
  /** The same, of a command that shall be kept. */
  | { readonly kind: 'kept'; readonly command: string; readonly callback: CallbackEvidence }
  /** Unknown, or not what its command promises. */
  | (UnrecognizedCallback & { readonly callback: CallbackEvidence })
  | { readonly kind: 'refused'; readonly why: InvalidJson['problem'] | typeof withoutTime }

/** Of an imported callback: the time of the import says nothing of when it happened. */
const withoutTime = 'without a time that can be believed (EventTime, of a create also CreateTime), and receivedAt is not given'

export interface CallbackReaderOptions {
  readonly sdkAppId: number
  /** The account that our own calls are made with. */
  readonly adminAccount: string
  /** Vendor commands that are no room facts and shall be kept all the same. */
  readonly keep?: readonly string[]
  /** Checks whether a claimed time can be true (RFC 3339, both). */
  readonly isPlausible: (claimed: string, receivedAt: string) => boolean
}

/**
 * Reads callbacks of the vendor as facts. Takes every form that the vendor's pages and captures show, leaves out side values that
 * cannot be read, and says of anything else why it is not recognised; fields it does not know are no reason.
 * @returns takes a callback and the time (RFC 3339)
 */
export const createCallbackReader = ({ sdkAppId, adminAccount, keep = [], isPlausible }: CallbackReaderOptions) => {
  return (sent: RawCallback, now: string): ParsedCallback => {
    const text = typeof sent.body === 'string' ? sent.body : decodeUtf8(sent.body)
    if (text === undefined) {
      return { kind: 'refused', why: 'not valid UTF-8' }
    }
    const parsed = parseVendorJson(text)
    if (!parsed.ok && !parsed.isJson) {
      return { kind: 'refused', why: parsed.problem }
    }
    const withEvidence = <Aside extends { readonly command: string }>(aside: Aside) => ({
      ...aside,
      callback: toCallbackEvidence(sent, text, aside.command, parsed.value),
    })
    if (!parsed.ok) {
      return withEvidence(toUnrecognizedCallback(sent.command, parsed.problem))
    }

    const body = new FieldReader(parsed.value)
    const dispatched = classifyCallback(sent.command, body.text('CallbackCommand'), parsed.value, keep)
    if (dispatched.kind === 'unrecognised') {
      return withEvidence(dispatched)
    }
    const { command } = dispatched
    if (dispatched.kind === 'other') {
      return includesCommand(keep, command) ? withEvidence({ kind: 'kept' as const, command }) : { kind: 'ignored', command }
    }

    const info = body.object('RoomInfo')
    const roomId = readRoomId(body, info)
    const live = sent.receivedFrom === importSource ? undefined : now
    const receivedAt = sent.receivedAt === undefined ? live : new Date(sent.receivedAt).toISOString()
    const isCreate = command === callbackCommands.created
    const moment = readOccurrenceTime(body, info, { isCreate, now, receivedAt, isPlausible })
    const actor = readActor(body.account('Operator_Account'), sent.optPlatform, adminAccount)
    const fact = factReaders[dispatched.command](body, info, roomId ?? '')
    if (roomId === undefined || fact === undefined || body.problems.size > 0) {
      return withEvidence(toUnrecognizedCallback(command, [...body.problems].join('; ')))
    }
    if (!moment) {
      return { kind: 'refused', why: withoutTime }
    }
    const callback = toCallbackEvidence(sent, text, command, parsed.value)
    const ids = computeCallbackIds({ sdkAppId, command, roomId, body: parsed.value, callback })
    const ours = actor.kind === 'apiClient' && actor.id === adminAccount
    return { kind: 'fact', fact: { ...ids, fact, ...moment, ignored: [...body.ignored], source: 'callback', actor, ours, callback } }
  }
}
export type CallbackReader = ReturnType<typeof createCallbackReader>

/**
 * The room id, at top level or in RoomInfo, depending on the command and the edition. A bare number is its digits.
 * Undefined after a problem: without it the fact belongs to no room.
 */
const readRoomId = (body: FieldReader, info: FieldReader): string | undefined => {
  const outer = body.account('RoomId')
  const inner = info.account('RoomId')
  const roomId = outer ?? inner
  if (roomId === undefined) {
    return body.addProblem('RoomId is required')
  }
  if (inner !== undefined && inner !== roomId) {
    return body.addProblem('RoomId and RoomInfo.RoomId differ')
  }
  if (Buffer.byteLength(roomId) > vendorLimits.roomIdBytes) {
    return body.addProblem(`RoomId must be at most ${vendorLimits.roomIdBytes} bytes`)
  }
  return /\p{Cc}/u.test(roomId) ? body.addProblem('RoomId must not hold control characters') : roomId
}

/**
 * The actor. The platform names itself `@TIM#SYSTEM`; a call over REST says so in `OptPlatform`. Some callbacks lack that, or say
 * `Unknown` (tc 647/64412): there our own admin account is taken to be us, since nothing else should use it.
 */
const readActor = (operator: string | undefined, optPlatform: string | undefined, adminAccount: string): Actor => {
  if (operator === undefined) {
    return { kind: 'system', id: 'unknown' }
  }
  if (operator === systemOperator) {
    return { kind: 'system', id: operator }
  }
  const platform = optPlatform?.toUpperCase() || 'UNKNOWN'
  const isOurs = platform === 'UNKNOWN' && operator === adminAccount
  return { kind: platform === restPlatform || isOurs ? 'apiClient' : 'account', id: operator }
}

/** `receivedFrom` of a callback that was backfilled: without a `receivedAt`, nobody knows when it was received. */
export const importSource = 'import'

/** A callback whose sender has been checked. What is kept of one (`CallbackEvidence`) is one as well: it can be read again. */
export interface RawCallback extends Omit<VerifiedSender, 'refused'> {
  /** The address that sent it, or `imported`. */
  readonly receivedFrom: string
  /** RFC 3339, of one that was received before now: it is kept with it. */
  readonly receivedAt?: string | undefined
  /** As it was received: bytes, or their text. */
  readonly body: string | Uint8Array
  /** The request as received, kept if it is to be passed on. */
  readonly request?: CallbackRequest | undefined
}

/**
 * The stored part of a callback: its sender, and its body byte for byte.
 * @param text the body's, with its byte order mark: that is part of what was received.
 * @param command what it is about. The command of its address goes first: read again, it must be read as it was the first time.
 * @param content the body as parsed; undefined where it cannot be read in one way only.
 */
export const toCallbackEvidence = (
  sent: RawCallback,
  text: string,
  command: string,
  content: VendorJson | undefined,
): CallbackEvidence => ({
  command: sent.command || command,
  ...(sent.clientIp !== undefined && { clientIp: sent.clientIp }),
  ...(sent.optPlatform !== undefined && { optPlatform: sent.optPlatform }),
  receivedFrom: sent.receivedFrom,
  bodySha256: hash('sha256', sent.body, 'hex'),
  ...(content !== undefined && { contentSha256: hashContent(content) }),
  body: text,
  ...(sent.request !== undefined && { request: sent.request }),
  ...(sent.receivedAt !== undefined && { receivedAt: sent.receivedAt }),
})

/**
 * SHA-256 (hex) of what a body says, whatever the order of its keys, its white space and its escapes: written by another
 * serialiser it is the same callback. Never to change, or callbacks that come again would count as new ones.
 */
const hashContent = (content: VendorJson): string => hash('sha256', stringify(content), 'hex')

/** Of event ids that come from callbacks. Never to change: a callback that comes again must get the id it had. */
const callbackNamespace = Buffer.from('7d4b6c0e2f0a4e579c615a1d0f3b8e92', 'hex')

/** UUIDv5 (RFC 9562), as the package `uuid` makes it in ten times the time: each callback needs one. */
const uuidOf = (name: string): string => {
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
 * The id of a callback's fact, the same for every delivery of it, and the one that it had before bodies were compared by
 * their content: a callback that was recorded then may come again now.
 */
export const computeCallbackIds = ({ sdkAppId, command, roomId, body, callback }: CallbackIdentity) => {
  const idOf = (...what: readonly (string | number | null | undefined)[]): string =>
    uuidOf(JSON.stringify([sdkAppId, command, roomId, ...what]))
  return {
    id: idOf(eventTimeOf(body), callback.contentSha256),
    formerId: () => idOf(formerEventTime(body), callback.bodySha256),
  }
}

/**
 * EventTime as it goes into an id: whole seconds or milliseconds, bare or as digits. Never to change, or a callback of which more is
 * understood since would count as a new one. Its content is in the id anyway.
 */
const eventTimeOf = (body: VendorObject): number | null => {
  const toMs = (sent: VendorJson | undefined): number | null => {
    const time = Math.min(typeof sent === 'string' && /^\d+$/.test(sent) ? Number(sent) : typeof sent === 'number' ? sent : NaN, latest)
    return Number.isInteger(time) && time > 0 ? time * (time < 1e11 ? 1000 : 1) : null
  }
  return toMs(body['EventTime']) ?? toMs(infoOf(body)['EventTime'])
}
const latest = Date.parse('9999-12-31T23:59:59.999Z')

const infoOf = ({ RoomInfo: info }: VendorObject): VendorObject => (isObject(info) ? (info as VendorObject) : {})

/** EventTime as the versions before took it: a positive integer written as a number, in whatever unit. */
const formerEventTime = (body: VendorObject): number | null => {
  const sent = body['EventTime'] ?? infoOf(body)['EventTime']
  return typeof sent === 'number' && Number.isSafeInteger(sent) && sent > 0 ? sent : null
}
