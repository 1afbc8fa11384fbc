import { EventEmitter, once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { supportedCallbackCommands } from '../../../apps/sandbox/src/callback-sender.js'
import { adminAccount, token } from '../../support/service/test-settings.js'
import type { Callback, Life } from '../model/callback.js'
import { clock } from './clock.js'

export const giftCommand = 'Live.CallbackBeforeSendGift'
const commands = {
  RoomCreated: 'Live.CallbackAfterCreateRoom',
  RoomUpdated: 'Live.CallbackAfterUpdateRoomInfo',
  OwnerChanged: 'Live.CallbackAfterChangeOwner',
  RoomDestroyed: 'Live.CallbackAfterDestroyRoom',
  SeatsChanged: 'Mic.CallbackAfterSeatInfoChanged',
  CallbackKept: giftCommand,
}
const roomIdTaken = { ActionStatus: 'FAIL', ErrorCode: 100003 }
const roomNotFound = { ActionStatus: 'FAIL', ErrorCode: 100004 }
const throttled = { ActionStatus: 'FAIL', ErrorCode: 60007 }

export interface Room extends Life {
  owner: string
  name: string
  guest?: string | undefined
}

const toRoomInfo = ({ roomId, name, owner, startedAt }: Room) => ({
  RoomId: roomId,
  RoomName: name,
  Owner_Account: owner,
  CreateTime: Math.floor(startedAt / 1000),
})
const toSeatList = ({ guest }: Room) => [{ Index: 1, Member_Account: guest }]

/**
 * The vendor, and therefore the truth about every room. Unlike the sandbox, it runs on the simulated clock, and returns each callback
 * instead of sending it, so that the steps decide when and how often it arrives.
 */
export class Vendor extends EventEmitter<{ read: [roomId: string, response: string]; write: [roomId: string, callback?: Callback] }> {
  readonly openRooms = new Map<string, Room>()
  readonly callbacks: Callback[] = []
  /** Writes to these rooms exceed the rate limit, and have no effect. */
  readonly throttledRooms = new Set<string>()
  /** The service reads this configuration, but only the steps decide which callbacks arrive. */
  config = {
    Url: 'https://ledger.test/callbacks/live',
    CallbackCommandList: [...supportedCallbackCommands, giftCommand],
    IsTokenEnable: true,
    Token: token,
  }
  readonly #server = createServer((request, response) => void this.#handle(request, response).catch(() => response.destroy()))

  /** @param clockOffsetMs How far the vendor's clock is ahead of the instances'. */
  constructor(readonly clockOffsetMs: number) {
    super()
  }

  now(): number {
    return clock.now() + this.clockOffsetMs
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  async listen(): Promise<void> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
  }

  [Symbol.dispose](): void {
    this.#server.close().closeAllConnections()
  }

  create(roomId: string, owner: string, operator = owner): Callback {
    // CreateTime has whole seconds, so broadcasts that start closer together cannot be told apart.
    clock.skip(2_100)
    const room = { roomId, owner, name: 'show', startedAt: this.#takeUniqueTime(), endedAt: Infinity }
    this.openRooms.set(roomId, room)
    return this.#report(room, 'RoomCreated', [owner], { Operator_Account: operator, RoomInfo: toRoomInfo(room) }, room.startedAt)
  }

  handOver(room: Room, to: string, operator = room.owner): Callback | undefined {
    const from = room.owner
    room.owner = to
    const fields = { Operator_Account: operator, OriginalOwner_Account: from, CurrentOwner_Account: to }
    return from === to ? undefined : this.#report(room, 'OwnerChanged', [from, to], fields)
  }

  rename(room: Room, name: string): Callback {
    room.name = name
    return this.#report(room, 'RoomUpdated', [], { Operator_Account: 'moderator', RoomInfo: { RoomId: room.roomId, RoomName: name } })
  }

  seat(room: Room, guest: string | undefined): Callback {
    room.guest = guest
    return this.#report(room, 'SeatsChanged', guest ? [guest] : [], { SeatList: toSeatList(room) })
  }

  destroy(room: Room, operator = 'moderator'): Callback {
    this.openRooms.delete(room.roomId)
    room.endedAt = this.#takeUniqueTime()
    return this.#report(room, 'RoomDestroyed', [], { Operator_Account: operator, EventType: 'DestroyByUser' }, room.endedAt)
  }

  /** A gift has no `EventTime`, so its `GiftId` carries the time that identifies it. */
  sendGift(roomId: string): Callback {
    const time = this.#takeUniqueTime()
    const fields = { EventTime: undefined, GiftWater: { From_Account: 'viewer', GiftId: String(time) } }
    return this.#report({ roomId, startedAt: time, endedAt: time }, 'CallbackKept', [], fields, time)
  }

  /** Returns a time that no other callback and no earlier read has. */
  #takeUniqueTime(): number {
    clock.skip(20)
    const time = this.now()
    clock.skip(20)
    return time
  }

  #report(life: Life, type: Callback['type'], accounts: string[], fields: object, time = this.#takeUniqueTime()): Callback {
    const body = { CallbackCommand: commands[type], RoomId: life.roomId, EventTime: time, ...fields }
    const callback: Callback = { life, type, time, accounts, body, status: 'absent', mayExpire: false, mayReturn: false, sentAt: [] }
    this.callbacks.push(callback)
    return callback
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const api = new URL(request.url!, this.url).pathname.split('/').at(-1)!
    const body = (await json(request)) as { RoomInfo?: object }
    const result = this.#callApi(api, { ...body, ...body.RoomInfo })
    response.setHeader('Date', new Date(this.now()).toUTCString())
    response.end(JSON.stringify({ ActionStatus: 'OK', ErrorCode: 0, ErrorInfo: '', ...result }))
  }

  #callApi(api: string, { RoomId: roomId, Owner_Account, NewOwner_Account }: Record<string, string>): object {
    const room = this.openRooms.get(roomId)
    if (!api.startsWith('get_') && this.throttledRooms.has(roomId)) {
      return throttled
    }
    switch (api) {
      case 'create_room':
        this.emit('write', roomId, room ? undefined : this.create(roomId, Owner_Account, adminAccount))
        return room ? roomIdTaken : {}
      case 'change_room_owner':
        this.emit('write', roomId, room && this.handOver(room, NewOwner_Account, adminAccount))
        return room ? {} : roomNotFound
      case 'destroy_room':
        this.emit('write', roomId, room && this.destroy(room, adminAccount))
        return room ? {} : roomNotFound
      case 'get_room_info':
        return room ? this.#read(room, { RoomInfo: toRoomInfo(room) }) : roomNotFound
      case 'get_seat_list':
        return room ? this.#read(room, { SeatList: toSeatList(room) }) : roomNotFound
      case 'get_callback':
      case 'get_callback_token':
        return { Response: this.config }
      default:
        return { Response: { RoomList: [], Next: '' } }
    }
  }

  #read({ roomId }: Room, Response: object): object {
    this.emit('read', roomId, JSON.stringify([roomId, Response]))
    return { Response }
  }
}
