/** Determines who was on air during a broadcast. An account is on air while it occupies a seat and has not been reported as offline. */
import type { TimeBounds } from '../state/room-state.js'
import { addMilliseconds, maxTimestamp } from '../time/timestamps.js'
import { copyEntries } from './copy-entries.js'
import { isLostHeartbeat, sortOnAirEvents, type OnAirEvent, type Seat } from './events.js'
import { DoubtTracker, type ActionLookup, type OnAirWarning } from './warnings.js'

/** A period in which one account was on air in one seat. */
export interface OnAirPeriod {
  readonly account: string
  readonly seat: number
  /** When the period began, or `null` if the exact time is unknown. In that case, `sinceWithin` gives the range of possible times. */
  readonly since: string | null
  readonly sinceWithin?: TimeBounds
  /** When the period ended. It is `null` if the account is still on air, or if the exact time is unknown (see `untilWithin`). */
  readonly until: string | null
  readonly untilWithin?: TimeBounds
  /** Why the period ended, or `null` if the account is still on air. */
  readonly endedBy: 'left-seat' | 'offline' | 'room-ended' | 'reconciliation' | null
}

/** The start and end of a broadcast. Each is either an exact time or a range of possible times. */
export interface RoomLifeBounds {
  readonly startedAt: string | null
  readonly startedWithin?: TimeBounds
  readonly endedAt: string | null
  readonly endedWithin?: TimeBounds
  /** The latest possible end of the room's previous broadcast. Seats that were taken before that time belong to that broadcast. */
  readonly previousEnd?: string | undefined
}

/** The vendor stamps seats and rooms separately, so a host's first seat can be dated slightly before the room's creation. */
export const earlySeatToleranceMs = 1000

/** The maximum time that the vendor takes to detect a lost heartbeat. Detection takes between 90 and 110 seconds. */
const heartbeatTimeoutMs = 110_000

/** The time of a change. If `after` is undefined, `by` is the exact time. Otherwise, the change happened in the interval `(after, by]`. */
interface ChangeTime {
  readonly after?: string | null
  readonly by: string
}

/** Returns the time range `[from, to)` of the events that belong to a broadcast. An undefined side means that the range is unbounded. */
export const getTimeRangeOfLife = (life: RoomLifeBounds): { readonly from: string | undefined; readonly to: string | undefined } => ({
  from: life.startedWithin ? findEarliestTime(life.startedWithin) : findEarliestSeatTime(life),
  to: life.endedAt ?? life.endedWithin?.by,
})

const findEarliestSeatTime = ({ startedAt, previousEnd = '' }: RoomLifeBounds): string | undefined =>
  startedAt === null ? undefined : maxTimestamp(addMilliseconds(startedAt, -earlySeatToleranceMs), previousEnd)

/** Returns the first millisecond of the interval `(after, by]`, or undefined if the interval has no lower bound. */
const findEarliestTime = ({ after, by }: TimeBounds): string | undefined => {
  if (after === null) {
    return undefined
  }
  return after < by ? addMilliseconds(after, 1) : by
}

export interface OnAirResult {
  /** The periods, ordered by start time, or `null` if no seat events were recorded. */
  readonly periods: readonly OnAirPeriod[] | null
  readonly warnings: readonly OnAirWarning[]
}

/** Replays the on-air events of a broadcast in stages, so that a new event does not require replaying all earlier ones. */
export class OnAirReplay {
  private readonly life: RoomLifeBounds
  private readonly tracker: SeatTracker
  private readonly appliedIds = new Set<string>()
  private hasSeats = false

  constructor(life: RoomLifeBounds, owners: readonly string[], hasChangedRoom: ActionLookup) {
    this.life = life
    this.tracker = createSeatTracker(life, new DoubtTracker(owners, hasChangedRoom))
  }

  /**
   * Applies the events up to a point in time, which must not precede the broadcast's start. Later calls get only the events after it.
   * @returns The periods that these events ended, in the order of their ends. No other result includes them.
   */
  advance(events: readonly OnAirEvent[]): readonly OnAirPeriod[] {
    for (const event of this.selectNewEvents(events)) {
      this.tracker.apply(event)
      this.hasSeats ||= event.type === 'SeatsChanged'
    }
    for (const { id } of events) {
      this.appliedIds.add(id)
    }
    return this.tracker.takeEndedPeriods()
  }

  /** Returns the result if `events` are the broadcast's last. The replay itself does not advance. */
  finish(events: readonly OnAirEvent[]): OnAirResult {
    const lastEvents = this.selectNewEvents(events)
    const tracker = this.tracker.copyFor(new Set(lastEvents.flatMap(listAccounts)))
    for (const event of lastEvents) {
      tracker.apply(event)
    }
    const hasSeats = this.hasSeats || lastEvents.some(({ type }) => type === 'SeatsChanged')
    const end = this.life.endedAt === null ? this.life.endedWithin : { by: this.life.endedAt }
    return {
      periods: hasSeats ? tracker.finish(end).toSorted(compareOnAirPeriods) : null,
      warnings: tracker.doubts!.listWarnings(hasSeats, end?.by),
    }
  }

  private selectNewEvents(events: readonly OnAirEvent[]): readonly OnAirEvent[] {
    const newEvents = events.filter(({ id }) => !this.appliedIds.has(id))
    return selectEventsOfLife(this.life, newEvents)
  }
}

const listAccounts = (event: OnAirEvent): readonly string[] =>
  event.type === 'SeatsChanged' ? event.data.seats.flatMap(({ account }) => account ?? []) : event.data.accounts

/**
 * Replays all on-air events of a broadcast at once.
 * @param events The room's on-air events, in any order. Duplicates and events from other broadcasts are ignored.
 */
export const replayOnAirEvents = (
  life: RoomLifeBounds,
  events: readonly OnAirEvent[],
  owners: readonly string[],
  hasChangedRoom: ActionLookup = () => false,
): OnAirResult => new OnAirReplay(life, owners, hasChangedRoom).finish(events)

/** Returns only the periods of `replayOnAirEvents`. */
export const buildOnAirPeriods = (life: RoomLifeBounds, events: readonly OnAirEvent[]): readonly OnAirPeriod[] | null =>
  replayOnAirEvents(life, events, []).periods

/**
 * Returns the seats that are occupied after a broadcast's latest event, ordered by index. An account keeps its seat while it is offline.
 */
export const getOccupiedSeats = (life: RoomLifeBounds, events: readonly OnAirEvent[]): readonly Seat[] => {
  const tracker = createSeatTracker(life)
  for (const event of selectEventsOfLife(life, events)) {
    tracker.apply(event)
  }
  return tracker.listOccupiedSeats()
}

/** Returns the start of an on-air period, or the latest possible start if the exact time is unknown. */
export const getLatestOnAirStart = ({ since, sinceWithin }: OnAirPeriod): string => since ?? sinceWithin!.by

export const compareOnAirPeriods = (a: OnAirPeriod, b: OnAirPeriod): number =>
  Date.parse(getLatestOnAirStart(a)) - Date.parse(getLatestOnAirStart(b)) || a.seat - b.seat

const selectEventsOfLife = (life: RoomLifeBounds, events: readonly OnAirEvent[]): readonly OnAirEvent[] => {
  const { from = '', to } = getTimeRangeOfLife(life)
  const sorted = sortOnAirEvents(
    events.filter(({ metadata: { occurredAt } }) => occurredAt >= from && (to === undefined || occurredAt < to)),
  )
  return life.startedAt === null ? sorted : moveEarlySeatsToStart(sorted, life.startedAt)
}

/** Dates the seat callbacks that precede a room's creation at that creation, and drops all other events that precede it. */
const moveEarlySeatsToStart = (sorted: readonly OnAirEvent[], startedAt: string): readonly OnAirEvent[] => {
  const earlyEvents = sorted.filter(({ metadata }) => metadata.occurredAt < startedAt)
  const earlySeats = earlyEvents
    .filter((event) => event.type === 'SeatsChanged')
    .filter(({ metadata }) => metadata.source !== 'reconciliation')
  // Callbacks that only free seats come from the end of the previous broadcast.
  const isSeatTaken = earlySeats.some(({ data }) => data.seats.some(({ account }) => account !== null))
  const movedSeats = isSeatTaken ? earlySeats.map((event) => ({ ...event, metadata: { ...event.metadata, occurredAt: startedAt } })) : []
  return [...movedSeats, ...sorted.slice(earlyEvents.length)]
}

const createSeatTracker = (life: RoomLifeBounds, doubts?: DoubtTracker): SeatTracker =>
  new SeatTracker(life.startedAt ?? life.startedWithin?.after ?? null, doubts)

/** Tracks who occupies each seat and who is offline while the events of one broadcast are replayed. All seats are free at the start. */
class SeatTracker {
  private readonly holderOfSeat = new Map<number, string>()
  private readonly seatOfAccount = new Map<string, number>()
  /** The last time at which an event listed each seat. */
  private readonly seatReportedAt = new Map<number, string>()
  /** Maps each offline account to the time at which it was last reported as offline. */
  private readonly offlineReportedAt = new Map<string, string>()
  private readonly openPeriods = new Map<string, { readonly seat: number; readonly start: ChangeTime }>()
  private readonly periods: OnAirPeriod[] = []
  private readonly earliestLifeStart: string | null
  readonly doubts: DoubtTracker | undefined

  constructor(earliestLifeStart: string | null, doubts: DoubtTracker | undefined) {
    this.doubts = doubts
    this.earliestLifeStart = earliestLifeStart
  }

  apply(event: OnAirEvent): void {
    const { occurredAt } = event.metadata
    if (event.type === 'SeatsChanged') {
      for (const seat of event.data.seats.toSorted((a, b) => a.index - b.index)) {
        this.assignSeat(seat, event)
        this.seatReportedAt.set(seat.index, occurredAt)
      }
      return
    }
    const offlineTime = isLostHeartbeat(event)
      ? { after: addMilliseconds(occurredAt, -heartbeatTimeoutMs), by: occurredAt }
      : { by: occurredAt }
    for (const account of event.data.accounts) {
      this.doubts?.notePresence(account, event)
      if (event.data.online) {
        this.offlineReportedAt.delete(account)
        this.startPeriod(account, { by: occurredAt })
      } else {
        this.offlineReportedAt.set(account, occurredAt)
        this.endPeriod(account, offlineTime, 'offline')
      }
    }
  }

  /** Returns a copy for events that name only these accounts. It omits the periods that have ended, and the broadcast's other guests. */
  copyFor(accounts: ReadonlySet<string>): SeatTracker {
    const copy = new SeatTracker(this.earliestLifeStart, this.doubts?.copyFor(accounts))
    copyEntries(this.holderOfSeat, copy.holderOfSeat, this.holderOfSeat.keys())
    copyEntries(this.seatOfAccount, copy.seatOfAccount, this.seatOfAccount.keys())
    copyEntries(this.seatReportedAt, copy.seatReportedAt, this.seatReportedAt.keys())
    copyEntries(this.openPeriods, copy.openPeriods, this.openPeriods.keys())
    copyEntries(this.offlineReportedAt, copy.offlineReportedAt, accounts)
    return copy
  }

  takeEndedPeriods(): readonly OnAirPeriod[] {
    return this.periods.splice(0)
  }

  listOccupiedSeats(): readonly Seat[] {
    return [...this.holderOfSeat].map(([index, account]) => ({ index, account })).toSorted((a, b) => a.index - b.index)
  }

  /** Ends any ongoing periods at `lifeEnd`, and returns all periods. If the broadcast is still live, pass undefined to leave them open. */
  finish(lifeEnd: ChangeTime | undefined): readonly OnAirPeriod[] {
    for (const [account, { seat, start }] of this.openPeriods) {
      if (lifeEnd) {
        this.endPeriod(account, lifeEnd, 'room-ended')
      } else {
        this.periods.push({ account, seat, ...toStartFields(start), until: null, endedBy: null })
      }
    }
    return this.periods
  }

  private assignSeat({ index, account }: Seat, event: OnAirEvent): void {
    // Ignore a seat whose occupant has not changed. The vendor may list unchanged seats, and processing one would put an offline account
    // back on air.
    if ((this.holderOfSeat.get(index) ?? null) === account) {
      return
    }
    this.doubts?.noteSeatChange(account, event)
    this.freeSeat(index, event)
    if (account === null) {
      return
    }
    const previousSeat = this.seatOfAccount.get(account)
    if (previousSeat !== undefined) {
      this.freeSeat(previousSeat, event)
    }
    this.holderOfSeat.set(index, account)
    this.seatOfAccount.set(account, index)

    // An account that takes a seat must be online, so an earlier offline report no longer applies. If the order of the two events is
    // uncertain, treat the account as still offline.
    const takenAt = this.findTimeOfSeatChange(index, event)
    const offlineAt = this.offlineReportedAt.get(account)
    if (offlineAt === undefined || isCertainlyBefore(offlineAt, takenAt)) {
      this.offlineReportedAt.delete(account)
      this.startPeriod(account, takenAt)
    }
  }

  private freeSeat(index: number, event: OnAirEvent): void {
    const holder = this.holderOfSeat.get(index)
    if (holder === undefined) {
      return
    }
    const endedBy = event.metadata.source === 'reconciliation' ? 'reconciliation' : 'left-seat'
    this.endPeriod(holder, this.findTimeOfSeatChange(index, event), endedBy)
    this.holderOfSeat.delete(index)
    this.seatOfAccount.delete(holder)
  }

  /**
   * Returns the time at which a seat changed. A callback gives the exact time. A reconciliation check gives only a range, from the last
   * time that the seat's occupant was known to the time of the check.
   */
  private findTimeOfSeatChange(index: number, { metadata }: OnAirEvent): ChangeTime {
    if (metadata.source !== 'reconciliation') {
      return { by: metadata.occurredAt }
    }
    const knownTimes = [this.earliestLifeStart, this.seatReportedAt.get(index), metadata.occurredAfter]
    const lastKnownAt = knownTimes.map((time) => time ?? '').reduce(maxTimestamp)
    const after = lastKnownAt > metadata.occurredAt ? metadata.occurredAt : lastKnownAt
    return { after: after || null, by: metadata.occurredAt }
  }

  private startPeriod(account: string, start: ChangeTime): void {
    const seat = this.seatOfAccount.get(account)
    if (seat !== undefined && !this.openPeriods.has(account)) {
      this.openPeriods.set(account, { seat, start })
    }
  }

  private endPeriod(account: string, end: ChangeTime, endedBy: OnAirPeriod['endedBy']): void {
    const openPeriod = this.openPeriods.get(account)
    if (!openPeriod) {
      return
    }
    this.openPeriods.delete(account)
    const { seat, start } = openPeriod
    const isEmpty = start.after === undefined && start.by === end.by
    if (!isEmpty) {
      this.periods.push({ account, seat, ...toStartFields(start), ...toEndFields(start, end), endedBy })
    }
  }
}

const toStartFields = ({ after, by }: ChangeTime): Pick<OnAirPeriod, 'since' | 'sinceWithin'> =>
  after === undefined ? { since: by } : { since: null, sinceWithin: { after, by } }

/** Returns the end of an on-air period, as an exact time or a range of possible times. The range never begins before the period's start. */
const toEndFields = (start: ChangeTime, { after, by }: ChangeTime): Pick<OnAirPeriod, 'until' | 'untilWithin'> =>
  after === undefined ? { until: by } : { until: null, untilWithin: { after: maxTimestamp(after ?? '', start.by), by } }

const isCertainlyBefore = (time: string, { after, by }: ChangeTime): boolean => {
  if (after === undefined) {
    return time < by
  }
  return after !== null && time <= after
}
