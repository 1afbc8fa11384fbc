import type { IndexedOnAirEvent, OnAirHistoryQuery, RoomIndex } from '#index'
import type { PresenceCallback, SeatsCallback } from '#live-engine'
import {
  currentSchemaVersion,
  parseOnAirStreamName,
  toOnAirStreamName,
  type OnAirEvent,
  type OnAirReport,
  type RoomEventMetadata,
} from '#room'
import { AggregateStore, type EventStore, type EventToAppend, type RecordedEvent, type VersionedState } from '#store'
import { createSalt, deriveId, encodePosition, type EnvelopeContext } from '../common/envelope.js'
import type { RoomLedger } from '../rooms/room-ledger.js'

/** The maximum number of seat events and presence reports to cache across all rooms. Each takes about 200 bytes. */
const maxCachedItems = 300_000
/** A state with more items than this is compacted, and a shorter stream is read in full. */
const compactionThreshold = 200

export type OnAirIndex = Pick<RoomIndex, 'readOnAirHistory' | 'isRestricted'>

/** The room index no longer has the events that a compacted state omits. */
class IndexBehindError extends Error {}

/** The state needed to decide which seat and presence events to record. It is built from the room's earlier seat and presence events. */
export interface OnAirState {
  readonly roomId: string
  /** `seatEvents` and `presenceKeys` omit the events up to this revision, because the room index has them. -1 if nothing is omitted. */
  readonly compactedThrough: number
  /** The `SeatsChanged` events, keyed by ID. The stored callback bodies are omitted. */
  readonly seatEvents: Map<string, OnAirEvent & { readonly revision: number }>
  /** The accounts that have ever held a seat. */
  readonly seatHolders: Set<string>
  /** The revisions of the presence reports, by deduplication key. Each account in a `PresenceChanged` event has its own key. */
  readonly presenceKeys: Map<string, number>
  /** The revision that the next event is expected to have. */
  nextRevision: number
  /** True if a read has skipped revisions, because the server hides or has removed those events. */
  hasMissingEvents: boolean
}

export type ValidOnAirCallback = (SeatsCallback & Pick<RoomEventMetadata, 'mayLackPresence'>) | PresenceCallback

export type NewOnAirEvent = OnAirReport & {
  readonly id: string
  readonly metadata: Omit<RoomEventMetadata, 'schema' | 'recordedAt' | 'salt' | 'sdkAppId'>
}

type ReportedTime = Pick<IndexedOnAirEvent['metadata'], 'occurredAt' | 'timeSource' | 'claimedAt'>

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

const createState = (roomId: string): OnAirState => ({
  roomId,
  compactedThrough: -1,
  seatEvents: new Map(),
  seatHolders: new Set(),
  presenceKeys: new Map(),
  nextRevision: 0,
  hasMissingEvents: false,
})

/**
 * Applies events to the state in place. Mutation is safe, because applying an event twice has no further effect, and rewriting the stream
 * clears the cache.
 */
const evolve = (previous: OnAirState | undefined, events: readonly RecordedEvent[]): OnAirState => {
  const state = previous ?? createState(parseOnAirStreamName(events[0]!.stream))
  for (const { revision } of events) {
    state.hasMissingEvents ||= revision > state.nextRevision
    state.nextRevision = Math.max(state.nextRevision, revision + 1)
  }
  for (const event of events.filter(({ foreign }) => foreign === undefined)) {
    addEvent(state, event as unknown as IndexedOnAirEvent, event.revision)
  }
  return state
}

const addEvent = (state: OnAirState, event: IndexedOnAirEvent, revision: number): void => {
  if (event.type === 'SeatsChanged') {
    const { id, type, data } = event
    const { occurredAt, recordedAt, source } = event.metadata
    state.seatEvents.set(id, { id, type, data, revision, metadata: { occurredAt, recordedAt, source } })
    for (const account of listSeatHolders(event)) {
      state.seatHolders.add(account)
    }
  } else if (event.type === 'PresenceChanged') {
    for (const account of event.data.accounts) {
      state.presenceKeys.set(toPresenceKey(account, event.data, event.metadata), revision)
    }
  }
}

export const listSeatHolders = ({ data }: Pick<SeatsCallback, 'data'>): readonly string[] =>
  data.seats.flatMap(({ account }) => account ?? [])

/** Returns one item for each callback: the event to append, or undefined if the callback is a duplicate or is undefined. */
export const decideOnAirEvents = (
  state: OnAirState,
  callbacks: readonly (ValidOnAirCallback | undefined)[],
): readonly (NewOnAirEvent | undefined)[] => {
  const keysInBatch = new Set<string>()
  return callbacks.map((callback) => {
    if (!callback) {
      return undefined
    }
    const { occurredAt, timeSource, claimedAt, ignored, actor } = callback
    const metadata = { occurredAt, timeSource, claimedAt, ...(ignored.length > 0 && { ignored }), source: 'callback', actor } as const
    if (callback.type === 'SeatsChanged') {
      const { id, type, data, mayLackPresence } = callback
      if (state.seatEvents.has(id) || keysInBatch.has(id)) {
        return undefined
      }
      keysInBatch.add(id)
      return {
        id,
        type,
        data,
        metadata: { ...metadata, ...(mayLackPresence && { mayLackPresence }), callback: callback.callback },
      } as NewOnAirEvent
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

  constructor(
    store: EventStore,
    ledger: RoomLedger,
    stamp: EnvelopeContext,
    private readonly index?: OnAirIndex,
  ) {
    this.ledger = ledger
    this.stamp = stamp
    this.aggregates = new AggregateStore<OnAirState | undefined>({
      store,
      evolvesForeignEvents: true,
      initialState: () => undefined,
      evolve,
      weigh: (state) => (state ? state.seatEvents.size + state.presenceKeys.size : 0),
      maxWeight: maxCachedItems,
      compaction: {
        compact: (state) => state && this.compact(state),
        isCompacted: (state) => state !== undefined && state.compactedThrough >= 0,
        needsFullState: (error) => error instanceof IndexBehindError,
        loadSnapshot: (stream) => this.loadSnapshot(stream),
      },
    })
  }

  /** @param query Selects the older events that the state must include. */
  async load(roomId: string, query: OnAirHistoryQuery): Promise<OnAirState> {
    const stream = toOnAirStreamName(roomId)
    const { state = createState(roomId) } = await this.aggregates.load(stream)
    return this.addOlderEvents(state, query) ?? (await this.aggregates.loadFull(stream)).state ?? createState(roomId)
  }

  /** Returns the revision of the stream's last event, or -1 if it has none. */
  async getRevision(roomId: string): Promise<number> {
    return (await this.aggregates.load(toOnAirStreamName(roomId))).revision
  }

  /** Returns the accounts that have ever held one of the room's seats. */
  async loadSeatHolders(roomId: string): Promise<ReadonlySet<string>> {
    return (await this.aggregates.load(toOnAirStreamName(roomId))).state?.seatHolders ?? new Set()
  }

  /**
   * Appends the events that `decide` returns, skipping undefined items.
   * @param decide Must be pure, because it runs again after a conflict with another writer.
   * @param query Selects the older events that `decide` needs. Default: all.
   * @returns The `position` of the stream's last event, and a `written` flag for each item that says whether this call wrote it.
   * @throws StoreUnavailableError if the store failed. The events may have been written.
   */
  async append(
    roomId: string,
    decide: (state: OnAirState) => readonly (NewOnAirEvent | undefined)[],
    query: OnAirHistoryQuery = { since: '' },
  ): Promise<{ readonly written: readonly boolean[]; readonly position: string }> {
    const stream = toOnAirStreamName(roomId)
    const { result, appended, revision, position } = await this.aggregates.handle(
      stream,
      (state) => {
        const completeState = this.addOlderEvents(state ?? createState(roomId), query)
        if (!completeState) {
          throw new IndexBehindError()
        }
        const items = decide(completeState)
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

  /** Starts a long stream at its last indexed event. The index of a restricted stream may lack events, so such a stream is read. */
  private loadSnapshot(stream: string): VersionedState<OnAirState> | undefined {
    const roomId = parseOnAirStreamName(stream)
    return this.index?.readOnAirHistory((history) => {
      const head = history.getHead(roomId)
      if (!head || head.revision < compactionThreshold || this.index?.isRestricted(stream)) {
        return undefined
      }
      const seatHolders = new Set(history.listSeatHolders(roomId))
      return { ...head, state: { ...createState(roomId), seatHolders, compactedThrough: head.revision, nextRevision: head.revision + 1 } }
    })
  }

  /** Drops the events that the index has. */
  private compact(state: OnAirState): OnAirState {
    const { roomId, seatEvents, presenceKeys } = state
    if (seatEvents.size + presenceKeys.size <= compactionThreshold) {
      return state
    }
    const compactedThrough = this.index?.readOnAirHistory((history) => history.getHead(roomId))?.revision ?? -1
    if (compactedThrough <= state.compactedThrough) {
      return state
    }
    return {
      ...state,
      compactedThrough,
      seatEvents: new Map(seatEvents.entries().filter(([, { revision }]) => revision > compactedThrough)),
      presenceKeys: new Map(presenceKeys.entries().filter(([, revision]) => revision > compactedThrough)),
    }
  }

  /** Returns the state together with the omitted events that match the query, or undefined if the index cannot supply them. */
  private addOlderEvents(state: OnAirState, query: OnAirHistoryQuery): OnAirState | undefined {
    const { roomId, compactedThrough } = state
    const events =
      compactedThrough < 0 ? [] : this.index?.readOnAirHistory((history) => history.findEvents(roomId, compactedThrough, query))
    if (!events || events.length === 0) {
      return events && state
    }
    const copy = { ...state, seatEvents: new Map(state.seatEvents), presenceKeys: new Map(state.presenceKeys) }
    for (const event of events) {
      // The index does not keep revisions.
      addEvent(copy, event, -1)
    }
    return copy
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
