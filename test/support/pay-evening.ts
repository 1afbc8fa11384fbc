// An evening of two shows in one room, whose true pay is known, and a vendor that can lose any of its callbacks.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { buildCreateCallback, buildDestroyCallback, buildMemberCallback, buildSeatsCallback } from './on-air-steps.js'

/** Each step causes one callback. */
const script = {
  'anna opens the first show': ['open', 'anna'],
  'anna takes her seat': ['seat', 'anna', 0],
  'ben joins as a co-host': ['seat', 'ben', 1],
  'anna loses her heartbeat': ['report', 'anna', 'HeartbeatInterrupt'],
  'anna recovers': ['report', 'anna', 'HeartbeatRecover'],
  'anna ends the first show': ['end', 'anna', 700],
  'anna opens the second show': ['open', 'anna'],
  'anna takes her seat again': ['seat', 'anna', 0],
  'anna takes a break': ['seat', null, 0],
  'anna returns': ['seat', 'anna', 0],
  'carla joins as a co-host': ['seat', 'carla', 1],
  'anna transfers the room': ['transfer', 'carla'],
  'anna leaves her seat': ['seat', null, 0],
  'anna leaves the room': ['report', 'anna', 'Leave'],
  'carla ends the second show': ['end', 'carla', 50],
}
export const eveningSteps = Object.keys(script)

export class Evening {
  /** The vendor's room, while it is open. */
  room
  readonly callbacks = []
  readonly lostSteps = []

  constructor(
    readonly roomId: string,
    readonly isPublic = true,
  ) {}

  get nextStep() {
    return eveningSteps[this.callbacks.length]
  }

  /** Each evening has its own accounts, so that many can share a ledger. */
  getAccount(person) {
    return person && `${person}-${this.roomId}`
  }

  /** Takes the next step at the current time, and returns its callback. */
  play() {
    const [action, person, value] = script[this.nextStep]
    this.callbacks.push(this[action](this.getAccount(person), value))
    return this.callbacks.at(-1)
  }

  playWithoutCallback() {
    this.lostSteps.push(this.nextStep)
    this.play()
  }

  /** Returns what each person has earned by the rules of the pay guide. */
  getTruePay(minSeconds) {
    const at = (step) => this.callbacks[eveningSteps.indexOf(step)].EventTime / 1000
    const between = (from, to) => at(to) - at(from)
    const firstShow = between('anna opens the first show', 'anna ends the first show')
    const annasPart = between('anna opens the second show', 'anna transfers the room')
    const carlasPart = between('anna transfers the room', 'carla ends the second show')
    const inFirst = (amount) => (firstShow >= minSeconds ? amount : 0)
    const inSecond = (amount) => (annasPart + carlasPart >= minSeconds ? amount : 0)
    const beforeHeartbeat = Math.max(0, between('anna takes her seat', 'anna loses her heartbeat') - 110)
    return {
      anna: {
        seconds: inFirst(firstShow) + inSecond(annasPart),
        onAirSeconds:
          inFirst(beforeHeartbeat + between('anna recovers', 'anna ends the first show')) +
          inSecond(between('anna takes her seat again', 'anna takes a break') + between('anna returns', 'anna leaves her seat')),
        giftCoins: inFirst(700) + inSecond(annasPart >= carlasPart ? 50 : 0),
      },
      ben: { seconds: 0, onAirSeconds: inFirst(between('ben joins as a co-host', 'anna ends the first show')), giftCoins: 0 },
      carla: {
        seconds: inSecond(carlasPart),
        onAirSeconds: inSecond(between('carla joins as a co-host', 'carla ends the second show')),
        giftCoins: inSecond(annasPart >= carlasPart ? 0 : 50),
      },
    }
  }

  open(owner) {
    const info = { RoomId: this.roomId, RoomType: 'Live', Owner_Account: owner, CreateTime: Math.floor(Date.now() / 1000) }
    this.room = { info, seats: { 0: null, 1: null } }
    return { ...buildCreateCallback(this.roomId, owner, Date.now()), RoomInfo: { ...info } }
  }

  seat(account, index) {
    this.room.seats[index] = account
    return buildSeatsCallback(this.roomId, { [index]: account }, Date.now())
  }

  report(account, cause) {
    return buildMemberCallback(this.roomId, cause, [account], Date.now())
  }

  transfer(newOwner) {
    const owner = this.room.info.Owner_Account
    this.room.info.Owner_Account = newOwner
    const accounts = { Operator_Account: owner, OriginalOwner_Account: owner, CurrentOwner_Account: newOwner }
    return { CallbackCommand: 'Live.CallbackAfterChangeOwner', RoomId: this.roomId, ...accounts, EventTime: Date.now() }
  }

  end(owner, coins) {
    this.room = undefined
    const details = { Operator_Account: owner, RoomInfo: { Owner_Account: owner }, Statistic: { TotalGiftCoins: coins } }
    return { ...buildDestroyCallback(this.roomId, Date.now()), ...details }
  }
}

/** Serves the reads of the drift scan. `checkedRooms` has one entry for each read of a room. */
export const startEveningVendor = async (evenings: readonly Evening[], onRequest?: (command: string) => Promise<void>) => {
  const checkedRooms = []
  let isPaused = false
  const respond = (command, { RoomId }) => {
    const room = evenings.find(({ roomId }) => roomId === RoomId)?.room
    if (command === 'get_room_list') {
      return { Next: '', RoomList: evenings.flatMap((evening) => (evening.isPublic && evening.room ? [evening.room.info] : [])) }
    }
    if (command === 'get_room_info') {
      checkedRooms.push(RoomId)
    }
    return room && { RoomInfo: room.info, SeatList: buildSeatsCallback(RoomId, room.seats, 0).SeatList }
  }
  const handle = async (request, response) => {
    const [, command] = /(\w+)\?/.exec(request.url)
    await onRequest?.(command)
    const Response = respond(command, await json(request))
    response.setHeader('Date', new Date().toUTCString())
    const failure = { ActionStatus: 'FAIL', ErrorCode: isPaused ? 100_002 : 100_004 }
    response.end(JSON.stringify(Response && !isPaused ? { ActionStatus: 'OK', ErrorCode: 0, Response } : failure))
  }
  const server = createServer((request, response) => void handle(request, response).catch(() => response.destroy()))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `http://127.0.0.1:${server.address().port}`,
    checkedRooms,
    /** Rejects all reads, so that no check spans a jump of the clock. */
    setPaused: (value) => void (isPaused = value),
    close: () => void server.close().closeAllConnections(),
  }
}
