import { findDrift, toDriftKey, type Drift, type Observation, type RecordedFact } from '#room'
import { readDrift, recordDrift, type DriftCheckDeps } from './drift-check.js'
import type { MassDeletionGuard } from './mass-deletion-guard.js'

/**
 * The result of checking one room. `missing` means that the vendor did not find the room, but it has not been marked as destroyed yet.
 * `skipped` means that the room could not be compared, that its difference is already waiting, or that the local clock is wrong.
 */
export type DriftCheckResult = 'same' | 'different' | 'missing' | 'skipped' | 'refused' | 'unanswered'

export interface DriftFindingsDeps extends DriftCheckDeps {
  readonly deletionGuard: MassDeletionGuard
  /** Called with the result of each check and the events that it stored. A difference has its result only after the grace period. */
  readonly onCheck: (result: DriftCheckResult, roomId: string, found: readonly RecordedFact[]) => void
}

/** Takes the drift scan's reads through the grace period. A missing room must also pass the mass deletion guard and a second read. */
export class DriftFindings {
  /** The missing rooms whose grace period has not passed. */
  private readonly newlyMissing = new Set<string>()

  constructor(private readonly deps: DriftFindingsDeps) {}

  get awaitsDestroyCallbacks(): boolean {
    return this.newlyMissing.size > 0
  }

  /** @param hasWaited True for a room of a hold, which an earlier read has already found missing. */
  async add(read: Observation, drift: Drift | undefined, hasWaited: boolean): Promise<void> {
    const { gracePeriod, deletionGuard, onCheck } = this.deps
    const { roomId } = read
    // A later read decides whether the room exists.
    gracePeriod.cancel(roomId, toDriftKey(read.exists ? 'missing' : 'new-values'))
    if (read.exists) {
      this.newlyMissing.delete(roomId)
    }
    if (!drift || drift.kind === 'same') {
      return onCheck(drift ? 'same' : 'skipped', roomId, [])
    }
    if (drift.kind !== 'missing') {
      const wasAdded = await gracePeriod.add(roomId, drift.key, async (isOutdated) => this.record(read, !(await isOutdated())))
      return wasAdded ? undefined : onCheck('skipped', roomId, [])
    }
    if (hasWaited && (await deletionGuard.takePermission(roomId))) {
      return this.record(read, true)
    }
    await deletionGuard.recordMissing(roomId)
    if (await gracePeriod.add(roomId, drift.key, (isOutdated) => this.settleMissingRoom(read, isOutdated))) {
      this.newlyMissing.add(roomId)
    }
    onCheck('missing', roomId, [])
  }

  private async settleMissingRoom(read: Observation, isOutdated: () => Promise<boolean>): Promise<'wait' | undefined> {
    const { ledger, gracePeriod, deletionGuard } = this.deps
    const { roomId } = read
    if (this.newlyMissing.has(roomId)) {
      const room = await ledger.loadCurrent(roomId, { read, graceMs: gracePeriod.ms }).finally(() => this.newlyMissing.delete(roomId))
      if (findDrift(room, read, gracePeriod.ms)?.kind !== 'missing') {
        deletionGuard.recordPresent(roomId)
        return undefined
      }
    }
    if (deletionGuard.isUndecided(roomId)) {
      return 'wait'
    }
    return deletionGuard.hasPermission(roomId) ? this.recordIfStillMissing(read, isOutdated) : undefined
  }

  /**
   * Reads a missing room again, because no callback would contradict a wrong "not found". Records the first read if the room is still
   * missing, or has been created again. If the vendor fails, the next scan finds a real loss again.
   */
  private async recordIfStillMissing(firstRead: Observation, isOutdated: () => Promise<boolean>): Promise<'wait' | undefined> {
    const { deletionGuard, hasBacklog, onCheck } = this.deps
    const { roomId } = firstRead
    const result = await readDrift(this.deps, roomId, ({ life }) => life?.status === 'active')
    if (result.outcome === 'unanswered') {
      const { failure } = result
      const isHeldByRateLimit = failure.outcome === 'held' && failure.cause === 'busy'
      if (isHeldByRateLimit) {
        return 'wait'
      }
      onCheck(failure.outcome === 'refused' ? 'refused' : 'unanswered', roomId, [])
      return undefined
    }
    if (result.outcome !== 'read') {
      return hasBacklog?.() ? 'wait' : undefined
    }
    if (result.read.exists && result.drift?.kind !== 'new-life') {
      deletionGuard.recordPresent(roomId)
      return undefined
    }
    return (await deletionGuard.takePermission(roomId)) ? this.record(firstRead, !(await isOutdated())) : undefined
  }

  private async record(read: Observation, isCurrent: boolean): Promise<undefined> {
    const found = isCurrent ? await recordDrift(this.deps, read) : undefined
    if (!found) {
      this.deps.onCheck('skipped', read.roomId, [])
      return undefined
    }
    // `RoomObserved` alone only adds the fields that no callback has.
    const isDifferent = found.some(({ type }) => type !== 'RoomObserved')
    this.deps.onCheck(isDifferent ? 'different' : 'same', read.roomId, isDifferent ? found : [])
    return undefined
  }
}
