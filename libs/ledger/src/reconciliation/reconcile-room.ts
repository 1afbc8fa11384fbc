import type { KeyedMutex } from '#async'
import { isRoomNotFound, type LiveEngineClient, type VendorFailure } from '#live-engine'
import {
  addMilliseconds,
  beganBefore,
  decideObservation,
  findFirstFactOfOpenLife,
  getOpenOperations,
  isBackfilled,
  type Observation,
  type RoomState,
} from '#room'
import { deriveId } from '../common/envelope.js'
import type { RoomLedger } from '../rooms/room-ledger.js'
import { findVendorTimeIfAhead, type VendorClock } from '../common/wrong-clock.js'

export interface RoomReconciliationDeps extends VendorClock {
  readonly live: LiveEngineClient
  readonly ledger: RoomLedger
  readonly now: () => string
  /** Serializes the vendor calls for each room. Commands and reconciliation checks use the same mutex. */
  readonly roomMutex: KeyedMutex
}

/** The vendor gave no clear response. */
type UnansweredCheck = { readonly outcome: 'unanswered'; readonly failure: VendorFailure }

/** Reads a room's current state from the vendor, without recording anything. */
export const fetchRoomObservation = async (
  deps: RoomReconciliationDeps,
  roomId: string,
  operationId?: string,
): Promise<Observation | UnansweredCheck> => {
  const { live, ledger, now } = deps
  const previousCheck = await ledger.unchangedChecks.get(roomId, 'room')
  const observedAt = now()
  const response = await live.getRoomInfo({ roomId })
  const eventId = (name: string): string => deriveId('observation', roomId, observedAt, operationId ?? '', name)
  const vendorTime = findVendorTimeIfAhead(deps, observedAt)
  const base = { roomId, observedAt, vendorTime, eventId, previousCheck, ...(operationId !== undefined && { operationId }) }
  if (response.outcome === 'ok') {
    const { owner, info, createdAt } = response.room
    const recordedCreateTime = createdAt && (await readRecordedCreateTime(ledger, roomId, createdAt))
    return { ...base, exists: true, ...(owner !== undefined && { owner }), info, createdAt, recordedCreateTime }
  }
  if (response.outcome === 'refused' && isRoomNotFound(response.vendor)) {
    return { ...base, exists: false }
  }
  return { outcome: 'unanswered', failure: response }
}

/** Reads the open life's own `CreateTime`, but only if the vendor's room appears to be newer than that life. */
const readRecordedCreateTime = async (ledger: RoomLedger, roomId: string, createdAt: string): Promise<string | undefined> => {
  const firstFact = beganBefore(await ledger.loadCurrent(roomId), createdAt) && findFirstFactOfOpenLife(await ledger.load(roomId))
  return firstFact ? ledger.readCreateTime(roomId, firstFact.revision) : undefined
}

/** Runs a reconciliation check: reads the room from the vendor and records any change that no callback reported. */
export const reconcileRoom = (deps: RoomReconciliationDeps, roomId: string) =>
  deps.roomMutex.runExclusive(roomId, async () => {
    const observation = await fetchRoomObservation(deps, roomId)
    return 'failure' in observation ? observation : recordObservation(deps, observation)
  })

export interface BackgroundReconciliationDeps extends RoomReconciliationDeps {
  /** Returns true while callbacks are being imported. Rooms with imported events are not reconciled until the import ends. */
  readonly isImporting: () => Promise<boolean>
  /** Returns true while callbacks wait in the inbox. A check would report their changes as missing, so none starts. */
  readonly hasBacklog?: () => boolean
  /** Called if the room is active in the ledger but missing at the vendor. Returns true if it may be marked as destroyed. */
  readonly mayRecordAsGone: () => Promise<boolean>
  readonly shouldCheck?: (state: RoomState) => boolean
  readonly decide?: typeof decideObservation
}

/** Returns true if the room has no open operation and no recent event. Otherwise, more callbacks may be in flight. */
export const isRoomQuiet = (state: RoomState, now: string, quietMs: number): boolean =>
  state.heardAt <= addMilliseconds(now, -quietMs) && getOpenOperations(state).length === 0

/**
 * Runs a reconciliation check that no client requested. Whether the room should be checked is decided after the room's mutex is acquired.
 * @returns the outcome `skipped` if the room is not eligible, `clock-ahead` if the local clock is wrong, or `missing` if the vendor did not
 *   find the room and it may not be marked as destroyed yet
 */
export const reconcileInBackground = (deps: BackgroundReconciliationDeps, roomId: string) =>
  deps.roomMutex.runExclusive(roomId, async () => {
    const { ledger, isImporting, shouldCheck = () => true, decide, mayRecordAsGone } = deps
    const room = await ledger.loadCurrent(roomId)
    if (deps.hasBacklog?.() || !shouldCheck(room) || (isBackfilled(room) && (await isImporting()))) {
      return { outcome: 'skipped' } as const
    }
    const observation = await fetchRoomObservation(deps, roomId)
    if ('failure' in observation) {
      return observation
    }
    if (observation.vendorTime !== undefined) {
      return { outcome: 'clock-ahead' } as const
    }
    if (deps.hasBacklog?.()) {
      return { outcome: 'skipped' } as const
    }
    if (!observation.exists && room.life?.status === 'active' && !(await mayRecordAsGone())) {
      return { outcome: 'missing' } as const
    }
    return recordObservation(deps, observation, decide)
  })

/**
 * Stores the differences between the ledger and the room state that the vendor returned. In the result, `adopted` is true if the ledger
 * did not know the room before, and `found` lists the new events in order.
 */
const recordObservation = async ({ ledger }: RoomReconciliationDeps, observation: Observation, decide = decideObservation) => {
  const { result, state, appended } = await ledger.record(observation.roomId, (current) => ({
    events: decide(current, observation),
    result: { wasKnown: current.life !== undefined },
  }))
  // If a callback arrived during the vendor request, the response may be stale and does not prove that the room is unchanged.
  const wasOvertaken = state.heardAt >= observation.observedAt
  if (appended.length === 0 && observation.exists && state.life?.status === 'active' && !wasOvertaken) {
    const { roomId, observedAt, vendorTime, owner, info } = observation
    const fields = Object.entries({ ...info, owner }).flatMap(([field, value]) => (value === undefined ? [] : [field]))
    await ledger.unchangedChecks.remember(roomId, 'room', { observedAt: vendorTime ?? observedAt, fields })
  }
  const found = state.facts.filter(({ id }) => appended.includes(id)).toSorted((a, b) => a.revision - b.revision)
  return { outcome: 'checked', exists: observation.exists, adopted: !result.wasKnown && state.life !== undefined, found, state } as const
}
