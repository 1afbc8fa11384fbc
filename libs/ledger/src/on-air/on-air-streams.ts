import type { PresenceCallback, SeatsCallback } from '#live-engine'
import { currentSchemaVersion, toOnAirStreamName, type OnAirEvent, type OnAirReport, type RoomEventMetadata } from '#room'
import { AggregateStore, type EventStore, type EventToAppend, type RecordedEvent } from '#store'
import { createSalt, deriveId, encodePosition, type EnvelopeContext } from '../envelope.js'
import type { RoomLedger } from '../room-ledger.js'

/** The maximum number of seat events and presence reports to cache across all rooms. Each takes about 200 bytes. */
const maxCachedItems = 300_000

/** The state needed to decide which seat and presence events to record. It is built from the room's earlier seat and presence events. */
export interface OnAirState {
  /** The `SeatsChanged` events, keyed by ID. The stored callback bodies are omitted. */
  readonly seatEvents: Map<string, OnAirEvent>
  /** The accounts that have ever held a seat. */
  readonly seatHolders: Set<string>
  /** The deduplication keys of the recorded presence reports. Each account in a `PresenceChanged` event has its own key. */
  readonly presenceKeys: Set<string>
  /** The revision that the next event is expected to have. */
  nextRevision: number
  /** True if a read has skipped revisions, because the server hides or has removed those events. */
  hasMissingEvents: boolean
}

export type ValidOnAirCallback = SeatsCallback | PresenceCallback

export type NewOnAirEvent = OnAirReport & {
  readonly id: string
  readonly metadata: Omit<RoomEventMetadata, 'schema' | 'recordedAt' | 'salt' | 'sdkAppId'>
}

type ReportedTime = Pick<RoomEventMetadata, 'occurredAt' | 'timeSource' | 'claimedAt'>

/**
 * Builds the deduplication key for one account's presence report. The key uses the vendor's timestamp, because the receipt time differs on
 * each retry.
 */
const toPresenceKey = (account: string, { online, cause }: PresenceCallback['data'], time: ReportedTime): string => {
  const vendorTime = time.timeSource === 'received' ? time.claimedAt : time.occurredAt
  return JSON.stringify([account, online, cause, vendorTime])
}

/** Derives the ID of the event that records the reports about all of the callback's accounts. */
export const derivePresenceEventId = (callback: PresenceCallback): string => {
  const keys = callback.data.accounts.map((account) => toPresenceKey(account, callback.data, callback))
  return deriveId('presence', callback.data.roomId, ...keys.toSorted())
}

export const withAccounts = (callback: PresenceCallback, accounts: readonly string[]): PresenceCallback => ({
  ...callback,
  data: { ...callback.data, accounts },
})

const createState = (): OnAirState => ({
  seatEvents: new Map(),
  seatHolders: new Set(),
  presenceKeys: new Set(),
  nextRevision: 0,
  hasMissingEvents: false,
})

/**
 * Applies events to the state in place. Mutation is safe, because applying an event twice has no further effect, and rewriting the stream
 * clears the cache.
 */
const evolve = (state: OnAirState = createState(), events: readonly RecordedEvent[]): OnAirState => {
  for (const { revision } of events) {
    state.hasMissingEvents ||= revision > state.nextRevision
    state.nextRevision = Math.max(state.nextRevision, revision + 1)
  }
  const ownEvents = events.filter(({ foreign }) => foreign === undefined)
  for (const event of ownEvents as unknown as readonly (OnAirReport & { readonly id: string; readonly metadata: RoomEventMetadata })[]) {
    if (event.type === 'SeatsChanged') {
      const { occurredAt, recordedAt, source } = event.metadata
      state.seatEvents.set(event.id, { id: event.id, type: event.type, data: event.data, metadata: { occurredAt, recordedAt, source } })
      for (const account of listSeatHolders(event)) {
        state.seatHolders.add(account)
      }
    } else if (event.type === 'PresenceChanged') {
      for (const account of event.data.accounts) {
        state.presenceKeys.add(toPresenceKey(account, event.data, event.metadata))
      }
    }
  }
  return state
}

export const listSeatHolders = ({ data }: Pick<SeatsCallback, 'data'>): readonly string[] =>
  data.seats.flatMap(({ account }) => account ?? [])

/** Returns one item for each callback: the event to append, or undefined if the callback is a duplicate or is undefined. */
export const decideOnAirEvents = (
  state: OnAirState,
  callbacks: readonly (SeatsCallback | PresenceCallback | undefined)[],
): readonly (NewOnAirEvent | undefined)[] => {
  const keysInBatch = new Set<string>()
  return callbacks.map((callback) => {
    if (!callback) {
      return undefined
    }
    const { occurredAt, timeSource, claimedAt, ignored, actor } = callback
    const metadata = { occurredAt, timeSource, claimedAt, ...(ignored.length > 0 && { ignored }), source: 'callback', actor } as const
    if (callback.type === 'SeatsChanged') {
      const { id, type, data } = callback
      if (state.seatEvents.has(id) || keysInBatch.has(id)) {
        return undefined
      }
      keysInBatch.add(id)
      return { id, type, data, metadata: { ...metadata, callback: callback.callback } } as NewOnAirEvent
    }
    const toKey = (account: string): string => toPresenceKey(account, callback.data, callback)
    const accounts = callback.data.accounts.filter((account) => !state.presenceKeys.has(toKey(account)) && !keysInBatch.has(toKey(account)))
    if (accounts.length === 0) {
      return undefined
    }
    for (const account of accounts) {
      keysInBatch.add(toKey(account))
    }
    const report = withAccounts(callback, accounts)
    return { id: derivePresenceEventId(report), type: report.type, data: report.data, metadata } as NewOnAirEvent
  })
}

/** Loads and appends to the `onAir-` streams, with optimistic concurrency. */
export class OnAirStreamStore {
  private readonly aggregates: AggregateStore<OnAirState | undefined>
  private readonly ledger: RoomLedger
  private readonly stamp: EnvelopeContext

  constructor(store: EventStore, ledger: RoomLedger, stamp: EnvelopeContext) {
    this.ledger = ledger
    this.stamp = stamp
    this.aggregates = new AggregateStore<OnAirState | undefined>({
      store,
      initialState: () => undefined,
      evolve,
      weigh: (state) => (state ? state.seatEvents.size + state.presenceKeys.size : 0),
      maxWeight: maxCachedItems,
    })
  }

  async load(roomId: string): Promise<OnAirState> {
    const { state } = await this.aggregates.load(toOnAirStreamName(roomId))
    return state ?? createState()
  }

  /**
   * Appends the events that `decide` returns, skipping undefined items.
   * @param decide Must be pure, because it runs again after a conflict with another writer.
   * @returns The `position` of the stream's last event, and a `written` flag for each item that says whether this call wrote it.
   * @throws StoreUnavailableError if the store failed. The events may have been written.
   */
  async append(
    roomId: string,
    decide: (state: OnAirState) => readonly (NewOnAirEvent | undefined)[],
  ): Promise<{ readonly written: readonly boolean[]; readonly position: string }> {
    const stream = toOnAirStreamName(roomId)
    const { result, appended, revision, position } = await this.aggregates.handle(
      stream,
      (state) => {
        const items = decide(state ?? createState())
        return { events: items.flatMap((event) => (event ? [this.addMetadata(event)] : [])), result: items }
      },
      { verifyAuthor: false },
    )
    this.ledger.noteWrittenPosition(position)
    const appendedIds = new Set(appended)
    return {
      written: result.map((event) => event !== undefined && appendedIds.has(event.id)),
      position: encodePosition({ stream, revision }),
    }
  }

  private addMetadata({ metadata, ...event }: NewOnAirEvent): EventToAppend {
    const { now, sdkAppId } = this.stamp
    const fullMetadata = {
      schema: currentSchemaVersion,
      ...metadata,
      recordedAt: now(),
      salt: createSalt(),
      sdkAppId,
      $correlationId: event.id,
    }
    // Serialize and parse the event to remove undefined values, which the store does not accept.
    return JSON.parse(JSON.stringify({ ...event, metadata: fullMetadata })) as EventToAppend
  }
}
