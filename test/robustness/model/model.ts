import {
  describeCallback,
  groupByCallback,
  isFact,
  isGift,
  isOwed,
  mentions,
  type Callback,
  type Life,
  type LoggedEvent,
} from './callback.js'
import { copyStatements, restoreStatements, type ArrivalHistory } from './coverage.js'
import { ensure } from './invariants.js'

export const dayMs = 86_400_000
export const retentionDays = 30

export interface Hold {
  readonly target: { readonly roomId?: string; readonly account?: string; readonly scope?: 'broadcasts' }
  holdId?: string
  /** `unknown` while a request is in flight, or if it got no clear response. */
  status: 'unknown' | 'active' | 'released'
}

export interface Erasure {
  readonly account: string
  readonly requestedAt: number
  /** The callbacks that the ledger had received when the erasure began. None of them may name the account again. */
  covered: Set<Callback>
  /** Retention may have emptied events that name the account, so that the erasure could not see them. */
  readonly followsExpiry: boolean
  /** Set once the request is accepted. */
  erasureId?: string
  /** The ledger received the name in a way that no erasure can prevent. */
  mayBeNamed: boolean
}

const mayHaveExpired = ({ status, mayExpire }: Callback): boolean => status === 'expired' || mayExpire

/**
 * If a create is first recorded after an erasure has renamed its room, the ledger must take it for another person's room. True if a callback
 * of such a broadcast is recorded once in the renamed room, and once under the original ID.
 */
const isInBothRooms = ({ life, time }: Callback, eventsByTime: ReadonlyMap<number, readonly LoggedEvent[]>): boolean => {
  const listRoomIds = (at: number) => (eventsByTime.get(at) ?? []).map(({ data }) => data.roomId ?? '')
  const roomIds = listRoomIds(time)
  const isCreateOnlyInOriginal = listRoomIds(life.startedAt).join() === life.roomId
  return isCreateOnlyInOriginal && roomIds.length === 2 && roomIds.includes(life.roomId) && roomIds.some((id) => id.includes('erased:'))
}

export type Snapshot = ReturnType<Model['takeSnapshot']>

/**
 * What the ledger must, may, and must not contain, given the responses so far. Steps overlap and requests fail, so the model does not
 * predict one state. It allows every outcome that is still possible, and narrows them each time it sees the log.
 */
export class Model {
  readonly arrival: ArrivalHistory = { outages: [], declaredGaps: [], resolvedGaps: [], unresolvedGaps: [], isolatedLosses: 0 }
  readonly holds: Hold[] = []
  readonly erasures = new Set<Erasure>()
  /** The accounts that a command has put into the text of another person's room. */
  readonly mentionsInText: { readonly account: string; readonly time: number }[] = []

  retentionScope: 'rooms' | 'all' | undefined
  restoreCount = 0
  resolutionCount = 0
  reopeningCount = 0
  /** How many events have lost their retention record. */
  lostRecordCount = 0
  /** A reconciliation check has recorded a change that no callback had reported. */
  hasFoundLoss = false
  /** How often the second of two requesters got 412 after the first had changed the room. */
  conflictCount = 0
  /** The reconciliation checks that found a room open, from the last call of `observeLog`. */
  #checks: readonly LoggedEvent[] = []

  constructor(
    readonly callbacks: readonly Callback[],
    private readonly now: () => number,
    private readonly hasOneInstance: boolean,
    readonly vendorClockOffsetMs: number,
  ) {}

  get cutoff(): number {
    return this.retentionScope ? this.now() - retentionDays * dayMs : -Infinity
  }

  /** The erasures whose account must appear nowhere. */
  get finalErasures(): Erasure[] {
    return [...this.erasures].filter(({ erasureId, mayBeNamed }) => erasureId && !mayBeNamed)
  }

  get mayHaveHolds(): boolean {
    return this.holds.some(({ status }) => status !== 'released')
  }

  listRoomCallbacks(roomId: string): Callback[] {
    return this.callbacks.filter((callback) => callback.life.roomId === roomId && !isGift(callback))
  }

  mayBeErased(text: string): boolean {
    return this.erasures.values().some(({ account }) => text.includes(account))
  }

  /**
   * Call this before a callback is delivered or imported, and again afterward, because other steps may have run in between.
   * @param listedAccounts The accounts that an import is told to erase.
   */
  noteSending(callback: Callback, listedAccounts: readonly string[] = []): void {
    if (callback.status === 'absent') {
      callback.status = 'unknown'
    }
    callback.mayReturn ||= !isOwed(callback) && callback.time < this.cutoff && this.#mayAdmitOldData(callback)
    // A line that is later than the erasure by more than any clock's error is new data.
    const isProtected = ({ account, requestedAt }: Erasure): boolean =>
      listedAccounts.includes(account) && callback.time <= requestedAt + 60_000
    for (const erasure of this.erasures.values().filter((each) => !isProtected(each))) {
      erasure.mayBeNamed ||= mentions(callback.body, erasure.account) && (!erasure.covered.has(callback) || callback.mayReturn)
    }
  }

  noteAcknowledged(callback: Callback, isInStore: boolean): void {
    if (callback.status === 'unknown') {
      callback.status = 'acknowledged'
      this.applyRetention()
    }
    if (callback.status === 'acknowledged' && isInStore) {
      callback.status = 'recorded'
    }
  }

  /** A new request that names an erased account is new data. */
  noteRequest(request: unknown): void {
    for (const erasure of this.erasures) {
      erasure.mayBeNamed ||= mentions(request, erasure.account)
    }
  }

  /** So is the vendor's description of a room, if the ledger had missed some of the room's changes. */
  noteVendorRead(roomId: string, response: string): void {
    for (const erasure of this.erasures) {
      const wasBehind = this.listRoomCallbacks(roomId).some((callback) =>
        callback.time - this.vendorClockOffsetMs < erasure.requestedAt
          ? !erasure.covered.has(callback)
          : mentions(callback.body, erasure.account),
      )
      erasure.mayBeNamed ||= wasBehind && response.includes(erasure.account)
    }
  }

  /** A before-hook is stored after its response, so a crash can lose it. */
  noteCrash(): void {
    for (const gift of this.callbacks.filter((callback) => isGift(callback) && callback.status !== 'recorded')) {
      gift.status = 'unknown'
      gift.sentAt.length = 0
    }
  }

  beginErasure(account: string): Erasure {
    const named = this.callbacks.filter(({ body }) => mentions(body, account))
    const erasure = {
      account,
      requestedAt: this.now(),
      covered: new Set(this.callbacks.filter(({ status }) => status !== 'absent' && status !== 'unknown')),
      followsExpiry: this.callbacks.some(mayHaveExpired),
      mayBeNamed: named.some(({ status }) => status === 'unknown'),
    }
    this.erasures.add(erasure)
    return erasure
  }

  /** Returns the holds that are certain to cover a callback. */
  findHolds(callback: Callback): Hold[] {
    const { roomId } = callback.life
    const roomCallbacks = this.listRoomCallbacks(roomId)
    const covers = ({ target: { account, scope, roomId: heldRoomId } }: Hold): boolean => {
      if (!account) {
        return heldRoomId === roomId
      }
      const naming = roomCallbacks.filter((other) => this.#isKnownToRetention(other) && other.accounts.includes(account))
      const isInScope = (other: Callback): boolean => !scope || (other.life === callback.life && this.#isStartKnown(other.life))
      return !isGift(callback) && !this.mayBeErased(account) && naming.some(isInScope)
    }
    return this.mayBeErased(roomId) ? [] : this.holds.filter((hold) => hold.status === 'active' && covers(hold))
  }

  /** Call this after anything that can entitle retention to more data. */
  applyRetention(): void {
    for (const callback of this.callbacks) {
      if (callback.time >= this.cutoff || callback.status === 'absent') {
        continue
      }
      const isUnderRoomHold = this.findHolds(callback).some(({ target }) => target.roomId)
      const isLifeInLedger = callback.type !== 'RoomCreated' && this.#isStartKnown(callback.life)
      const mayBeTurnedAway = callback.status !== 'recorded' && !isLifeInLedger && (!isUnderRoomHold || this.retentionScope === 'all')
      if (mayBeTurnedAway && callback.status === 'acknowledged') {
        callback.status = 'unknown'
      }
      callback.mayExpire ||= mayBeTurnedAway || this.#isExpirable(callback)
    }
  }

  takeSnapshot() {
    const recorded = this.callbacks.filter((callback) => isOwed(callback) && callback.status === 'recorded')
    return { takenAt: this.now(), recorded: new Set(recorded), gaps: copyStatements(this.arrival) }
  }

  /** @param inInbox the callbacks that are certain to be in the inbox, which a restore leaves in place */
  restore({ takenAt, recorded, gaps }: Snapshot, inInbox: ReadonlySet<Callback>): void {
    const expired = this.callbacks.filter(mayHaveExpired)
    this.restoreCount += 1
    Object.assign(this.arrival, restoreStatements(this.arrival, gaps))
    for (const callback of this.callbacks) {
      if (recorded.has(callback)) {
        callback.status = 'recorded'
      } else if (callback.status !== 'absent' && !inInbox.has(callback)) {
        callback.status = 'unknown'
      }
    }
    for (const erasure of this.erasures.values().filter(({ requestedAt }) => requestedAt >= takenAt)) {
      // An emptied event no longer shows what an erasure had changed, so it comes back as the backup has it.
      erasure.mayBeNamed ||=
        erasure.followsExpiry ||
        expired.some(({ body }) => mentions(body, erasure.account)) ||
        this.mentionsInText.some(({ account, time }) => account === erasure.account && time <= takenAt && time < this.cutoff)
      // To the restored ledger, a callback of the lost period is one that it has never recorded.
      erasure.covered = erasure.covered.intersection(recorded)
    }
    this.applyRetention()
  }

  /** Compares the model with the log. No request may be in flight, and every inbox must be empty. */
  observeLog(events: readonly LoggedEvent[]): void {
    this.applyRetention()
    this.#checks = events.filter(({ type, data }) => type === 'RoomObserved' && data.owner !== undefined)
    this.hasFoundLoss ||= events.some(
      ({ type, metadata }) => metadata.source === 'reconciliation' && (type !== 'RoomObserved' || 'roomCreatedAt' in metadata),
    )
    const eventsByTime = groupByCallback(events)
    for (const callback of this.callbacks) {
      this.#checkCallback(callback, eventsByTime)
    }
    for (const callback of this.callbacks) {
      if (eventsByTime.delete(callback.time)) {
        // A retention run that is in flight has already chosen its events. It yields only to a new hold.
        callback.mayExpire &&= !this.findHolds(callback).some(({ target }) => target.roomId)
        callback.status = 'recorded'
      } else if (callback.status !== 'expired') {
        callback.status = callback.status === 'recorded' ? 'expired' : 'absent'
      }
      callback.mayReturn = false
    }
    ensure('countsOnce', eventsByTime.size === 0, `Nobody sent ${JSON.stringify([...eventsByTime.values()])}`)
    events.forEach((event) => this.checkNamesNobodyErased(event, 'The log'))
  }

  checkNamesNobodyErased(value: unknown, place: string): void {
    for (const { account } of this.finalErasures) {
      ensure('staysErased', !mentions(value, account), `${place} names ${account}: ${JSON.stringify(value)}`)
    }
  }

  #checkCallback(callback: Callback, eventsByTime: ReadonlyMap<number, readonly LoggedEvent[]>): void {
    const copies = eventsByTime.get(callback.time) ?? []
    const label = describeCallback(callback)
    if (copies.length === 0) {
      return ensure(this.findHolds(callback).length > 0 ? 'holdsProtect' : 'countsOnce', !isOwed(callback), `${label} is missing`)
    }
    const isCountRight = copies.length === 1 || isInBothRooms(callback, eventsByTime)
    ensure('countsOnce', isCountRight, `${label} is recorded ${copies.length} times`)
    ensure('staysExpired', callback.status !== 'expired' || callback.mayReturn, `${label} is back`)
    for (const { data } of copies) {
      const { owner, from, to, seats } = data
      const accounts = [owner, from, to, seats?.[0]?.account].filter(Boolean)
      const isIntact = callback.accounts.every(
        (account, index) => accounts[index] === account || (this.mayBeErased(account) && accounts[index]?.startsWith('erased:')),
      )
      ensure('figuresAreTrue', isIntact, `${label} names ${accounts.join()}`)
    }
  }

  /** Retention waits for its own inbox, but only for a limited time for that of another instance. */
  #isKnownToRetention(callback: Callback): boolean {
    return isOwed(callback) && (this.hasOneInstance || callback.status === 'recorded')
  }

  #isStartKnown(life: Life): boolean {
    return (
      !this.mayBeErased(life.roomId) &&
      this.callbacks.some((other) => other.life === life && other.type === 'RoomCreated' && this.#isKnownToRetention(other))
    )
  }

  #isExpirable(callback: Callback): boolean {
    const isCurrent = (life: Life): boolean => life.endedAt >= this.cutoff && this.#isStartKnown(life)
    if (this.findHolds(callback).length > 0) {
      return false
    }
    if (this.retentionScope === 'all') {
      return !isCurrent(callback.life)
    }
    return !isGift(callback) && !this.listRoomCallbacks(callback.life.roomId).some(({ life }) => isCurrent(life))
  }

  /** Old data is admitted under a hold, and if it can belong to a broadcast that the ledger or the vendor still has. */
  #mayAdmitOldData({ life }: Callback): boolean {
    const mayBeInLedger = (other: Callback): boolean => isFact(other) && other.status === 'recorded' && other.time <= life.endedAt
    return (
      this.mayHaveHolds ||
      life.endedAt >= this.cutoff ||
      this.listRoomCallbacks(life.roomId).some(mayBeInLedger) ||
      this.#isFirstStartUnknown(life.roomId)
    )
  }

  /** True if neither a create nor a check shows when the room's first remaining broadcast began, so any old fact can belong to it. */
  #isFirstStartUnknown(roomId: string): boolean {
    const facts = this.listRoomCallbacks(roomId).filter(isFact)
    const checkTimes = this.#checks.filter(({ data }) => data.roomId === roomId).map(({ metadata }) => Date.parse(metadata.occurredAt))
    // Retention may not have run yet. The first remaining fact is either the first that must stay, or the first that was recorded.
    return [facts.find(isOwed), facts.find(({ status }) => status === 'recorded')].some(
      (first) => first && first.type !== 'RoomCreated' && !checkTimes.some((time) => time <= first.life.endedAt),
    )
  }
}
