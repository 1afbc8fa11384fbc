import { done, illegal, refuse, type Outcome, type Refusal } from '../outcome.js'
import { readRoomId } from './info-rules.js'
import type { Room } from './room.js'
import type { RoomStore } from './room-store.js'

/** The account that does something, and its client. `platform` is the callback's OptPlatform. */
export interface Actor {
  readonly account: string
  readonly platform: string
  readonly clientIp: string
  /** Settles when the caller has its answer: no callback leaves before it. */
  readonly answered: Promise<void>
}

/** The JSON of a callback; every one names its command. Fields are those of live-engine §2. */
export interface CallbackBody {
  readonly CallbackCommand: string
  readonly EventTime: number
  readonly [field: string]: unknown
}

export interface World {
  readonly rooms: RoomStore
  readonly adminAccounts: readonly string[]
  readonly importedAccounts?: readonly string[]
  /** One create of a room id per this many ms (vendor: 1000). */
  readonly createIntervalMs: number
  now(): number
  /** Hands a callback to the sender; returns at once. */
  send(body: CallbackBody, roomId: string, actor: Actor): void
}

type Body = Readonly<Record<string, unknown>>

/** A vendor command: reads its own body, changes the world or refuses. */
export type Action = (world: World, actor: Actor, body: Body) => Outcome

/** An action on the room that the body names. */
export const inRoom =
  (act: (world: World, actor: Actor, room: Room, body: Body) => Outcome): Action =>
  (world, actor, body) => {
    const read = readRoomId(body['RoomId'])
    if (!('roomId' in read)) return read
    const room = world.rooms.get(read.roomId)
    return room ? act(world, actor, room, body) : refuse(100004, 'room does not exist or has been dissolved')
  }

/** Sends the callback of something that happens to a room now. @param at its EventTime, where that is known already */
export function sendCallback(world: World, actor: Actor, room: Room, command: string, fields: object, at = world.rooms.stamp(room.roomId)) {
  world.send({ CallbackCommand: command, Operator_Account: actor.account, ...fields, EventTime: at }, room.roomId, actor)
  return done()
}

/** 100006 is for operators that are neither the owner nor a root admin, and every REST caller is a root admin. */
export function checkOperator(world: World, actor: Actor, room: Room): Refusal | undefined {
  if (actor.account === room.owner || world.adminAccounts.includes(actor.account)) return undefined
  return refuse(100006, 'operator is neither the owner of the room nor an App admin')
}

/** An account that may own a room: a string (60015), not empty, and imported (70107) where imports are kept. */
export function readAccount(world: World, value: unknown, name: string): { account: string } | Refusal {
  if (value === undefined || value === null) return illegal(`${name} is missing`)
  if (typeof value !== 'string') return refuse(60015, `${name} must be a string`)
  if (value === '') return illegal(`${name} is empty`)
  const imported = world.importedAccounts
  if (imported && !imported.includes(value) && !world.adminAccounts.includes(value)) return refuse(70107, `${name} has not been imported`)
  return { account: value }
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
  send: () => {},
})
