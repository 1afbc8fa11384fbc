import { PeriodicTask } from '#async'
import type { RoomIndex } from '#index'
import { decideObservation, type GapSpan, type TimeSpan } from '#room'
import { isRoomQuiet, reconcileInBackground, type BackgroundReconciliationDeps } from './reconcile-room.js'

export interface PublicRoomScanDeps extends BackgroundReconciliationDeps, Pick<RoomIndex, 'countActive'> {
  /** The drift scan's rate, in rooms per second. 0 disables the scan. */
  readonly rate: number
  /** The shortest time between two readings of the list, in milliseconds. Default: 5 s. */
  readonly minListIntervalMs?: number | undefined
  readonly findGaps: (span: TimeSpan) => readonly GapSpan[]
  /** Returns when coverage was first recorded. Only an administrator adopts older rooms. */
  readonly getCoveredSince: () => string | null
  /** Returns false while the ledger's view of the rooms cannot be compared with the vendor's. */
  readonly isReady: () => Promise<boolean>
  /** How long a callback may take to arrive, in milliseconds. */
  readonly confirmationTimeoutMs: number
  /** How long a callback that a proxy has held may take to arrive after a gap, in milliseconds. */
  readonly quietMs: number
  readonly onAdopted: (roomId: string, createdAt: string) => void
  readonly onError: (error: Error) => void
}

interface UnreportedRoom {
  readonly createdAt: string
  /** When the room was first listed, by `performance.now()`. The wait for its callback therefore depends on neither side's clock. */
  readonly listedAt: number
}

const tickMs = 1_000
const defaultMinListIntervalMs = 5_000
/** On average, reading the list adds at most this share to the drift scan's calls. */
const shareOfRate = 0.1
const minCallbackWaitMs = 5_000
/** The vendor's maximum. */
const pageSize = 20
/** The vendor reports the creation time in whole seconds. */
const createTimePrecisionMs = 1_000

/** The part of the drift scan that reads the vendor's list of public rooms, and adopts those whose create callback was lost. */
export class PublicRoomScan {
  private readonly task: PeriodicTask
  private readonly unreportedRooms = new Map<string, UnreportedRoom>()
  private nextListAt = 0

  constructor(private readonly deps: PublicRoomScanDeps) {
    this.task = new PeriodicTask({ intervalMs: tickMs, run: (signal) => this.step(signal), onError: deps.onError })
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
    if (performance.now() >= this.nextListAt && (await this.deps.isReady())) {
      await this.readList(signal)
    }
    for (const [roomId, room] of this.unreportedRooms) {
      if (!this.isCallbackOverdue(room)) {
        continue
      }
      if (signal.aborted || !(await this.deps.isReady())) {
        return
      }
      // If the adoption fails, the next reading of the list finds the room again.
      this.unreportedRooms.delete(roomId)
      await this.adopt(roomId, room)
    }
  }

  /** The list is ordered by viewers, so one reading can miss a room that moves between pages. */
  private async readList(signal: AbortSignal): Promise<void> {
    const { live, rate, countActive, getCoveredSince, minListIntervalMs = defaultMinListIntervalMs } = this.deps
    const since = getCoveredSince()
    const usedCursors = new Set<string>()
    // The cursor after the last page is empty, like the first.
    for (let next = ''; !usedCursors.has(next) && !signal.aborted;) {
      usedCursors.add(next)
      const page = await live.getRoomList({ next, count: pageSize })
      this.nextListAt = performance.now() + Math.max(minListIntervalMs, (1000 * usedCursors.size) / (rate * shareOfRate))
      // A cursor may never end, so an empty page ends the list too.
      if (page.outcome !== 'ok' || page.rooms.length === 0) {
        return
      }
      for (const { roomId, createdAt = '' } of page.rooms) {
        const isNew = since !== null && createdAt >= since && this.unreportedRooms.get(roomId)?.createdAt !== createdAt
        if (isNew && countActive([roomId]) === 0) {
          this.unreportedRooms.set(roomId, { createdAt, listedAt: performance.now() })
        }
      }
      next = page.next
    }
  }

  private isCallbackOverdue({ createdAt, listedAt }: UnreportedRoom): boolean {
    const { findGaps, now, quietMs, confirmationTimeoutMs } = this.deps
    const from = Date.parse(createdAt)
    const settledAt = Date.parse(now()) - quietMs
    const wasCreatedInPastGap = findGaps({ from, to: from + createTimePrecisionMs }).some(({ to }) => to <= settledAt)
    return performance.now() - listedAt >= (wasCreatedInPastGap ? quietMs : Math.max(confirmationTimeoutMs, minCallbackWaitMs))
  }

  private async adopt(roomId: string, { createdAt }: UnreportedRoom): Promise<void> {
    const { deps } = this
    const result = await reconcileInBackground(
      {
        ...deps,
        shouldCheck: (state) => state.life?.status !== 'active' && isRoomQuiet(state, deps.now(), deps.quietMs),
        // If the ID has been used again since it was listed, the newer create callback is not overdue yet.
        decide: (state, observation) => ((observation.createdAt ?? createdAt) > createdAt ? [] : decideObservation(state, observation)),
      },
      roomId,
    )
    if (result.outcome === 'checked' && result.exists && result.found.length > 0) {
      deps.onAdopted(roomId, createdAt)
    }
  }
}
