/** The two halves of a check by the drift scan: the read, and the recording of its finding once the grace period has passed. */
import { decideDrift, findDrift, getOpenOperations, isBackfilled, type Observation, type RecordedFact, type RoomState } from '#room'
import { isClockFarAhead } from '../common/vendor-time.js'
import type { GracePeriod } from './grace-period.js'
import { fetchRoomObservation, recordDecision, rememberUnchanged, type BackgroundReconciliationDeps } from './reconcile-room.js'

export interface DriftCheckDeps extends Omit<BackgroundReconciliationDeps, 'mayRecordAsGone' | 'graceMs'> {
  readonly gracePeriod: GracePeriod
}

/** Rooms with imported events are not reconciled until the import ends. */
const isBeingImported = async ({ isImporting }: DriftCheckDeps, room: RoomState): Promise<boolean> => isBackfilled(room) && isImporting()

/**
 * Reads a room and compares it with the ledger, without storing an event.
 * @param isEligible Called once the room's mutex is acquired.
 * @returns the outcome `skipped` if the room is not eligible, or `clock-ahead` if the local clock is wrong. A read has no `drift` if it
 *   cannot be compared.
 */
export const readDrift = (deps: DriftCheckDeps, roomId: string, isEligible: (room: RoomState) => boolean) =>
  deps.roomMutex.runExclusive(roomId, async () => {
    const { ledger, gracePeriod, hasBacklog } = deps
    const roomBefore = await ledger.loadCurrent(roomId)
    if (hasBacklog?.() || !isEligible(roomBefore) || (await isBeingImported(deps, roomBefore))) {
      return { outcome: 'skipped' } as const
    }
    const read = await fetchRoomObservation(deps, roomId, roomBefore)
    if ('failure' in read) {
      return read
    }
    if (isClockFarAhead(deps)) {
      return { outcome: 'clock-ahead' } as const
    }
    if (hasBacklog?.()) {
      return { outcome: 'skipped' } as const
    }
    const room = await ledger.loadCurrent(roomId, { read, graceMs: gracePeriod.ms })
    const drift = findDrift(room, read, gracePeriod.ms)
    // A check from before an open command is the better bound, should that command's callback be lost.
    if (read.exists && getOpenOperations(room).length === 0 && (drift?.kind === 'same' || drift?.kind === 'new-values')) {
      await rememberUnchanged(ledger, drift.observation, gracePeriod.ms)
    }
    return { outcome: 'read', read, drift, room } as const
  })

/** Stores what still differs after the grace period, and returns the new events. Returns undefined if nothing may be stored. */
export const recordDrift = async (deps: DriftCheckDeps, read: Observation): Promise<readonly RecordedFact[] | undefined> => {
  const { ledger, gracePeriod } = deps
  if (isClockFarAhead(deps) || (await isBeingImported(deps, await ledger.loadCurrent(read.roomId)))) {
    return undefined
  }
  const graceMs = gracePeriod.ms
  return (await recordDecision(ledger, { read, graceMs }, (room) => decideDrift(room, read, graceMs))).found
}
