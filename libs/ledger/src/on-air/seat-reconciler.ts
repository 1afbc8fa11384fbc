import type { LiveEngineClient } from '#live-engine'
import {
  addMilliseconds,
  findLifeChangesNearRead,
  findRecentLifeBounds,
  findSeatDifferences,
  getEarliestReadTime,
  getLatestReadTime,
  getTimeRangeOfLife,
  type RoomLifeBounds,
  ledgerActor,
  maxTimestamp,
  type Observation,
  type RoomState,
  type SeatDifferences,
  type SeatObservation,
  type TimeSpan,
} from '#room'
import { deriveId } from '../common/envelope.js'
import { getClockOffsetMs, isClockFarAhead, timeRead, type VendorTimeDeps } from '../common/vendor-time.js'
import type { GracePeriod } from '../reconciliation/grace-period.js'
import type { SeatCheck, SeatCheckOutcome } from '../reconciliation/seat-check.js'
import type { RoomLedger } from '../rooms/room-ledger.js'
import type { PresenceFilter } from './presence-filter.js'
import type { NewOnAirEvent, OnAirState, OnAirStreamStore } from './on-air-streams.js'
import { listOwners } from './participants.js'

export interface SeatReconcilerDeps extends VendorTimeDeps {
  readonly live: Pick<LiveEngineClient, 'getSeatList'>
  readonly backgroundLive: SeatReconcilerDeps['live']
  readonly streams: OnAirStreamStore
  readonly presence: Pick<PresenceFilter, 'addParticipants'>
  readonly ledger: Pick<RoomLedger, 'loadCurrent' | 'unchangedChecks'>
  /** Is told when a lost seat change may have happened, on our clock. */
  readonly reportLoss: (period: TimeSpan) => Promise<void>
}

/** Reads a room's seats from the vendor, and records the seats that differ from the ledger's. */
export class SeatReconciler implements SeatCheck {
  private readonly deps: SeatReconcilerDeps

  constructor(deps: SeatReconcilerDeps) {
    this.deps = deps
  }

  async check(roomId: string, room: RoomState): Promise<SeatCheckOutcome> {
    // The reconciliation check may have found an owner that no callback reported, so register the room's owners as participants.
    await this.deps.presence.addParticipants(roomId, [...new Set(listOwners(room.facts))])
    const life = findLife(room, room.life?.life)
    if (room.life?.status !== 'active' || !life) {
      return 'skipped'
    }
    const observation = await this.observe(this.deps.live, roomId)
    return typeof observation === 'string' ? observation : this.record(roomId, life, observation, 0)
  }

  async checkInBackground(room: RoomState, roomRead: Observation, gracePeriod: GracePeriod): Promise<void> {
    const { roomId } = roomRead
    const lifeNumber = room.life?.life
    const life = findLife(room, lifeNumber)
    const observation = life && (await this.observe(this.deps.backgroundLive, roomId))
    if (!life || typeof observation !== 'object') {
      return
    }
    const { seatEvents } = await this.deps.streams.load(roomId, selectLife(life))
    const differences = findSeatDifferences(life, [...seatEvents.values()], observation, gracePeriod.ms)
    if (differences.seats.length === 0) {
      return this.rememberIfComplete(roomId, differences, observation, gracePeriod.ms)
    }
    await gracePeriod.add(roomId, JSON.stringify(differences.seats), async (isOutdated) => {
      const currentRoom = await this.deps.ledger.loadCurrent(roomId, { read: roomRead, graceMs: gracePeriod.ms })
      const currentLife = findLife(currentRoom, lifeNumber)
      // The room may have ended since the read, but then the loss still affects its time on air.
      const readEndedAt = getLatestReadTime(observation)
      const lifeChanges = findLifeChangesNearRead(currentRoom, roomRead, gracePeriod.ms)
      if (currentLife && lifeChanges.every(({ metadata }) => metadata.occurredAt > readEndedAt) && !(await isOutdated())) {
        await this.record(roomId, currentLife, observation, gracePeriod.ms)
      }
      return undefined
    })
  }

  private async observe(live: SeatReconcilerDeps['live'], roomId: string): Promise<SeatObservation | 'unanswered' | 'skipped'> {
    const { ledger, streams } = this.deps
    const [previousCheck, knownRevision] = await Promise.all([ledger.unchangedChecks.get(roomId, 'seats'), streams.getRevision(roomId)])
    const { response, times } = await timeRead(this.deps, () => live.getSeatList({ roomId }))
    if (response.outcome !== 'ok') {
      return 'unanswered'
    }
    return isClockFarAhead(this.deps)
      ? 'skipped'
      : { ...times, knownRevision, seats: response.seats, previousCheckAt: previousCheck?.observedAt }
  }

  /** If the ledger now has every seat of the read, its time becomes the earliest possible time of the next difference that is found. */
  private async rememberIfComplete(roomId: string, { isComplete }: SeatDifferences, read: SeatObservation, graceMs: number): Promise<void> {
    if (isComplete) {
      const observedAt = addMilliseconds(getEarliestReadTime(read), -graceMs)
      await this.deps.ledger.unchangedChecks.remember(roomId, 'seats', { observedAt, checkedAt: read.sentAt, fields: [] })
    }
  }

  private async record(roomId: string, life: CheckedLife, observation: SeatObservation, graceMs: number): Promise<SeatCheckOutcome> {
    const { streams, presence } = this.deps
    const compare = ({ seatEvents }: OnAirState): SeatDifferences =>
      findSeatDifferences(life, [...seatEvents.values()], observation, graceMs)
    const { seats, lastKnownAt } = compare(await streams.load(roomId, selectLife(life)))
    // The report comes first, because no later check would find this loss again.
    if (seats.length > 0) {
      const after = maxTimestamp(lastKnownAt ?? '', life.createdAfter)
      const from = after === '' ? -Infinity : Date.parse(after) - getClockOffsetMs(this.deps)
      await this.deps.reportLoss({ from, to: Date.parse(observation.sentAt) })
    }
    const { written } = await streams.append(roomId, (state) => toFindings(roomId, observation, compare(state)), selectLife(life))
    const remaining = compare(await streams.load(roomId, selectLife(life)))
    if (remaining.seats.length === 0) {
      await this.rememberIfComplete(roomId, remaining, observation, graceMs)
    }
    if (written.length === 0) {
      return 'unchanged'
    }
    await presence.addParticipants(roomId, [...(await streams.loadSeatHolders(roomId))])
    return 'changed'
  }
}

/** A finding has the latest possible time of its read. A callback that was on its way then sorts before it, and leaves it without effect. */
const toFindings = (roomId: string, read: SeatObservation, { seats, lastKnownAt }: SeatDifferences): readonly NewOnAirEvent[] => {
  const metadata = {
    occurredAt: getLatestReadTime(read),
    ...(lastKnownAt !== null && { occurredAfter: lastKnownAt }),
    timeSource: 'observed',
    source: 'reconciliation',
    actor: ledgerActor,
  } as const
  const id = deriveId('seats', roomId, read.sentAt, JSON.stringify(seats))
  return seats.length === 0 ? [] : [{ id, type: 'SeatsChanged', data: { roomId, seats }, metadata }]
}

interface CheckedLife extends RoomLifeBounds {
  /** The vendor's `CreateTime`, or an empty string. If the create callback was lost, nothing else says how old the room is. */
  readonly createdAfter: string
}

const findLife = (room: RoomState, lifeNumber: number | undefined): CheckedLife | undefined => {
  const life = findRecentLifeBounds(room, lifeNumber)
  if (!life) {
    return undefined
  }
  const createdAfter = room.facts
    .map(({ metadata }) => metadata.roomCreatedAt ?? '')
    .filter((createdAt) => createdAt <= (life.startedAt ?? life.startedWithin!.by))
    .reduce(maxTimestamp, '')
  return { ...life, createdAfter }
}

const selectLife = (life: RoomLifeBounds) => ({ since: getTimeRangeOfLife(life).from ?? '' })
