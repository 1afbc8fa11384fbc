import type { Fact } from '#room'
import { readRoomInfo, readStatistics } from '../room-info.js'
import { coerceToString, type FieldReader } from '../translate/field-reader.js'
import { callbackCommands, toCanonicalCommand, otherCallbackCommands } from '../wire/commands.js'
import type { VendorObject } from '../wire/json.js'
import type { QuarantineReason } from './quarantine-reason.js'

type RoomCommand = (typeof callbackCommands)[keyof typeof callbackCommands]

export interface UnrecognizedCallback extends QuarantineReason {
  readonly kind: 'unrecognised'
  /** The callback type, which is safe to use in a stream name. It is `unnamed` if the original value is missing or unsafe. */
  readonly command: string
}

/** A recognized callback type. `kind` is `room` if the type reports a room change, and `other` for any other known or kept type. */
type ClassifiedCallback = { readonly kind: 'room'; readonly command: RoomCommand } | { readonly kind: 'other'; readonly command: string }

/**
 * Determines a callback's type from its `CallbackCommand`, which can be in the body, the query string, or both. The body takes precedence.
 * The two values may differ only in the cases that the vendor documents (see https://trtc.io/document/64424,
 * https://trtc.io/document/68223).
 * @param keep Callback types to accept even if this library does not know them, because the vendor keeps adding new types.
 */
export const classifyCallback = (
  queryCommand: string | undefined,
  bodyCommand: string | undefined,
  body: VendorObject,
  keep: readonly string[],
): ClassifiedCallback | UnrecognizedCallback => {
  const command = resolveCommand(bodyCommand || queryCommand || '', bodyCommand, body)
  if (command === '') {
    return toUnrecognizedCallback(command, { whyCode: 'missing-command', why: 'CallbackCommand is required' })
  }
  if (queryCommand && resolveCommand(queryCommand, bodyCommand, body) !== command) {
    return toUnrecognizedCallback(command, { whyCode: 'command-mismatch', why: 'the address names another CallbackCommand than the body' })
  }
  if (isRoomCommand(command)) {
    return { kind: 'room', command }
  }
  if (knownOtherCommands.has(command) || (includesCommand(keep, command) && isSafeInStreamName(command))) {
    return { kind: 'other', command }
  }
  return toUnrecognizedCallback(command, { whyCode: 'unknown-command', why: 'unknown CallbackCommand' })
}

/** Returns true if the list contains the callback type, under its canonical name or an alias. */
export const includesCommand = (names: readonly string[], command: string): boolean =>
  names.some((name) => toCanonicalCommand(name) === command)

/** Returns the canonical name of a callback type. It resolves aliases, and uses the body to tell the two metadata callbacks apart. */
const resolveCommand = (command: string, bodyCommand: string | undefined, body: VendorObject): string => {
  const { metadataSet, metadataDeleted } = callbackCommands
  if (command !== metadataSet && command !== metadataDeleted) {
    return toCanonicalCommand(command)
  }
  // In the vendor's documentation, the URL of the delete-metadata callback wrongly names the set-metadata command. The body's fields show
  // which of the two callbacks this is.
  if (isPresent(body['Keys']) !== isPresent(body['Metadata'])) {
    return isPresent(body['Keys']) ? metadataDeleted : metadataSet
  }
  return bodyCommand === metadataDeleted ? metadataDeleted : metadataSet
}

const isPresent = (value: unknown): boolean => value !== undefined && value !== null

const isRoomCommand = (command: string): command is RoomCommand => Object.hasOwn(roomEventParsers, command)

const knownOtherCommands: ReadonlySet<string> = new Set(otherCallbackCommands)

/** Checks that a callback type has only safe characters, because an unrecognized callback is stored in a stream named after its type. */
const isSafeInStreamName = (command: string): boolean => /^[\w.-]{1,100}$/.test(command)

export const toUnrecognizedCallback = (command: string | undefined, reason: QuarantineReason): UnrecognizedCallback => ({
  kind: 'unrecognised',
  command: command !== undefined && isSafeInStreamName(command) ? command : 'unnamed',
  ...reason,
})

/** Converts a callback body to a room event. The body is invalid if the result is undefined or `body.problems` is not empty. */
type FactReader = (body: FieldReader, info: FieldReader, roomId: string) => Fact | undefined

/**
 * Maps each callback type to the function that converts its body to a room event (see https://trtc.io/document/64422,
 * https://trtc.io/document/67938, https://trtc.io/document/72553, https://trtc.io/document/64423, https://trtc.io/document/68222,
 * https://trtc.io/document/68223, https://trtc.io/document/72554).
 */
export const roomEventParsers: Readonly<Record<RoomCommand, FactReader>> = {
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
  // All details are optional, including the cause. The 2024 API omits `RoomInfo`, and versions before November 2025 omit `Statistic`.
  [callbackCommands.destroyed]: (body, info, roomId) => {
    const cause = body.text('EventType') || null
    const statistics = readStatistics(body.object('Statistic'))
    const lastInfo = readLastInfo(info)
    return { type: 'RoomDestroyed', data: { roomId, cause, ...(statistics && { statistics }), ...(lastInfo && { lastInfo }) } }
  },
  // If a key is repeated, the last value wins. `fromEntries` stores even `__proto__` as an own property.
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
  // The vendor spells the field `opType` in the callback and `OpType` in the REST command. Accept both, and ignore the case of the value.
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

/** Metadata values are documented as strings. Booleans and numbers are unambiguous, so they are converted to strings. */
const toMetadataValue = (value: unknown): string | undefined =>
  typeof value === 'boolean' || typeof value === 'number' ? String(value) : coerceToString(value)

/** Reads one metadata entry. An unreadable entry is ignored and does not invalidate the others. */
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
