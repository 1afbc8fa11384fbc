import { PeriodicTask } from '#async'
import type { VendorRoom } from '#live-engine'
import { isBriefRestart, type GapSpan, type RoomState, type TimeSpan } from '#room'
import { reconcileInBackground, type BackgroundReconciliationDeps } from '../reconciliation/reconcile-room.js'

export interface GapRecoveryDeps extends BackgroundReconciliationDeps {
  readonly findGaps: (span: TimeSpan) => readonly GapSpan[]
  /** Returns false while the ledger's view of the rooms cannot be compared with the vendor's. */
  readonly isReady: () => Promise<boolean>
  readonly hurryDriftScan: () => void
  /** Callbacks that are younger than this may still arrive, for example from a proxy that held them. */
  readonly quietMs: number
  readonly onAdopted: (roomId: string) => void
  readonly onError: (error: Error) => void
}

const pollIntervalMs = 1_000
/** Each search reads the vendor's whole list, so a series of gaps or failures must not start one every second. */
const searchIntervalMs = 30_000
/** At startup, an older gap is assumed to have been handled by an earlier process. */
const recentGapMs = 3_600_000
/** The vendor's maximum. */
const pageSize = 20
/** The vendor reports the creation time in whole seconds. */
const createTimePrecisionMs = 1_000

const isUnknownOrDestroyed = ({ life }: RoomState): boolean => life?.status !== 'active'

/** Looks for what a coverage gap hid. It speeds up the drift scan, and adopts the public rooms that were created during a gap. */
export class GapRecovery {
  private readonly task: PeriodicTask
  private handledGaps = new Set<string>()
  private nextSearchAt = 0

  constructor(private readonly deps: GapRecoveryDeps) {
    this.task = new PeriodicTask({ intervalMs: pollIntervalMs, run: (signal) => this.handleNewGaps(signal), onError: deps.onError })
  }

  start(): void {
    this.task.start()
  }

  stop(): Promise<void> {
    return this.task.stop()
  }

  private async handleNewGaps(signal: AbortSignal): Promise<void> {
    const { findGaps, now, quietMs, hasBacklog, isReady, hurryDriftScan } = this.deps
    const settledAt = Date.parse(now()) - quietMs
    // The gap of a silent instance can stay open for a day, so it is handled when it appears, and again when it ends.
    const gaps = findGaps({ from: -Infinity, to: settledAt }).filter(({ to }) => to <= settledAt || to === Infinity)
    const newGaps = gaps.filter((gap) => !this.handledGaps.has(toKey(gap)))
    if (newGaps.length === 0 || performance.now() < this.nextSearchAt || hasBacklog?.() || !(await isReady())) {
      return
    }
    this.nextSearchAt = performance.now() + searchIntervalMs
    if (newGaps.some((gap) => !isBriefRestart(gap) && gap.to > settledAt - recentGapMs)) {
      hurryDriftScan()
    }
    if (await this.adoptPublicRooms(settledAt, signal)) {
      this.handledGaps = new Set(gaps.map(toKey))
    }
  }

  /** Returns false if the search was interrupted, and must be repeated. */
  private async adoptPublicRooms(settledAt: number, signal: AbortSignal): Promise<boolean> {
    const { deps } = this
    const wasCreatedInGap = ({ createdAt = '' }: VendorRoom): boolean => {
      const from = Date.parse(createdAt)
      return from <= settledAt && deps.findGaps({ from, to: from + createTimePrecisionMs }).length > 0
    }
    let next = ''
    do {
      const page = await deps.live.getRoomList({ next, count: pageSize })
      if (page.outcome !== 'ok') {
        return false
      }
      for (const { roomId } of page.rooms.filter(wasCreatedInGap)) {
        const result = await reconcileInBackground({ ...deps, shouldCheck: isUnknownOrDestroyed }, roomId)
        const isVendorDown = result.outcome === 'unanswered' && result.failure.outcome !== 'refused'
        if (isVendorDown || signal.aborted || deps.hasBacklog?.()) {
          return false
        }
        if (result.outcome === 'checked' && result.found.length > 0) {
          deps.onAdopted(roomId)
        }
      }
      next = page.next === next ? '' : page.next
    } while (next !== '' && !signal.aborted)
    return next === ''
  }
}

const toKey = ({ from, to }: TimeSpan): string => `${from} ${to}`
