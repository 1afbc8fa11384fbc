import { yieldIfBusy } from '#async'
import { findFirstFactOfOpenLife, type GapSpan, type TimeSpan } from '#room'
import { getClockOffsetMs } from '../common/vendor-time.js'
import type { RoomReconciliationDeps } from './reconcile-room.js'

export interface GapEvidenceDeps extends Pick<RoomReconciliationDeps, 'ledger' | 'live' | 'vendorClock'> {
  readonly findGaps: (span: TimeSpan) => readonly GapSpan[]
}

export interface GapExplanation {
  /** The missing rooms that may have ended during a coverage gap. */
  readonly roomIds: readonly string[]
  readonly unexplainedCount: number
}

/**
 * Tells rooms that ended during a coverage gap from rooms that are missing because the service calls the wrong application. A gap explains
 * the rooms that were last seen before its end, once the vendor has proved to be the right application. Times are Unix milliseconds.
 */
export class GapEvidence {
  /** Null for a room that has ended. */
  private lastSeenTimes = new Map<string, number | null>()

  constructor(private readonly deps: GapEvidenceDeps) {}

  /** Call this when a room goes missing, because it may have been seen since it was last missing. */
  forget(roomId: string): void {
    this.lastSeenTimes.delete(roomId)
  }

  /**
   * Returns undefined if no gap explains any of the missing rooms, or if the vendor does not confirm `knownRoomId`. It records nothing.
   * @throws StoreUnavailableError
   */
  async explain(missingRoomIds: readonly string[], knownRoomId: string): Promise<GapExplanation | undefined> {
    const gaps = missingRoomIds.length === 0 ? [] : this.deps.findGaps({ from: -Infinity, to: Infinity })
    if (gaps.length === 0) {
      return undefined
    }
    const gapEnds = gaps.map(({ to }) => to).toSorted((a, b) => a - b)
    const rooms = await this.readLastSeenTimes(missingRoomIds)
    const candidates = rooms.filter(({ lastSeenAt }) => lastSeenAt < gapEnds.at(-1)!)
    const knownSince = candidates.length === 0 ? undefined : await this.confirmRoom(knownRoomId)
    if (knownSince === undefined) {
      return undefined
    }
    // A check after the gap may have adopted the known room from the wrong application, which would then confirm its own room.
    const lastEndBeforeKnown = gapEnds.findLast((end) => end <= knownSince) ?? -Infinity
    const roomIds = candidates.filter(({ lastSeenAt }) => lastSeenAt >= lastEndBeforeKnown).map(({ roomId }) => roomId)
    return roomIds.length === 0 ? undefined : { roomIds, unexplainedCount: rooms.length - roomIds.length }
  }

  /** Leaves out the rooms that have ended. Only the times of the latest call stay cached. */
  private async readLastSeenTimes(roomIds: readonly string[]): Promise<readonly { roomId: string; lastSeenAt: number }[]> {
    const times = new Map<string, number | null>()
    for (const roomId of roomIds) {
      const cachedTime = this.lastSeenTimes.get(roomId)
      times.set(roomId, cachedTime === undefined ? await this.readLastSeen(roomId) : cachedTime)
    }
    this.lastSeenTimes = times
    return [...times].flatMap(([roomId, lastSeenAt]) => (lastSeenAt === null ? [] : [{ roomId, lastSeenAt }]))
  }

  private async readLastSeen(roomId: string): Promise<number | null> {
    const { ledger } = this.deps
    await yieldIfBusy()
    const [{ life }, check] = await Promise.all([ledger.loadCurrent(roomId), ledger.unchangedChecks.get(roomId, 'room')])
    // Gaps are on our clock.
    const checkedAt = check ? Date.parse(check.checkedAt ?? check.observedAt) : -Infinity
    return life?.status === 'active' ? Math.max(Date.parse(life.updatedAt) - getClockOffsetMs(this.deps), checkedAt) : null
  }

  /**
   * Returns since when the ledger has known the room's `CreateTime`, or undefined unless the vendor reports the same one. A callback can
   * only come from the right application, so its `CreateTime` counts as always known.
   */
  private async confirmRoom(roomId: string): Promise<number | undefined> {
    const { ledger, live } = this.deps
    const response = await live.getRoomInfo({ roomId })
    const createdAt = response.outcome === 'ok' ? response.room.createdAt : undefined
    const firstFact = createdAt === undefined ? undefined : findFirstFactOfOpenLife(await ledger.load(roomId))
    if (!firstFact) {
      return undefined
    }
    const { type, revision, metadata } = firstFact
    const secondOfCreate = type === 'RoomCreated' ? metadata.occurredAt.replace(/\.\d+Z$/, '.000Z') : undefined
    if (((await ledger.readCreateTime(roomId, revision)) ?? secondOfCreate) !== createdAt) {
      return undefined
    }
    return metadata.source === 'callback' ? -Infinity : Date.parse(metadata.recordedAt)
  }
}
