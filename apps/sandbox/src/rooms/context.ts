import type { CallbackSender, CallbackTarget } from '../callback-sender.js'
import type { FaultInjector } from '../control/faults.js'
import { invalidParameterError, VendorApiError } from '../vendor-api-error.js'
import type { SandboxSettings } from '../settings.js'
import { readRoomId } from './info-rules.js'
import type { SandboxActor, SandboxRoom } from './room.js'
import type { RoomStore } from './room-store.js'

/** The state of one application at the vendor, which commands and routes work on. */
export interface SandboxContext {
  readonly settings: SandboxSettings
  readonly rooms: RoomStore
  readonly target: CallbackTarget
  readonly faults: FaultInjector
  readonly sender: CallbackSender
  now(): number
  /** Schedules the write of the state and the check for rooms that are due. Both run later, so it may precede the change. */
  markChanged(): void
}

type Body = Readonly<Record<string, unknown>>

/** A vendor command: reads its own body and changes the world. @returns the `Response` of the answer, if it has one @throws Refusal */
export type CommandHandler = (world: SandboxContext, actor: SandboxActor, body: Body) => object | void

/** An action on the room that the body names. */
export const withRoom =
  (act: (world: SandboxContext, actor: SandboxActor, room: SandboxRoom, body: Body) => object | void): CommandHandler =>
  (world, actor, body) => {
    const room = world.rooms.get(readRoomId(body['RoomId']))
    if (!room) {
      throw new VendorApiError(100004, 'room does not exist or has been dissolved')
    }
    return act(world, actor, room, body)
  }

/** Sends the callback of something that happens to a room now. @param at its EventTime, where that is known already */
export function sendCallback(
  world: SandboxContext,
  actor: SandboxActor,
  room: SandboxRoom,
  command: string,
  fields: object,
  at = world.rooms.nextEventTime(room.roomId),
) {
  world.sender.send({ CallbackCommand: command, Operator_Account: actor.account, ...fields, EventTime: at }, room.roomId, actor)
}

/** 100006 is for operators that are neither the owner nor a root admin, and every REST caller is a root admin. */
export function assertOperator(world: SandboxContext, actor: SandboxActor, room: SandboxRoom): void {
  if (actor.account === room.owner || world.settings.adminAccounts.includes(actor.account)) {
    return
  }
  throw new VendorApiError(100006, 'operator is neither the owner of the room nor an App admin')
}

/** An account that may own a room: a string (60015), not empty, and imported (70107) where imports are kept. */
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
  const imported = settings.importedAccounts
  if (imported && !imported.includes(value) && !settings.adminAccounts.includes(value)) {
    throw new VendorApiError(70107, `${name} has not been imported`)
  }
  return value
}

/** The same world, in which nothing lasts: a command answers as ever (its refusals too), and no room changes and no callback leaves. */
export const withoutSideEffects = (world: SandboxContext): SandboxContext => ({
  ...world,
  rooms: {
    ...world.rooms,
    get: (roomId) => structuredClone(world.rooms.get(roomId)),
    add: () => {},
    markDestroyed: () => {},
    // The real one dates the room's last event.
    nextEventTime: () => world.now(),
  },
  sender: { ...world.sender, send: () => {} },
})
