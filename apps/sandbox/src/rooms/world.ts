import type { CallbackSender, CallbackTarget } from '../callback-sender.js'
import type { Faults } from '../control/faults.js'
import { illegal, Refusal } from '../refusal.js'
import type { SandboxSettings } from '../settings.js'
import { readRoomId } from './info-rules.js'
import type { Actor, Room } from './room.js'
import type { RoomStore } from './room-store.js'

/** The state of one application at the vendor, which commands and routes work on. */
export interface World {
  readonly settings: SandboxSettings
  readonly rooms: RoomStore
  readonly target: CallbackTarget
  readonly faults: Faults
  readonly sender: CallbackSender
  now(): number
  /** Schedules the write of the state and the check for rooms that are due. Both run later, so it may precede the change. */
  changed(): void
}

type Body = Readonly<Record<string, unknown>>

/** A vendor command: reads its own body and changes the world. @returns the `Response` of the answer, if it has one @throws Refusal */
export type Action = (world: World, actor: Actor, body: Body) => object | void

/** An action on the room that the body names. */
export const inRoom =
  (act: (world: World, actor: Actor, room: Room, body: Body) => object | void): Action =>
  (world, actor, body) => {
    const room = world.rooms.get(readRoomId(body['RoomId']))
    if (!room) throw new Refusal(100004, 'room does not exist or has been dissolved')
    return act(world, actor, room, body)
  }

/** Sends the callback of something that happens to a room now. @param at its EventTime, where that is known already */
export function sendCallback(world: World, actor: Actor, room: Room, command: string, fields: object, at = world.rooms.stamp(room.roomId)) {
  world.sender.send({ CallbackCommand: command, Operator_Account: actor.account, ...fields, EventTime: at }, room.roomId, actor)
}

/** 100006 is for operators that are neither the owner nor a root admin, and every REST caller is a root admin. */
export function assertOperator(world: World, actor: Actor, room: Room): void {
  if (actor.account === room.owner || world.settings.adminAccounts.includes(actor.account)) return
  throw new Refusal(100006, 'operator is neither the owner of the room nor an App admin')
}

/** An account that may own a room: a string (60015), not empty, and imported (70107) where imports are kept. */
export function readAccount({ settings }: World, value: unknown, name: string): string {
  if (value === undefined || value === null) throw illegal(`${name} is missing`)
  if (typeof value !== 'string') throw new Refusal(60015, `${name} must be a string`)
  if (value === '') throw illegal(`${name} is empty`)
  const imported = settings.importedAccounts
  if (imported && !imported.includes(value) && !settings.adminAccounts.includes(value))
    throw new Refusal(70107, `${name} has not been imported`)
  return value
}

/** The same world, in which nothing lasts: a command answers as ever (its refusals too), and no room changes and no callback leaves. */
export const withoutEffect = (world: World): World => ({
  ...world,
  rooms: {
    ...world.rooms,
    get: (roomId) => structuredClone(world.rooms.get(roomId)),
    add: () => {},
    markDestroyed: () => {},
    // The real one dates the room's last event.
    stamp: () => world.now(),
  },
  sender: { ...world.sender, send: () => {} },
})
