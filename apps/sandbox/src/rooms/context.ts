import type { SandboxActor } from '../actor.js'
import type { CallbackSender, CallbackTarget } from '../callback-sender.js'
import type { FaultInjector } from '../faults.js'
import { invalidParameterError, VendorApiError } from '../vendor-api-error.js'
import type { SandboxSettings } from '../settings.js'
import { readRoomId } from './info-rules.js'
import type { ReadReplica } from './read-replica.js'
import type { SandboxRoom } from './room.js'
import type { RoomStore } from './room-store.js'

/**
 * Selects whether a seat callback lists all seats or only the changed ones. The sandbox supports both, because the vendor does not document
 * its behavior.
 */
export interface SeatReportSettings {
  seatList: 'all' | 'changed'
}

/** The state of the simulated vendor application, shared by all commands and routes. */
export interface SandboxContext {
  readonly settings: SandboxSettings
  readonly rooms: RoomStore
  readonly replica: ReadReplica
  readonly target: CallbackTarget
  readonly faults: FaultInjector
  readonly sender: CallbackSender
  readonly seatReports: SeatReportSettings
  now(): number
  /**
   * Schedules a write of the state file and a scan for expired rooms. Both run later, so it is safe to call this before changing a room.
   */
  markChanged(): void
}

type Body = Readonly<Record<string, unknown>>

/**
 * Validates the request body of a vendor command and executes the command.
 * @returns the envelope's `Response` object, if the command has one
 * @throws VendorApiError
 */
export type CommandHandler = (context: SandboxContext, actor: SandboxActor, body: Body) => object | void

/** Wraps a handler that needs the room named by the body's `RoomId`. The wrapper fails with 100004 if that room does not exist. */
export const withRoom =
  (handler: (context: SandboxContext, actor: SandboxActor, room: SandboxRoom, body: Body) => object | void): CommandHandler =>
  (context, actor, body) => {
    const room = context.rooms.get(readRoomId(body['RoomId']))
    if (!room) {
      throw new VendorApiError(100004, 'room does not exist or has been dissolved')
    }
    return handler(context, actor, room, body)
  }

/**
 * Sends the callback for a room event. Call it after changing the room.
 * @param at The event's `EventTime`. If omitted, a new time is assigned.
 */
export function sendCallback(
  context: SandboxContext,
  actor: SandboxActor,
  room: SandboxRoom,
  command: string,
  fields: object,
  at = context.rooms.nextEventTime(room.roomId),
) {
  context.replica.noteChange(room)
  context.sender.send({ CallbackCommand: command, Operator_Account: actor.account, ...fields, EventTime: at }, room.roomId, actor)
}

/** Throws vendor error 100006 unless the acting account is the room's owner or an App admin. Every REST caller is an App admin. */
export function assertOwnerOrAppAdmin(context: SandboxContext, actor: SandboxActor, room: SandboxRoom): void {
  if (actor.account === room.owner || context.settings.adminAccounts.includes(actor.account)) {
    return
  }
  throw new VendorApiError(100006, 'operator is neither the owner of the room nor an App admin')
}

/**
 * Validates an account ID. Throws vendor error 60015 if it is not a non-empty string, or 70107 if `importedAccounts` is set and does not
 * allow the account.
 */
export function readAccount({ settings }: SandboxContext, value: unknown, name: string): string {
  if (value === undefined || value === null) {
    throw invalidParameterError(`${name} is missing`)
  }
  if (typeof value !== 'string') {
    throw new VendorApiError(60015, `${name} must be a string`)
  }
  if (value === '') {
    throw invalidParameterError(`${name} is empty`)
  }
  const importedAccounts = settings.importedAccounts
  if (importedAccounts && !importedAccounts.includes(value) && !settings.adminAccounts.includes(value)) {
    throw new VendorApiError(70107, `${name} has not been imported`)
  }
  return value
}

/** Returns a context in which commands succeed or fail as usual, but change no rooms and send no callbacks. */
export const withoutSideEffects = (context: SandboxContext): SandboxContext => ({
  ...context,
  rooms: {
    ...context.rooms,
    get: (roomId) => structuredClone(context.rooms.get(roomId)),
    add: () => {},
    markDestroyed: () => {},
    // Override `nextEventTime`, because the real method updates the room's `lastEventAt`.
    nextEventTime: () => context.now(),
  },
  replica: { ...context.replica, noteChange: () => {} },
  sender: { ...context.sender, send: () => {} },
})
