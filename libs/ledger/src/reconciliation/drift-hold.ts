import { createNonRoomEvent, AggregateStore, type EventStore, type JsonObject, type RecordedEvent } from '#store'
import type { Requester } from '#room'

const driftStream = 'drift'
/**
 * The maximum number of rooms that an administrator is asked to approve in one mass deletion. The limit keeps the event below
 * EventStoreDB's 1 MB limit. Any remaining rooms are submitted for approval after an administrator has decided on the current ones.
 */
export const maxRoomsPerMassDeletion = 5_000
/**
 * An administrator's approval of a mass deletion expires after this long. Rooms that have not been rechecked by then need a new approval.
 */
const acceptanceTtlMs = 24 * 3_600_000

export const massDeletionDecisions = ['accept', 'discard'] as const
export type MassDeletionDecision = (typeof massDeletionDecisions)[number]

/** The drift scan's results at the time it was paused because too many rooms were missing. */
export interface MissingRoomsReport {
  /** The number of rooms that the vendor reported as not found. */
  readonly missing: number
  /** The number of rooms that were checked in the preceding hour. */
  readonly looked: number
  /** The IDs of the missing rooms. The administrator's decision applies only to these rooms. */
  readonly roomIds: readonly string[]
}

/**
 * The state of the drift scan.
 * `running`: rooms that are missing at the vendor are marked as destroyed.
 * `held`: too many rooms are missing, so none are marked as destroyed until an administrator approves or discards the deletion, or
 *   a coverage gap explains it.
 * `accepted`: the deletion was approved. Each room is checked again, and is marked as destroyed if it is still missing.
 */
export interface DriftScanState {
  readonly state: 'running' | 'held' | 'accepted'
  /** Details of the most recent pause caused by too many missing rooms, or null if the scan has never been paused. */
  readonly hold: (MissingRoomsReport & { readonly since: string }) | null
  /** Whether the administrator approved or discarded the latest mass deletion, or null if there is no decision yet. */
  readonly decision: { readonly decision: MassDeletionDecision; readonly at: string; readonly by: JsonObject } | null
}

const initialState: DriftScanState = { state: 'running', hold: null, decision: null }

const evolve = (state: DriftScanState, { type, data, metadata }: RecordedEvent): DriftScanState => {
  const at = String(metadata['recordedAt'])
  if (type === 'DriftHeld') {
    return { state: 'held', hold: { since: at, ...(data as unknown as MissingRoomsReport) }, decision: null }
  }
  if (type === 'DriftResumed') {
    return { ...state, state: 'running' }
  }
  if (type !== 'DriftDecided') {
    return state
  }
  const { decision, by } = data as { decision: MassDeletionDecision; by: JsonObject }
  return { ...state, state: decision === 'accept' ? 'accepted' : 'running', decision: { decision, at, by } }
}

/**
 * Manages the mass-deletion hold, which prevents rooms that are missing at the vendor from being marked as destroyed. The state is in the
 * event store, so it survives restarts and is shared by all instances.
 * @param now returns the current time in RFC 3339 format
 */
export const createMassDeletionHold = (store: EventStore, now: () => string) => {
  const aggregate = new AggregateStore<DriftScanState>({
    store,
    initialState: () => initialState,
    evolve: (state, events) => events.reduce(evolve, state),
  })
  const applyExpiry = (state: DriftScanState): DriftScanState =>
    state.state === 'accepted' && Date.parse(now()) - Date.parse(state.decision!.at) > acceptanceTtlMs
      ? { ...state, state: 'running' }
      : state
  /** Appends the event only if the drift scan is in the state given by `from`. Returns true if the event was appended. */
  const transition = async (from: DriftScanState['state'], type: string, data: JsonObject, since?: string): Promise<boolean> => {
    const { result } = await aggregate.handle(driftStream, (state) => {
      const applies = applyExpiry(state).state === from && (since === undefined || since === state.hold?.since)
      return { events: applies ? [createNonRoomEvent(type, data, now())] : [], result: applies }
    })
    return result
  }

  return {
    /** @throws StoreUnavailableError */
    read: async (): Promise<DriftScanState> => applyExpiry((await aggregate.load(driftStream)).state),
    /**
     * Pauses the drift scan until an administrator reviews the missing rooms. Returns false if another instance has already paused it.
     * @throws StoreUnavailableError
     */
    hold: ({ roomIds, looked }: Omit<MissingRoomsReport, 'missing'>): Promise<boolean> => {
      const includedIds = roomIds.slice(0, maxRoomsPerMassDeletion)
      return transition('running', 'DriftHeld', { missing: includedIds.length, looked, roomIds: includedIds })
    },
    /**
     * Stores an administrator's decision to approve or discard a mass deletion.
     * @param since the start time of the hold to resolve. Default: the latest hold.
     * @returns false if that hold is not waiting for a decision
     * @throws StoreUnavailableError
     */
    decide: (decision: MassDeletionDecision, by: Requester, since?: string): Promise<boolean> =>
      transition('held', 'DriftDecided', { decision, by: { ...by } }, since),
    /**
     * Returns the drift scan to the `running` state after an approved mass deletion has been applied.
     * @throws StoreUnavailableError
     */
    resume: (): Promise<boolean> => transition('accepted', 'DriftResumed', {}),
    /**
     * Ends the hold that began at `since` without a decision. Returns false if that hold has already ended.
     * @throws StoreUnavailableError
     */
    release: (since: string): Promise<boolean> => transition('held', 'DriftResumed', {}, since),
  }
}
export type MassDeletionHold = ReturnType<typeof createMassDeletionHold>
