import { createNonRoomEvent, AggregateStore, type EventStore, type JsonObject, type RecordedEvent } from '#store'
import type { Requester } from '#room'

const driftStream = 'drift'
/** Keeps the event below EventStoreDB's 1 MB limit. Any further missing rooms go into a new hold after this one is decided. */
export const maxRoomsPerHold = 5_000
/** An acceptance expires after this long. Rooms that have not been checked by then need a new decision. */
const acceptanceTtlMs = 24 * 3_600_000

export const driftDecisions = ['accept', 'discard'] as const
export type DriftDecision = (typeof driftDecisions)[number]

/** What the drift scan had found when it was put on hold. */
export interface DriftFindings {
  /** The number of rooms that the vendor reported as not found. */
  readonly missing: number
  /** The number of rooms that were checked in the preceding hour. */
  readonly looked: number
  /** The missing rooms. A decision applies only to these rooms. */
  readonly roomIds: readonly string[]
}

/**
 * The state of the drift scan. `running`: missing rooms are recorded as gone. `held`: no room is recorded as gone until an administrator
 * decides. `accepted`: an administrator has confirmed that the rooms are gone, so each is checked again and recorded if it is still
 * missing.
 */
export interface DriftState {
  readonly state: 'running' | 'held' | 'accepted'
  /** The latest hold, or null if there has never been one. */
  readonly hold: (DriftFindings & { readonly since: string }) | null
  /** The administrator's decision on that hold. */
  readonly decision: { readonly decision: DriftDecision; readonly at: string; readonly by: JsonObject } | null
}

const initialState: DriftState = { state: 'running', hold: null, decision: null }

const evolve = (state: DriftState, { type, data, metadata }: RecordedEvent): DriftState => {
  const at = String(metadata['recordedAt'])
  if (type === 'DriftHeld') {
    return { state: 'held', hold: { since: at, ...(data as unknown as DriftFindings) }, decision: null }
  }
  if (type === 'DriftResumed') {
    return { ...state, state: 'running' }
  }
  if (type !== 'DriftDecided') {
    return state
  }
  const { decision, by } = data as { decision: DriftDecision; by: JsonObject }
  return { ...state, state: decision === 'accept' ? 'accepted' : 'running', decision: { decision, at, by } }
}

/**
 * Stores whether rooms that are missing at the vendor may be recorded as gone. The state is in the event store, so it survives restarts
 * and is shared by all instances.
 * @param now returns the current time in RFC 3339 format
 */
export const createDriftHold = (store: EventStore, now: () => string) => {
  const aggregate = new AggregateStore<DriftState>({
    store,
    initialState: () => initialState,
    evolve: (state, events) => events.reduce(evolve, state),
  })
  const applyExpiry = (state: DriftState): DriftState =>
    state.state === 'accepted' && Date.parse(now()) - Date.parse(state.decision!.at) > acceptanceTtlMs
      ? { ...state, state: 'running' }
      : state
  /** Appends the event only if the current state is `from`. Returns true if it was appended. */
  const transition = async (from: DriftState['state'], type: string, data: JsonObject, since?: string): Promise<boolean> => {
    const { result } = await aggregate.handle(driftStream, (state) => {
      const applies = applyExpiry(state).state === from && (since === undefined || since === state.hold?.since)
      return { events: applies ? [createNonRoomEvent(type, data, now())] : [], result: applies }
    })
    return result
  }

  return {
    /** @throws StoreUnavailable */
    read: async (): Promise<DriftState> => applyExpiry((await aggregate.load(driftStream)).state),
    /**
     * Puts the scan on hold. Returns false if another instance did so first.
     * @throws StoreUnavailable
     */
    hold: ({ roomIds, looked }: Omit<DriftFindings, 'missing'>): Promise<boolean> => {
      const includedIds = roomIds.slice(0, maxRoomsPerHold)
      return transition('running', 'DriftHeld', { missing: includedIds.length, looked, roomIds: includedIds })
    },
    /**
     * Records an administrator's decision.
     * @param since identifies the hold that the decision is for. Default: the latest.
     * @returns false if that hold is not waiting for a decision
     * @throws StoreUnavailable
     */
    decide: (decision: DriftDecision, by: Requester, since?: string): Promise<boolean> =>
      transition('held', 'DriftDecided', { decision, by: { ...by } }, since),
    /**
     * Returns from `accepted` to `running`.
     * @throws StoreUnavailable
     */
    resume: (): Promise<boolean> => transition('accepted', 'DriftResumed', {}),
  }
}
export type DriftHold = ReturnType<typeof createDriftHold>
