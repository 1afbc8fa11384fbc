import type { Fact } from '#room'
import { readRoomInfo, readStatistics } from '../room-info.js'
import { toStringOrDigits, type FieldReader } from '../translate/field-reader.js'
import { callbackCommands, toCanonicalCommand, otherCallbackCommands } from '../wire/commands.js'
import type { VendorObject } from '../wire/json.js'

type RoomCommand = (typeof callbackCommands)[keyof typeof callbackCommands]

export interface UnrecognizedCallback {
  readonly kind: 'unrecognised'
  /** Harmless as part of a stream's name; `unnamed` where the callback's own is not. */
  readonly command: string
  /** Names fields, never values. */
  readonly why: string
}

/** `other` = a command that states no fact about a room: of the vendor's list, or one that shall be kept. */
type Dispatched = { readonly kind: 'room'; readonly command: RoomCommand } | { readonly kind: 'other'; readonly command: string }

/**
 * Finds out what a callback is about. The body's word counts; the address may differ from it only where the vendor's
 * pages do (trtc 64424, 68223).
 * @param addressed the command in the query; may be missing, as may the one in the body.
 * @param said the command in the body.
 * @param keep commands that shall be kept, whether they are known here or not: the vendor goes on adding some.
 */
export const classifyCallback = (
  addressed: string | undefined,
  said: string | undefined,
  body: VendorObject,
  keep: readonly string[],
): Dispatched | UnrecognizedCallback => {
  const command = canonical(said || addressed || '', said, body)
  if (command === '') {
    return toUnrecognizedCallback(command, 'CallbackCommand is required')
  }
  if (addressed && canonical(addressed, said, body) !== command) {
    return toUnrecognizedCallback(command, 'the address names another CallbackCommand than the body')
  }
  if (isRoomCommand(command)) {
    return { kind: 'room', command }
  }
  if (others.has(command) || (includesCommand(keep, command) && isStreamName(command))) {
    return { kind: 'other', command }
  }
  return toUnrecognizedCallback(command, 'unknown CallbackCommand')
}

/** True if the list has the command, under either of the vendor's two names for it. */
export const includesCommand = (names: readonly string[], command: string): boolean =>
  names.some((name) => toCanonicalCommand(name) === command)

/** One name for what the vendor calls by two. */
const canonical = (command: string, said: string | undefined, body: VendorObject): string => {
  const { metadataSet, metadataDeleted } = callbackCommands
  if (command !== metadataSet && command !== metadataDeleted) {
    return toCanonicalCommand(command)
  }
  // The page of the delete names the command of the set in its address; the body distinguishes the two.
  if (isSent(body['Keys']) !== isSent(body['Metadata'])) {
    return isSent(body['Keys']) ? metadataDeleted : metadataSet
  }
  return said === metadataDeleted ? metadataDeleted : metadataSet
}

const isSent = (value: unknown): boolean => value !== undefined && value !== null

const isRoomCommand = (command: string): command is RoomCommand => Object.hasOwn(factReaders, command)

const others: ReadonlySet<string> = new Set(otherCallbackCommands)

/** A quarantined callback goes to a stream named after its command, so the name must be harmless. */
const isStreamName = (command: string): boolean => /^[\w.-]{1,100}$/.test(command)

export const toUnrecognizedCallback = (command: string | undefined, why: string): UnrecognizedCallback => ({
  kind: 'unrecognised',
  command: command !== undefined && isStreamName(command) ? command : 'unnamed',
  why,
})

/** Undefined after a problem; a fact that was read beside a problem is not to be used. */
type ReadFact = (body: FieldReader, info: FieldReader, roomId: string) => Fact | undefined

/** How the body of each command becomes a fact (trtc 64422, 67938, 72553, 64423, 68222, 68223, 72554). */
export const factReaders: Readonly<Record<RoomCommand, ReadFact>> = {
  [callbackCommands.created]: (body, info, roomId) => {
    if (!info.present) {
      return body.addProblem('RoomInfo is required')
    }
    const owner = info.account('Owner_Account')
    return { type: 'RoomCreated', data: { roomId, ...(owner !== undefined && { owner }), info: readRoomInfo(info) } }
  },
  [callbackCommands.updated]: (body, info, roomId) =>
    info.present ? { type: 'RoomUpdated', data: { roomId, info: readRoomInfo(info) } } : body.addProblem('RoomInfo is required'),
  [callbackCommands.ownerChanged]: (body, _info, roomId) => {
    const to = body.account('CurrentOwner_Account')
    const from = body.account('OriginalOwner_Account')
    if (to === undefined) {
      return body.addProblem('CurrentOwner_Account is required')
    }
    return { type: 'OwnerChanged', data: { roomId, ...(from !== undefined && { from }), to } }
  },
  // Editions of 2024 have no RoomInfo, those before 2025-11 no Statistic. That the room is gone is sure also where nothing says why.
  [callbackCommands.destroyed]: (body, info, roomId) => {
    const cause = body.text('EventType') || null
    const statistics = readStatistics(body.object('Statistic'))
    const lastInfo = readLastInfo(info)
    return { type: 'RoomDestroyed', data: { roomId, cause, ...(statistics && { statistics }), ...(lastInfo && { lastInfo }) } }
  },
  // A key that comes twice holds what came last. `fromEntries` makes even `__proto__` a key of its own.
  [callbackCommands.metadataSet]: (body, _info, roomId) => {
    const list = body.objects('Metadata')
    if (!list) {
      return body.addProblem('Metadata is required')
    }
    const entries = list.flatMap((entry) => readEntry(entry) ?? [])
    if (entries.length === 0 && list.length > 0) {
      return body.addProblem('no entry of Metadata can be read')
    }
    return { type: 'RoomMetadataSet', data: { roomId, entries: Object.fromEntries(entries) } }
  },
  [callbackCommands.metadataDeleted]: (body, _info, roomId) => {
    const keys = body.requiredStrings('Keys')
    return keys && { type: 'RoomMetadataDeleted', data: { roomId, keys } }
  },
  // The callback's page writes `opType`, the command's `OpType`; either will do, and so will any case of what it says.
  [callbackCommands.adminsChanged]: (body, _info, roomId) => {
    const admins = body.requiredAccounts('Admin_Account')
    const change = (body.text('opType') ?? body.text('OpType'))?.toLowerCase()
    if (change !== 'add' && change !== 'delete') {
      return body.addProblem('opType must be add or delete')
    }
    return admins && { type: 'RoomAdminsChanged', data: { roomId, change, admins } }
  },
}

const readLastInfo = (info: FieldReader) => {
  if (!info.present) {
    return undefined
  }
  const owner = info.account('Owner_Account')
  const viewCount = info.integer('ViewCount')
  return { ...readRoomInfo(info), ...(owner !== undefined && { owner }), ...(viewCount !== undefined && { viewCount }) }
}

/** Documented as a text. A flag or a number with a fraction can mean one thing only, and is kept as it is written. */
const toMetadataValue = (value: unknown): string | undefined =>
  typeof value === 'boolean' || typeof value === 'number' ? String(value) : toStringOrDigits(value)

/** Each entry stands for itself: one that cannot be read does not make the others untrue. */
const readEntry = (entry: FieldReader): readonly [readonly [string, string]] | undefined => {
  if (!entry.present) {
    return undefined
  }
  const key = entry.textOrDigits('Key')
  const value = entry.value('Value', toMetadataValue)
  if (key === undefined) {
    return entry.ignore('Key')
  }
  return value === undefined ? entry.ignore('Value') : [[key, value]]
}
