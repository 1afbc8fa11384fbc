/** Simulates one room at the vendor. The simulation knows who was really on air, and which callbacks reached the ledger. */
import * as fc from 'fast-check'
import { findSeatDifferences, type Fact, type OnAirEvent, type OnAirReport, type RecordedFact, type Seat } from '../../src/index.js'
import { at, created, destroyed, fact, observed, updated } from '../support/fixtures.js'
import { referenceBroadcasts } from '../reference/broadcasts.js'
import type { Interval } from '../reference/on-air.js'

export interface AccountInterval extends Interval {
  readonly account: string
}

export interface SimulatedRoom {
  /** The facts and on-air events that reached the ledger, in the order of arrival and with duplicates. */
  readonly facts: readonly RecordedFact[]
  readonly onAir: readonly OnAirEvent[]
  /** The time during which each account really held a seat and was connected. */
  readonly truth: readonly AccountInterval[]
  /** The time from each undetected loss until the next create callback that was not lost, for each affected account. */
  readonly undetectedLosses: readonly AccountInterval[]
  /** The time from each lost heartbeat until the account lost its seat or the room ended, if the vendor had not yet noticed the loss. */
  readonly unnoticedOutages: readonly AccountInterval[]
  /** The names of the situations that occurred. */
  readonly cases: ReadonlySet<string>
}

/** A lost callback that would have taken accounts off the air. */
interface Loss {
  readonly time: number
  readonly accounts: readonly string[]
  /** The seat that the accounts lost, `room` for a destroy, or `presence` if the ledger missed that they are offline. */
  readonly subject: number | 'room' | 'presence'
  /** Undefined until the ledger receives its next report about the subject. */
  isDetected?: boolean
}

export const simulatedAccounts = ['anna', 'ben', 'eve']
const seatIndexes = [0, 1, 2]
const roomId = 'r'
const toUnixMs = (time: number): number => Date.parse(at(time))
/** Every simulation is over by this time, in Unix milliseconds. */
export const simulationEnd = toUnixMs(86_400_000)

/** Times are milliseconds since the start of the simulation. */
class RoomSimulation {
  private time = 0
  private eventCount = 0
  private isOpen = false
  private seats: (string | null)[] = seatIndexes.map(() => null)
  private readonly offlineAccounts = new Set<string>()
  /** The accounts that lost their connection, and when the vendor will notice. */
  private readonly noticeTimes = new Map<string, number>()
  private lastRoomCheck: string | undefined
  private lastSeatCheck: string | undefined
  /** The accounts whose current seat is unknown to the ledger, because the callback was lost. */
  private readonly unreportedHolders = new Set<string>()
  private readonly facts: RecordedFact[] = []
  private readonly onAir: OnAirEvent[] = []
  private readonly truth: AccountInterval[] = []
  private readonly unnoticedOutages: AccountInterval[] = []
  private readonly outageStarts = new Map<string, number>()
  private readonly losses: Loss[] = []
  private readonly cases = new Set<string>()
  private readonly numbers: Iterator<number>
  private readonly listsAllSeats: boolean
  private readonly lossPercent: number

  constructor(numbers: Iterator<number>) {
    this.numbers = numbers
    this.listsAllSeats = this.chance(50)
    this.lossPercent = this.pick([0, 5, 15, 30])
    this.cases.add(this.listsAllSeats ? 'lists of all seats' : 'lists of changed seats')
  }

  run(): SimulatedRoom {
    for (let steps = 15 + this.draw(40); steps > 0; steps--) {
      this.wait(1 + this.draw(this.pick([20_000, 200_000])))
      this.act()
    }
    this.wait(simulationEnd - toUnixMs(this.time))

    const createTimes = this.facts.filter(({ type }) => type === 'RoomCreated').map(({ metadata }) => Date.parse(metadata.occurredAt))
    const undetectedLosses = this.losses
      .filter(({ isDetected }) => !isDetected)
      .flatMap(({ time, accounts }) => {
        const from = toUnixMs(time)
        const to = createTimes.find((createTime) => createTime > from) ?? simulationEnd
        return accounts.map((account) => ({ account, from, to }))
      })
    const { truth, unnoticedOutages, cases } = this
    const facts = sortByArrival(this.facts).map((event, revision) => ({ ...event, revision }))
    return { facts, onAir: sortByArrival(this.onAir), truth, undetectedLosses, unnoticedOutages, cases }
  }

  private act(): void {
    if (this.chance(15)) {
      this.check()
      return
    }
    if (!this.isOpen) {
      this.create()
      return
    }
    const roll = this.draw(100)
    if (roll < 9) {
      this.destroy()
    } else if (roll < 14) {
      this.sendFact(updated({ notice: String(this.time) }))
    } else {
      this.actAs(this.pick(simulatedAccounts))
    }
  }

  private actAs(account: string): void {
    const isSeated = this.seats.includes(account)
    const roll = this.draw(100)
    if (this.noticeTimes.has(account) || (this.offlineAccounts.has(account) && isSeated && roll < 30)) {
      // An account without a connection can do nothing, but the host can remove it from its seat.
      this.changeSeat(account, null)
    } else if (this.offlineAccounts.has(account)) {
      this.offlineAccounts.delete(account)
      this.sendPresence(account, isSeated ? 'HeartbeatRecover' : 'Enter')
    } else if (roll < 15) {
      this.outageStarts.set(account, this.time)
      this.noticeTimes.set(account, this.time + 90_000 + this.draw(20_001))
    } else if (roll < 25) {
      this.goOffline(account, 'Leave')
    } else {
      this.changeSeat(account, isSeated && roll < 65 ? null : this.pick(seatIndexes))
    }
  }

  /** Advances the clock by `duration` milliseconds, during which the vendor notices lost heartbeats. */
  private wait(duration: number): void {
    const end = this.time + duration
    const dueNotices = [...this.noticeTimes].filter(([, time]) => time <= end).toSorted((a, b) => a[1] - b[1])
    for (const [account, time] of dueNotices) {
      this.advanceTo(Math.max(time, this.time + 1))
      this.noticeTimes.delete(account)
      this.goOffline(account, 'HeartbeatInterrupt')
    }
    this.advanceTo(Math.max(end, this.time + 1))
  }

  private advanceTo(time: number): void {
    for (const account of this.seats) {
      if (account !== null && !this.offlineAccounts.has(account) && !this.noticeTimes.has(account)) {
        this.truth.push({ account, from: toUnixMs(this.time), to: toUnixMs(time) })
      }
    }
    this.time = time
  }

  private create(): void {
    this.isOpen = true
    const isDelivered = this.sendFact(created('anna'))
    this.resolveLosses(isDelivered, ({ subject }) => subject === 'room')
    if (this.chance(80)) {
      this.wait(1 + this.draw(5000))
      this.changeSeat('anna', 0)
    }
  }

  private destroy(): void {
    for (const account of simulatedAccounts) {
      this.noteUnnoticedOutage(account)
    }
    if (!this.sendFact(destroyed())) {
      this.losses.push({ time: this.time, accounts: simulatedAccounts, subject: 'room' })
    }
    this.resolveLosses(false, ({ subject }) => typeof subject === 'number')
    this.isOpen = false
    this.seats = seatIndexes.map(() => null)
    this.offlineAccounts.clear()
    this.unreportedHolders.clear()
    this.noticeTimes.clear()
  }

  private goOffline(account: string, cause: 'Leave' | 'HeartbeatInterrupt'): void {
    this.offlineAccounts.add(account)
    const isDelivered = this.sendPresence(account, cause)
    if (isDelivered) {
      this.resolveLosses(false, ({ subject, accounts }) => typeof subject === 'number' && accounts.includes(account))
    }
    // If the ledger first learns the account's seat from a later list of all seats, it concludes that the account is online again.
    const mayAppearOnline = this.listsAllSeats && this.unreportedHolders.has(account)
    if (!isDelivered || mayAppearOnline) {
      this.losses.push({ time: cause === 'Leave' ? this.time : this.outageStarts.get(account)!, accounts: [account], subject: 'presence' })
    }
    // The vendor does not document whether an account that goes offline keeps its seat.
    if (this.chance(40)) {
      this.changeSeat(account, null)
    }
  }

  /** Puts an account on a seat in place of its holder, or takes the account off its seat. */
  private changeSeat(account: string, target: number | null): void {
    const before = this.seats
    this.seats = before.map((holder) => (holder === account ? null : holder))
    if (target !== null) {
      this.seats[target] = account
    }
    const changedSeats = seatIndexes.filter((index) => before[index] !== this.seats[index])
    if (changedSeats.length === 0) {
      return
    }
    if (changedSeats.length > 1) {
      this.cases.add('move')
    }

    const seats = this.listSeats(this.listsAllSeats ? seatIndexes : changedSeats)
    const isDelivered = this.sendReport({ type: 'SeatsChanged', data: { roomId, seats } })
    if (!isDelivered && target !== null) {
      this.unreportedHolders.add(account)
    }
    if (isDelivered) {
      this.unreportedHolders.clear()
      this.resolveLosses(false, ({ subject, accounts }) =>
        seats.some((seat) => seat.index === subject || (typeof subject === 'number' && seat.account === accounts[0])),
      )
    }
    for (const index of changedSeats.filter((seat) => before[seat] !== null)) {
      this.noteUnnoticedOutage(before[index]!)
      if (!isDelivered) {
        this.losses.push({ time: this.time, accounts: [before[index]!], subject: index })
      }
    }
  }

  private noteUnnoticedOutage(account: string): void {
    if (this.noticeTimes.has(account)) {
      this.cases.add('unnoticed outage')
      this.unnoticedOutages.push({ account, from: toUnixMs(this.outageStarts.get(account)!), to: toUnixMs(this.time) })
    }
  }

  /** Runs a reconciliation check against the events that have arrived so far. */
  private check(): void {
    const sentAt = at(this.time)
    const hasArrived = ({ metadata }: RecordedFact | OnAirEvent): boolean => metadata.recordedAt <= sentAt
    const findLife = () => referenceBroadcasts(this.facts.filter(hasArrived)).at(-1)
    const metadata = { source: 'reconciliation', timeSource: 'observed', occurredAt: sentAt, recordedAt: sentAt } as const

    if ((findLife()?.status === 'live') !== this.isOpen) {
      const finding = this.isOpen ? observed(true, 'anna') : destroyed(null)
      const bounds = this.lastRoomCheck === undefined ? {} : { occurredAfter: this.lastRoomCheck }
      this.facts.push(fact(finding, this.time, { ...metadata, ...bounds }, { id: this.nextId() }))
      this.resolveLosses(true, ({ subject }) => subject === 'room')
    }
    this.lastRoomCheck = this.isOpen ? sentAt : undefined
    if (!this.isOpen) {
      return
    }

    const life = findLife()!
    const observation = { seats: this.listSeats(seatIndexes), sentAt, previousCheckAt: this.lastSeatCheck }
    const differences = findSeatDifferences(life, this.onAir.filter(hasArrived), observation)
    if (differences === 'stale') {
      return
    }
    const { seats, lastKnownAt } = differences
    this.lastSeatCheck = sentAt
    this.unreportedHolders.clear()
    this.resolveLosses(true, ({ subject, accounts }) => seats.some(({ index, account }) => index === subject && account !== accounts[0]))
    this.resolveLosses(false, ({ subject }) => typeof subject === 'number')
    if (seats.length > 0) {
      const bounds = lastKnownAt === null ? {} : { occurredAfter: lastKnownAt }
      this.onAir.push({ type: 'SeatsChanged', data: { roomId, seats }, id: this.nextId(), metadata: { ...metadata, ...bounds } })
    }
  }

  /**
   * Decides whether the matching losses are detected. Only the first report after a loss can reveal the loss:
   * - A lost seat callback is detected if the next check takes the previous holder off the seat. That check must come before the room
   *   ends, and before another callback lists the seat, seats the previous holder, or reports that account offline.
   * - A lost destroy is detected if a check finds the room missing, or if the create callback of the next life arrives.
   * - A lost offline report is never detected, because checks do not read presence.
   */
  private resolveLosses(isDetected: boolean, matches: (loss: Loss) => boolean): void {
    for (const loss of this.losses.filter((other) => matches(other) && other.isDetected === undefined)) {
      loss.isDetected = isDetected
      this.cases.add(`${isDetected ? 'detected' : 'undetected'} loss of a ${loss.subject === 'room' ? 'destroy' : 'seat callback'}`)
    }
  }

  private sendPresence(account: string, cause: string): boolean {
    const online = cause === 'Enter' || cause === 'HeartbeatRecover'
    this.cases.add(cause)
    return this.sendReport({ type: 'PresenceChanged', data: { roomId, accounts: [account], online, cause } })
  }

  /** Returns false if the callback is lost. */
  private sendReport(report: OnAirReport): boolean {
    const id = this.nextId()
    const arrivals = this.drawArrivals(report.type)
    for (const recordedAt of arrivals) {
      this.onAir.push({ ...report, id, metadata: { occurredAt: at(this.time), recordedAt, source: 'callback' } })
    }
    return arrivals.length > 0
  }

  /** Returns false if the callback is lost. */
  private sendFact(event: Fact): boolean {
    const id = this.nextId()
    const arrivals = this.drawArrivals(event.type)
    for (const recordedAt of arrivals) {
      this.facts.push(fact(event, this.time, { recordedAt }, { id }))
    }
    return arrivals.length > 0
  }

  /** Returns the times at which a callback arrives: never, once, or twice. */
  private drawArrivals(type: string): string[] {
    if (this.chance(this.lossPercent)) {
      this.cases.add(`lost ${type}`)
      return []
    }
    const delays = [0]
    if (this.chance(15)) {
      this.cases.add(`late ${type}`)
      delays[0] = 1000 + this.draw(600_000)
    }
    if (this.chance(10)) {
      this.cases.add(`duplicate ${type}`)
      delays.push(this.draw(600_000))
    }
    return delays.map((delay) => at(this.time + delay))
  }

  private listSeats(indexes: readonly number[]): Seat[] {
    return indexes.map((index) => ({ index, account: this.seats[index] ?? null }))
  }

  private nextId(): string {
    return `${this.draw(10)}-${this.eventCount++}`
  }

  private draw(limit: number): number {
    return (this.numbers.next().value as number) % limit
  }

  private chance(percent: number): boolean {
    return this.draw(100) < percent
  }

  private pick<Item>(items: readonly Item[]): Item {
    return items[this.draw(items.length)]!
  }
}

const sortByArrival = <Event extends RecordedFact | OnAirEvent>(events: readonly Event[]): Event[] =>
  events.toSorted((a, b) => a.metadata.recordedAt.localeCompare(b.metadata.recordedAt))

/** Simulates up to 55 steps in one room. The same seed gives the same room. */
export const simulateRoom = async (seed: number): Promise<SimulatedRoom> => {
  const [numbers] = await fc.sample(fc.iterator(fc.noBias(fc.nat()), { minLength: Infinity }), { seed, numRuns: 1 })
  return new RoomSimulation(numbers!).run()
}
