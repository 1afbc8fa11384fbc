import type { KeyedMutex } from '#async'
import { isRoomNotFound, type LiveEngineClient, type VendorFailure } from '#live-engine'
import { beganBefore, decideObservation, findFirstFactOfOpenLife, isBackfilled, type Observation, type RoomState } from '#room'
import { deriveId } from '../envelope.js'
import type { RoomLedger } from '../room-ledger.js'

export interface RoomReconciliationDeps {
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
  { live, ledger, now }: RoomReconciliationDeps,
  roomId: string,
  operationId?: string,
): Promise<Observation | UnansweredCheck> => {
  const observedAt = now()
  const response = await live.getRoomInfo({ roomId })
  const eventId = (name: string): string => deriveId('observation', roomId, observedAt, operationId ?? '', name)
  const previousCheck = ledger.unchangedChecks.get(roomId)
  const base = { roomId, observedAt, eventId, previousCheck, ...(operationId !== undefined && { operationId }) }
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

/**
 * Runs a reconciliation check that no client requested. Whether the room should be checked is decided after the room's mutex is acquired.
 * @returns the outcome `skipped` if the room is not eligible, or `missing` if the vendor did not find the room and it may not be marked as
 *   destroyed yet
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
    ledger.unchangedChecks.remember(observation)
  }
  const found = state.facts.filter(({ id }) => appended.includes(id)).toSorted((a, b) => a.revision - b.revision)
  return { outcome: 'checked', exists: observation.exists, adopted: !result.wasKnown && state.life !== undefined, found, state } as const
}
