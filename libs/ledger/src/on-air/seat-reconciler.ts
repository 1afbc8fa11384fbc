import { isDeepStrictEqual } from 'node:util'
import type { LiveEngineClient } from '#live-engine'
import {
  buildBroadcasts,
  findSeatDifferences,
  getTimeRangeOfLife,
  type RoomLifeBounds,
  ledgerActor,
  type RoomState,
  type SeatObservation,
} from '#room'
import type { UnchangedRoomCache } from '../rooms/unchanged-checks.js'
import { deriveId } from '../common/envelope.js'
import type { SeatCheck, SeatCheckOutcome } from '../reconciliation/seat-check.js'
import { findVendorTimeIfAhead } from '../common/wrong-clock.js'
import type { PresenceFilter } from './presence-filter.js'
import type { NewOnAirEvent, OnAirState, OnAirStreamStore } from './on-air-streams.js'
import { listOwners } from './participants.js'

export interface SeatReconcilerDeps {
  readonly live: Pick<LiveEngineClient, 'getSeatList' | 'getClockReading'>
  readonly backgroundLive: SeatReconcilerDeps['live']
  readonly streams: OnAirStreamStore
  readonly presence: Pick<PresenceFilter, 'addParticipants'>
  readonly unchangedChecks: UnchangedRoomCache
  readonly now: () => string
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
    const observation = await this.observe(this.deps.live, roomId, room)
    return typeof observation === 'string' ? observation : this.record(roomId, room, observation)
  }

  /**
   * A response can show a change that happened after the request began. Recording it would date it before its own callback, which looks
   * like a lost report. The scan therefore records a difference only if a second request returns the same seats.
   */
  async checkInBackground(roomId: string, room: RoomState): Promise<SeatCheckOutcome> {
    const first = await this.observe(this.deps.backgroundLive, roomId, room)
    if (typeof first === 'string') {
      return first
    }
    if (await this.rememberIfUnchanged(roomId, room, first)) {
      return 'unchanged'
    }
    const second = await this.observe(this.deps.backgroundLive, roomId, room)
    if (typeof second === 'string') {
      return second
    }
    return isDeepStrictEqual(first.seats, second.seats) ? this.record(roomId, room, second) : 'unchanged'
  }

  private async observe(
    live: SeatReconcilerDeps['live'],
    roomId: string,
    room: RoomState,
  ): Promise<SeatObservation | 'unanswered' | 'skipped'> {
    if (room.life?.status !== 'active') {
      return 'skipped'
    }
    const previousCheckAt = (await this.deps.unchangedChecks.get(roomId, 'seats'))?.observedAt
    const observedAt = this.deps.now()
    const response = await live.getSeatList({ roomId })
    if (response.outcome !== 'ok') {
      return 'unanswered'
    }
    return findVendorTimeIfAhead(live, observedAt) === undefined ? { seats: response.seats, observedAt, previousCheckAt } : 'skipped'
  }

  /**
   * Returns true if the vendor's seats match the ledger's. The time of this check then becomes the earliest possible time of the next
   * difference that is found. A response that a newer seat event has made stale does not count as a match.
   */
  private async rememberIfUnchanged(roomId: string, room: RoomState, observation: SeatObservation): Promise<boolean> {
    const life = getCurrentLife(roomId, room)
    const { seatEvents } = await this.deps.streams.load(roomId, selectLife(life))
    const differences = findSeatDifferences(life, [...seatEvents.values()], observation)
    if (differences === 'stale' || differences.seats.length > 0) {
      return false
    }
    await this.deps.unchangedChecks.remember(roomId, 'seats', { observedAt: observation.observedAt, fields: [] })
    return true
  }

  private async record(roomId: string, room: RoomState, observation: SeatObservation): Promise<SeatCheckOutcome> {
    const { observedAt } = observation
    const life = getCurrentLife(roomId, room)
    const decide = ({ seatEvents }: OnAirState): readonly NewOnAirEvent[] => {
      const differences = findSeatDifferences(life, [...seatEvents.values()], observation)
      if (differences === 'stale' || differences.seats.length === 0) {
        return []
      }
      const { seats, lastKnownAt } = differences
      const metadata = {
        occurredAt: observedAt,
        ...(lastKnownAt !== null && { occurredAfter: lastKnownAt }),
        timeSource: 'observed',
        source: 'reconciliation',
        actor: ledgerActor,
      } as const
      return [{ id: deriveId('seats', roomId, observedAt, JSON.stringify(seats)), type: 'SeatsChanged', data: { roomId, seats }, metadata }]
    }
    const { written } = await this.deps.streams.append(roomId, decide, selectLife(life))
    if (written.length === 0) {
      await this.rememberIfUnchanged(roomId, room, observation)
      return 'unchanged'
    }
    await this.deps.unchangedChecks.remember(roomId, 'seats', { observedAt, fields: [] })
    await this.deps.presence.addParticipants(roomId, [...(await this.deps.streams.loadSeatHolders(roomId))])
    return 'changed'
  }
}

const getCurrentLife = (roomId: string, room: RoomState) => {
  const [current, previous] = buildBroadcasts(roomId, room).toReversed()
  return { ...current!, previousEnd: previous?.endedAt ?? previous?.endedWithin?.by }
}

const selectLife = (life: RoomLifeBounds) => ({ since: getTimeRangeOfLife(life).from ?? '' })
