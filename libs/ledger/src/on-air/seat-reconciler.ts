import type { LiveEngineClient } from '#live-engine'
import { buildBroadcasts, findSeatDifferences, getTimeRangeOfLife, type RoomLifeBounds, ledgerActor, type RoomState } from '#room'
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
    return room.life?.status === 'active' ? this.compare(this.deps.live, roomId, room) : 'skipped'
  }

  async checkInBackground(roomId: string, room: RoomState): Promise<SeatCheckOutcome> {
    return room.life?.status === 'active' ? this.compare(this.deps.backgroundLive, roomId, room) : 'skipped'
  }

  private async compare(live: SeatReconcilerDeps['live'], roomId: string, room: RoomState): Promise<SeatCheckOutcome> {
    const previousCheckAt = (await this.deps.unchangedChecks.get(roomId, 'seats'))?.observedAt
    const observedAt = this.deps.now()
    const response = await live.getSeatList({ roomId })
    if (response.outcome !== 'ok') {
      return 'unanswered'
    }
    if (findVendorTimeIfAhead(live, observedAt) !== undefined) {
      return 'skipped'
    }

    const life = getCurrentLife(roomId, room)
    const findDifferences = ({ seatEvents }: OnAirState) =>
      findSeatDifferences(life, [...seatEvents.values()], { seats: response.seats, observedAt, previousCheckAt })
    const decide = (state: OnAirState): readonly NewOnAirEvent[] => {
      const differences = findDifferences(state)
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

    // A stale response confirms nothing, so it must not narrow the time range of the next change that is found.
    if (written.length > 0 || findDifferences(await this.deps.streams.load(roomId, selectLife(life))) !== 'stale') {
      await this.deps.unchangedChecks.remember(roomId, 'seats', { observedAt, fields: [] })
    }
    if (written.length === 0) {
      return 'unchanged'
    }
    await this.deps.presence.addParticipants(roomId, [...(await this.deps.streams.loadSeatHolders(roomId))])
    return 'changed'
  }
}

const getCurrentLife = (roomId: string, room: RoomState) => {
  const [current, previous] = buildBroadcasts(roomId, room).toReversed()
  return { ...current!, previousEnd: previous?.endedAt ?? previous?.endedWithin?.by }
}

const selectLife = (life: RoomLifeBounds) => ({ since: getTimeRangeOfLife(life).from ?? '' })
