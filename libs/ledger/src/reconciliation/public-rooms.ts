import { msUntilNextSecond, PeriodicTask } from '#async'
import type { RoomIndex } from '#index'
import { toDriftKey } from '#room'
import { getClockOffsetMs } from '../common/vendor-time.js'
import { readDrift, recordDrift, type DriftCheckDeps } from './drift-check.js'

export interface PublicRoomScanDeps extends DriftCheckDeps, Pick<RoomIndex, 'countActive'> {
  /** The drift scan's rate, in rooms per second. 0 disables the scan. */
  readonly rate: number
  /** The shortest time between two readings of the list, in milliseconds. Default: 5 s. */
  readonly minListIntervalMs?: number | undefined
  /** Returns when coverage was first recorded. Only an administrator adopts older rooms. */
  readonly getCoveredSince: () => string | null
  /** Returns false while the ledger's view of the rooms cannot be compared with the vendor's. */
  readonly isReady: () => Promise<boolean>
  /** @param createdAt In Unix milliseconds, by our clock. */
  readonly onAdopted: (roomId: string, createdAt: number) => void
  readonly onError: (error: Error) => void
}

const defaultMinListIntervalMs = 5_000
/** On average, reading the list adds at most this share to the drift scan's calls. */
const shareOfRate = 0.1
/** The vendor's maximum. */
const pageSize = 20

/** The part of the drift scan that reads the vendor's list of public rooms, and adopts those whose create callback was lost. */
export class PublicRoomScan {
  private readonly task: PeriodicTask
  private nextListAt = 0

  constructor(private readonly deps: PublicRoomScanDeps) {
    this.task = new PeriodicTask({ intervalMs: msUntilNextSecond, run: (signal) => this.step(signal), onError: deps.onError })
  }

  start(): void {
    if (this.deps.rate > 0) {
      this.task.start()
    }
  }

  stop(): Promise<void> {
    return this.task.stop()
  }

  private async step(signal: AbortSignal): Promise<void> {
    if (performance.now() < this.nextListAt || !(await this.deps.isReady())) {
      return
    }
    // If an adoption fails, the next reading of the list finds the room again.
    for (const [roomId, createdAt] of await this.listUnknownRooms(signal)) {
      if (signal.aborted || !(await this.deps.isReady())) {
        return
      }
      await this.check(roomId, createdAt)
    }
  }

  /**
   * Returns the creation times of the listed rooms that are not open in the ledger, by our clock. The list is ordered by viewers, so one
   * reading can miss a room that moves between pages.
   */
  private async listUnknownRooms(signal: AbortSignal): Promise<ReadonlyMap<string, number>> {
    const { live, rate, countActive, getCoveredSince, gracePeriod, minListIntervalMs = defaultMinListIntervalMs } = this.deps
    const since = Date.parse(getCoveredSince() ?? '')
    const createTimes = new Map<string, number>()
    const usedCursors = new Set<string>()
    // The cursor after the last page is empty, like the first.
    for (let next = ''; !usedCursors.has(next) && !signal.aborted;) {
      usedCursors.add(next)
      const page = await live.getRoomList({ next, count: pageSize })
      this.nextListAt = performance.now() + Math.max(minListIntervalMs, (1000 * usedCursors.size) / (rate * shareOfRate))
      // A cursor may never end, so an empty page ends the list too.
      if (page.outcome !== 'ok' || page.rooms.length === 0) {
        break
      }
      for (const { roomId, createdAt = '' } of page.rooms) {
        const createTime = Date.parse(createdAt) - getClockOffsetMs(this.deps)
        if (createTime >= since && countActive([roomId]) === 0 && !gracePeriod.has(roomId, toDriftKey('new-life'))) {
          createTimes.set(roomId, createTime)
        }
      }
      next = page.next
    }
    return createTimes
  }

  private async check(roomId: string, createdAt: number): Promise<void> {
    const { deps } = this
    const result = await readDrift(deps, roomId, ({ life }) => life?.status !== 'active')
    if (result.outcome !== 'read' || result.drift?.kind !== 'new-life') {
      return
    }
    await deps.gracePeriod.add(roomId, result.drift.key, async (isOutdated) => {
      if (!(await isOutdated()) && (await deps.isReady()) && (await recordDrift(deps, result.read))?.length) {
        deps.onAdopted(roomId, createdAt)
      }
      return undefined
    })
  }
}
