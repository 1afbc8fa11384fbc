import { createNonRoomEvent, AggregateStore, type EventStore, type JsonObject, type RecordedEvent } from '#store'
import type { Requester } from '#room'

const driftStream = 'drift'
/** An event names at most so many rooms; EventStoreDB takes a megabyte. More are asked about when these are answered. */
export const maxRoomsPerHold = 5_000
/** Milliseconds: rooms that have not been looked at by then need another decision. */
const acceptedForMs = 24 * 3_600_000

export const driftDecisions = ['accept', 'discard'] as const
export type DriftDecision = (typeof driftDecisions)[number]

/** Findings of a walk when it was held. */
export interface DriftFindings {
  /** How many rooms the vendor did not show. */
  readonly missing: number
  /** How many were looked at within the hour. */
  readonly looked: number
  /** All that are missing. An answer is about them, and no others. */
  readonly roomIds: readonly string[]
}

/**
 * `running`: a room that is missing is recorded as gone. `held`: none is. `accepted`: an administrator has said that they are gone,
 * so each of them is looked at again, and recorded where it still is missing.
 */
export interface DriftState {
  readonly state: 'running' | 'held' | 'accepted'
  /** The latest hold; null when there never was one. */
  readonly hold: (DriftFindings & { readonly since: string }) | null
  /** The administrator's answer. */
  readonly decision: { readonly decision: DriftDecision; readonly at: string; readonly by: JsonObject } | null
}

const initial: DriftState = { state: 'running', hold: null, decision: null }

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
 * Decides if rooms that the vendor does not show may be recorded as gone. The decision stands in the store: a restart changes nothing, and
 * all instances see the same.
 * @param now RFC 3339
 */
export const createDriftHold = (store: EventStore, now: () => string) => {
  const handler = new AggregateStore<DriftState>({
    store,
    initialState: () => initial,
    evolve: (state, events) => events.reduce(evolve, state),
  })
  const asOfNow = (state: DriftState): DriftState =>
    state.state === 'accepted' && Date.parse(now()) - Date.parse(state.decision!.at) > acceptedForMs
      ? { ...state, state: 'running' }
      : state
  /** Appends where the state is this one. @returns whether it did */
  const change = async (from: DriftState['state'], type: string, data: JsonObject, since?: string): Promise<boolean> => {
    const { result } = await handler.handle(driftStream, (state) => {
      const applies = asOfNow(state).state === from && (since === undefined || since === state.hold?.since)
      return { events: applies ? [createNonRoomEvent(type, data, now())] : [], result: applies }
    })
    return result
  }

  return {
    /** @throws StoreUnavailable */
    read: async (): Promise<DriftState> => asOfNow((await handler.load(driftStream)).state),
    /** @returns false when another instance was faster. @throws StoreUnavailable */
    hold: ({ roomIds, looked }: Omit<DriftFindings, 'missing'>): Promise<boolean> => {
      const named = roomIds.slice(0, maxRoomsPerHold)
      return change('running', 'DriftHeld', { missing: named.length, looked, roomIds: named })
    },
    /**
     * @param since of the hold that is answered; default: the latest
     * @returns false when that is not held. @throws StoreUnavailable
     */
    decide: (decision: DriftDecision, by: Requester, since?: string): Promise<boolean> =>
      change('held', 'DriftDecided', { decision, by: { ...by } }, since),
    /** Ends the state `accepted`. @throws StoreUnavailable */
    resume: (): Promise<boolean> => change('accepted', 'DriftResumed', {}),
  }
}
export type DriftHold = ReturnType<typeof createDriftHold>
