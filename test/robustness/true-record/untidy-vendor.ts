import { once } from 'node:events'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { supportedCallbackCommands } from '../../../apps/sandbox/src/callback-sender.js'
import { adminAccount, token } from '../../support/service/test-settings.js'
import { clock as simulatedClock } from '../simulation/clock.js'

export type VendorClock = Pick<typeof simulatedClock, 'now' | 'sleep'>

/** The freedoms that the vendor's documentation leaves it. */
export interface Quirks {
  /** Each callback takes a random time up to this, so they also overtake each other. */
  readonly maxDelayMs: number
  readonly readLagMs: number
  readonly hasDate: boolean
  /** A front end whose clock is this far ahead writes this share of the `Date` headers. */
  readonly wrongDate?: { readonly errorMs: number; readonly share: number }
  /** `Date` is renewed only once a second, this long after the full second. */
  readonly dateRenewalMs?: number
  /** The share of the scan's reads that get "not found" for an open room. No room gets two in a row. */
  readonly wrongNotFoundShare?: number
  /** Callbacks say `TakeSeatMode: None`, nothing has an empty `Category`, and a seat callback lists all seats. */
  readonly isTerse: boolean
}

/** What really happened in one broadcast. Times are on the vendor's clock, which is the simulated clock. */
export interface TrueLife {
  readonly roomId: string
  readonly startedAt: number
  endedAt?: number
  readonly owners: { account: string; since: number; reason?: string }[]
  readonly seatings: { account: string; seat: number; since: number; until?: number }[]
  info: Record<string, unknown>
}

const seatIndexes = [0, 1, 2]
const roomNotFound = { ActionStatus: 'FAIL', ErrorCode: 100004 }
const defaultInfo = { RoomName: 'show', Category: [1], TakeSeatMode: 'FreeToTake', Notice: '' }

export const getOwner = (life: TrueLife): string => life.owners.at(-1).account
export const findSeating = (life: TrueLife, seat: number) => life.seatings.find((each) => each.seat === seat && each.until === undefined)
const toSeatList = (life: TrueLife, indexes: number[]) =>
  indexes.map((Index) => ({ Index, Member_Account: findSeating(life, Index)?.account }))

/** A vendor that loses a callback only if it is told to, and that remembers the truth. */
export class UntidyVendor {
  readonly lives: TrueLife[] = []
  /** Includes the lost ones. */
  readonly sentCallbacks: object[] = []
  readonly lostCallbacks: object[] = []
  /** The next write to these rooms takes effect, and then gets a 502. */
  readonly unclearRooms = new Set<string>()
  /** The next write to these rooms has no effect, and gets a 502. */
  readonly failingRooms = new Set<string>()
  /** The next write to these rooms gets an OK, but has no effect and no callback. */
  readonly ignoringRooms = new Set<string>()
  /** Every read of these rooms gets a 502. */
  readonly unreadableRooms = new Set<string>()
  /** A check that someone asked for trusts its read, so reads of these rooms do not lag. */
  readonly requestedChecks = new Set<{ roomId: string }>()
  readonly reads: { roomId: string; at: number; isWrong: boolean }[] = []
  isLosingCallbacks = false
  /** Selects further callbacks to lose, by their position among those of their room. */
  isLost: (roomId: string, index: number) => boolean = () => false
  /** How long the vendor takes before it carries out a call. */
  getLatencyMs: (roomId: string, isRead: boolean) => number = () => 0
  /** Runs between a read and its response. */
  afterRead: (() => Promise<void>) | undefined
  deliver: (body: object) => Promise<void>
  readonly #versions: { at: number; life: TrueLife }[] = []
  readonly #deliveries = new Set<Promise<unknown>>()
  #responseCount = 0
  #pause: Promise<unknown> | undefined
  readonly #server = createServer((request, response) => void this.#handle(request, response).catch(() => response.destroy()))

  constructor(
    private readonly quirks: Quirks,
    private readonly createRandom: (name: string) => () => number,
    readonly clock: VendorClock = simulatedClock,
  ) {}

  async listen(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    return `http://127.0.0.1:${this.#server.address().port}`
  }

  [Symbol.dispose](): void {
    this.#server.close().closeAllConnections()
  }

  async waitForCallbacks(): Promise<void> {
    await Promise.all(this.#deliveries)
  }

  /** Responds to no request until `work` has finished, so that no check comes between its steps. */
  async pauseDuring(work: () => Promise<void>): Promise<void> {
    await (this.#pause = work())
  }

  findOpenLife(roomId: string): TrueLife | undefined {
    return this.lives.find((life) => life.roomId === roomId && life.endedAt === undefined)
  }

  create(roomId: string, owner: string, operator = owner, fields = {}): TrueLife {
    const startedAt = this.clock.now()
    const life = { roomId, startedAt, owners: [{ account: owner, since: startedAt }], seatings: [], info: { ...defaultInfo, ...fields } }
    this.lives.push(life)
    const RoomInfo = { ...this.#toCallbackInfo(life), Owner_Account: owner, CreateTime: Math.floor(startedAt / 1000) }
    this.#report(life, startedAt, 'Live.CallbackAfterCreateRoom', { Operator_Account: operator, RoomInfo })
    return life
  }

  transfer(life: TrueLife, account: string, operator = getOwner(life)): void {
    const fields = { Operator_Account: operator, OriginalOwner_Account: getOwner(life), CurrentOwner_Account: account }
    life.owners.push({ account, since: this.clock.now() })
    this.#report(life, life.owners.at(-1).since, 'Live.CallbackAfterChangeOwner', fields)
  }

  update(life: TrueLife, info: object, operator = getOwner(life)): void {
    life.info = { ...life.info, ...info }
    this.#report(life, this.clock.now(), 'Live.CallbackAfterUpdateRoomInfo', {
      Operator_Account: operator,
      RoomInfo: this.#toCallbackInfo(life),
    })
  }

  setMetadata(life: TrueLife): void {
    const fields = { Operator_Account: getOwner(life), Metadata: [{ Key: 'score', Value: String(this.clock.now()) }] }
    this.#report(life, this.clock.now(), 'Live.CallbackAfterSetMetadata', fields)
  }

  /** Frees the seat, or gives it to the account if it is free. */
  toggleSeat(life: TrueLife, seat: number, account: string): void {
    const time = this.clock.now()
    const seating = findSeating(life, seat)
    if (seating) {
      seating.until = time
    } else {
      life.seatings.push({ account, seat, since: time })
    }
    this.#report(life, time, 'Mic.CallbackAfterSeatInfoChanged', { SeatList: toSeatList(life, this.quirks.isTerse ? seatIndexes : [seat]) })
  }

  destroy(life: TrueLife, operator = getOwner(life)): void {
    life.endedAt = this.clock.now()
    const fields = { Operator_Account: operator, EventType: 'DestroyByUser', RoomInfo: { Owner_Account: getOwner(life) } }
    this.#report(life, life.endedAt, 'Live.CallbackAfterDestroyRoom', fields)
  }

  #toInfo({ roomId, info }: TrueLife) {
    return { ...info, RoomId: roomId, Category: this.quirks.isTerse && info.Category.length === 0 ? undefined : info.Category }
  }

  #toCallbackInfo(life: TrueLife) {
    return { ...this.#toInfo(life), Notice: undefined, ...(this.quirks.isTerse && { TakeSeatMode: 'None' }) }
  }

  #report(life: TrueLife, time: number, command: string, fields: object): void {
    this.#versions.push({ at: time, life: structuredClone(life) })
    const body = { CallbackCommand: command, RoomId: life.roomId, EventTime: time, ...fields }
    this.sentCallbacks.push(body)
    const changeCount = this.#versions.filter((version) => version.life.roomId === life.roomId).length
    if (this.isLosingCallbacks || this.isLost(life.roomId, changeCount - 1)) {
      this.lostCallbacks.push(body)
    } else {
      // Each delay depends only on the room's own story, so a seed repeats it however the rooms interleave.
      const random = this.createRandom(`delay ${life.roomId} ${changeCount}`)
      this.#deliveries.add(this.clock.sleep(random() * this.quirks.maxDelayMs).then(() => this.deliver(body)))
    }
  }

  #drawDate(): number {
    const { wrongDate, dateRenewalMs } = this.quirks
    const time = this.clock.now()
    const ageMs = dateRenewalMs === undefined ? 0 : (time - dateRenewalMs) % 1000
    const isWrong = wrongDate && this.createRandom(`date ${(this.#responseCount += 1)}`)() < wrongDate.share
    return time - ageMs + (isWrong ? wrongDate.errorMs : 0)
  }

  #drawWrongNotFound(roomId: string): boolean {
    const reads = this.reads.filter((read) => read.roomId === roomId)
    const isDrawn = this.createRandom(`read ${roomId} ${reads.length}`)() < (this.quirks.wrongNotFoundShare ?? 0)
    return isDrawn && !reads.at(-1)?.isWrong && !this.#isRequested(roomId)
  }

  #isRequested(roomId: string): boolean {
    return this.requestedChecks.values().some((check) => check.roomId === roomId)
  }

  #read(roomId: string): TrueLife | undefined {
    const time = this.clock.now() - (this.#isRequested(roomId) ? 0 : this.quirks.readLagMs)
    const { life } = this.#versions.findLast(({ at, life: version }) => version.roomId === roomId && at <= time) ?? {}
    return life?.endedAt === undefined ? life : undefined
  }

  #describe(life: TrueLife) {
    const CreateTime = Math.floor(life.startedAt / 1000)
    return { ...this.#toInfo(life), Owner_Account: getOwner(life), CreateTime, SeatTemplate: 'Karaoke' }
  }

  async #handle(request, response): Promise<void> {
    const api = new URL(request.url, 'http://vendor.test').pathname.split('/').at(-1)
    const body = await this.respond(api, await json(request))
    response.sendDate = false
    if (this.quirks.hasDate) {
      response.setHeader('Date', new Date(this.#drawDate()).toUTCString())
    }
    response.statusCode = body === undefined ? 502 : 200
    response.end(body ?? '')
  }

  /** Carries out a call. Returns the body of the response, or undefined for a 502. */
  async respond(api: string, { RoomInfo, ...body }): Promise<string | undefined> {
    await this.#pause
    const { RoomId: roomId, ...fields } = { ...body, ...RoomInfo }
    const isRead = api.startsWith('get_')
    const latencyMs = this.getLatencyMs(roomId, isRead)
    if (latencyMs > 0) {
      await this.clock.sleep(latencyMs)
    }
    const fails = isRead ? this.unreadableRooms.has(roomId) : this.failingRooms.delete(roomId)
    const result = !fails && (isRead ? this.#callRead(api, roomId) : this.#callWrite(api, roomId, fields))
    if (isRead && this.afterRead) {
      await this.afterRead()
    }
    const isUnclear = fails || (!isRead && this.unclearRooms.delete(roomId))
    return isUnclear ? undefined : JSON.stringify({ ActionStatus: 'OK', ErrorCode: 0, ErrorInfo: '', ...result })
  }

  #callRead(api: string, roomId: string): object {
    const life = this.#read(roomId)
    switch (api) {
      case 'get_room_info': {
        const isWrong = life !== undefined && this.#drawWrongNotFound(roomId)
        this.reads.push({ roomId, at: this.clock.now(), isWrong })
        return life && !isWrong ? { Response: { RoomInfo: this.#describe(life) } } : roomNotFound
      }
      case 'get_seat_list':
        return life ? { Response: { SeatList: toSeatList(life, seatIndexes) } } : roomNotFound
      case 'get_room_list': {
        const openLives = [...new Set(this.lives.map((each) => each.roomId))].flatMap((id) => this.#read(id) ?? [])
        return { Response: { RoomList: openLives.map((each) => this.#describe(each)), Next: '' } }
      }
      default: {
        const config = { Url: 'https://ledger.test/callbacks/live', CallbackCommandList: supportedCallbackCommands }
        return { Response: { ...config, IsTokenEnable: true, Token: token } }
      }
    }
  }

  #callWrite(api: string, roomId: string, fields): object {
    const life = this.findOpenLife(roomId)
    if (!life && api !== 'create_room') {
      return roomNotFound
    }
    if (this.ignoringRooms.delete(roomId)) {
      return {}
    }
    const actions = {
      create_room: () => this.create(roomId, fields.Owner_Account, adminAccount, fields.RoomName && { RoomName: fields.RoomName }),
      change_room_owner: () => this.transfer(life, fields.NewOwner_Account, adminAccount),
      update_room_info: () => this.update(life, fields, adminAccount),
      destroy_room: () => this.destroy(life, adminAccount),
    }
    actions[api]()
    return {}
  }
}
