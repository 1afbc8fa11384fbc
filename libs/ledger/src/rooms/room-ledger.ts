import { EventEmitter, once } from 'node:events'
import { stringify } from 'safe-stable-stringify'
import { AggregateStore, type AggregateStoreOptions, type CommandOptions, type EventStore, type VersionedState } from '#store'
import { isRoomNotFound, toRfc3339, toUnixMs } from '#live-engine'
import {
  estimateRoomBytes,
  decideOnCachedRoom,
  evolveCachedRoom,
  needsFullHistory,
  restoreRemovedFacts,
  getRoomStateInSegment,
  initialRoomState,
  assignLifeNumbers,
  FullHistoryRequiredError,
  readRoomEvents,
  compactRoom,
  parseRoomStreamName,
  toRoomStreamName,
  type UncommittedRoomEvent,
  type CachedRoom,
  type CompactionLimits,
  type Operation,
  type PastReferences,
  type RoomState,
} from '#room'
import { UnchangedRoomCache } from './unchanged-checks.js'
import { encodeRoomPosition, addEventMetadata, type EnvelopeContext } from '../common/envelope.js'
import { readFinishedOperation } from './room-as-of.js'
import { createGenerationReader } from './room-generations.js'
import type { RoomTimeline } from './timeline/room-timeline.js'
import { TimelineCache } from './timeline/timeline-cache.js'
import type { Refusal } from '../common/refusal.js'
import { readCallbackValues } from '../stored-events/stored-callback.js'

/** It is enough for 15,000 ordinary active rooms. Processing a callback takes nearly twice as long if its room is not cached. */
const maxCachedRoomBytes = 80_000_000
const maxEventsInShortRoom = 64
/** The latest finished rooms stay cached, because a late callback or a new broadcast usually comes soon. */
const maxCachedFinishedRooms = 500

/** Called when a new room event confirms an operation. */
export type OperationConfirmedListener = (operation: Operation, confirmation: NonNullable<Operation['confirmation']>) => void

export interface RoomLedgerOptions extends Pick<AggregateStoreOptions<CachedRoom>, 'onTruncated'> {
  /** Returns the stored snapshot of a room's state, if there is one. */
  readonly loadSnapshot?: (roomId: string) => VersionedState<CachedRoom> | undefined
  /** Returns a recent state of a room without reading its stream. See `AggregateStoreOptions.guessState`. */
  readonly guessRoom?: ((roomId: string) => VersionedState<CachedRoom> | 'empty' | undefined) | undefined
  /** Called when a room's snapshot does not match the state computed from its full history. */
  readonly onSnapshotMismatch?: (roomId: string) => void
  /** The minimum number of facts in a segment of a room's timeline. */
  readonly factsPerSegment?: number
  /** Lower limits let the cache have more rooms, but make more late events load their room's history. */
  readonly compactionLimits?: CompactionLimits
}

/** The events to append to a room's stream, either alone or with a result for the caller of `record`. */
export type RoomDecision<Result> =
  | readonly UncommittedRoomEvent[]
  | { readonly events: readonly UncommittedRoomEvent[]; readonly result: Result }

export interface RecordOptions extends CommandOptions {
  /** The points in the room's past that the decision refers to. If they are omitted, the decision gets the room's full history. */
  readonly references?: PastReferences
}

export interface RoomAppendResult<Result> {
  /** The result from the last call to `decide`, which may run again after a conflict. */
  readonly result: Result
  /** The room's state after the append. Older history may be omitted. */
  readonly state: RoomState
  /** The IDs of the events that this call wrote. Empty if there were no events to write, or if another instance wrote them first. */
  readonly appended: readonly string[]
  /** The position of the stream's last event. */
  readonly position: string
}

/** Loads rooms from their streams and appends new events to them. All changes to a room go through `record`. */
export const createRoomLedger = (
  store: EventStore,
  stamp: EnvelopeContext,
  onConfirmed: OperationConfirmedListener = () => undefined,
  options: RoomLedgerOptions = {},
) => {
  const { factsPerSegment, onSnapshotMismatch, ...aggregateOptions } = options
  const rooms = createRoomAggregates(store, aggregateOptions)
  const timelines = new TimelineCache({
    store,
    factsPerSegment,
    loadRoom: (roomId) => rooms.load(toRoomStreamName(roomId)),
    onBuilt: async (timeline) => {
      if (isCompacted(timeline.room) && !(await matchesCurrentState(timeline))) {
        onSnapshotMismatch?.(timeline.roomId)
      }
    },
  })
  /** Emits the name of a stream after this process has appended to it. */
  const changes = new EventEmitter().setMaxListeners(0)
  let newestWrite = { position: -1n, restoreCount: 0 }

  const countRestores = (): number => store.logReplacements.count
  // A restored log is shorter, so reads would wait in vain for a position from before the restore.
  const lastWrittenPosition = (): bigint => (newestWrite.restoreCount === countRestores() ? newestWrite.position : -1n)
  const noteWrittenPosition = (position: bigint): void => {
    if (position > lastWrittenPosition()) {
      newestWrite = { position, restoreCount: countRestores() }
    }
  }
  const load = async (roomId: string): Promise<RoomState> => (await rooms.loadFull(toRoomStreamName(roomId))).state
  const completeRoom = async (roomId: string, room: CachedRoom, references: PastReferences): Promise<CachedRoom> =>
    needsFullHistory(room, references) ? restoreRemovedFacts(room, await load(roomId)) : room
  const loadCurrent = async (roomId: string, references: PastReferences = {}): Promise<CachedRoom> =>
    completeRoom(roomId, (await rooms.load(toRoomStreamName(roomId))).state, references)

  const reportConfirmations = ({ operations }: RoomState, appended: readonly string[]): void => {
    for (const operation of operations) {
      if (operation.confirmation && appended.includes(operation.confirmation.eventId)) {
        onConfirmed(operation, operation.confirmation)
      }
    }
  }

  const finishedStreams = new Set<string>()
  const evictFinishedRooms = (changedStream: string, state: RoomState): void => {
    finishedStreams.delete(changedStream)
    if (isProbablyFinished(state)) {
      finishedStreams.add(changedStream)
    }
    if (finishedStreams.size > maxCachedFinishedRooms) {
      const [oldest] = finishedStreams
      finishedStreams.delete(oldest!)
      rooms.evict(oldest!)
    }
  }

  return {
    /** Returns the room with its full history. This gets slower as the history grows, so queries use `queryTimeline` instead. */
    load,

    /** Returns the room's current state. Its older facts may be omitted, unless one of the references leads to them. */
    loadCurrent,

    /** Adds the older facts to an earlier result of `loadCurrent`, if one of the references leads to them. */
    completeRoom,

    unchangedChecks: new UnchangedRoomCache(store),

    /**
     * Runs a query on the room's timeline. The first query for a room reads its whole stream in short time slices, and later queries read
     * only the segments that they need. The query may run more than once.
     */
    queryTimeline: <Result>(roomId: string, run: (timeline: RoomTimeline) => Promise<Result>): Promise<Result> =>
      timelines.query(roomId, run),

    /** Returns the log position of the newest event that this ledger has written since the last restore, or -1n if there is none. */
    lastWrittenPosition,

    /**
     * Notes the position of an event that this process wrote outside a room's stream, such as a seat event. Later reads wait for the room
     * index to reach that position.
     */
    noteWrittenPosition,

    /**
     * Builds the `unknown-room` error result. Call it right after loading the room, so that it can report whether the stream was deleted.
     */
    unknownRoomRefusal: (roomId: string): Refusal => ({
      refused: 'unknown-room',
      roomId,
      isDeleted: store.isDeleted(toRoomStreamName(roomId)) ?? false,
    }),

    /** Returns the revision of the room's last event, or -1 if it has none. */
    revisionOf: async (roomId: string): Promise<number> => (await rooms.load(toRoomStreamName(roomId))).revision,

    /** Returns the vendor's `CreateTime` from a stored callback or reconciliation check, if it has one. A room's state omits a callback's. */
    readCreateTime: async (roomId: string, revision: number): Promise<string | undefined> => {
      const [event] = await Array.fromAsync(store.readStream(toRoomStreamName(roomId), { from: revision, limit: 1 }))
      const valueInBody = event && readCallbackValues(event).find(({ field }) => field === 'CreateTime')
      const createdMs = toUnixMs(event?.metadata['roomCreatedAt'] ?? valueInBody?.text)
      return createdMs === undefined ? undefined : toRfc3339(createdMs)
    },

    /** Returns the generation of the room's fact with this revision. See `RoomVersion`. */
    readGeneration: createGenerationReader(store),

    /** Finds an operation. The room's timeline is read only if the operation is too old to be in the room's current state. */
    findOperation: async (roomId: string, operationId: string): Promise<Operation | undefined> => {
      const room = await loadCurrent(roomId)
      const operation = room.operations.find((candidate) => candidate.operationId === operationId)
      if (operation || !isCompacted(room)) {
        return operation
      }
      return timelines.query(roomId, (timeline) => readFinishedOperation(timeline, operationId))
    },

    /**
     * Calls `decide` with the room's current state and appends the resulting events.
     *
     * @param decide must be pure, because it may be called several times, for example after a conflict with another writer. To pass a
     *   value to the caller, return `{ events, result }`.
     * @throws StoreUnavailableError if the store failed. The events may have been written, so retry with the same event IDs.
     */
    record: async <Result = undefined>(
      roomId: string,
      decide: (state: RoomState) => RoomDecision<Result>,
      { references, ...commandOptions }: RecordOptions = {},
    ): Promise<RoomAppendResult<Result>> => {
      const stream = toRoomStreamName(roomId)
      const { result, state, appended, revision, position } = await rooms.handle(
        stream,
        (current) => {
          const decision = decideOnCachedRoom(current, references, (room) => withResult(decide(room)))
          const lives = assignLifeNumbers(current, decision.events)
          return { ...decision, events: decision.events.map((event, index) => addEventMetadata(event, stamp, lives[index])) }
        },
        commandOptions,
      )
      if (appended.length > 0) {
        noteWrittenPosition(position)
        changes.emit(stream)
        reportConfirmations(state, appended)
        evictFinishedRooms(stream, state)
      }
      return { result, state, appended, position: encodeRoomPosition(roomId, revision) }
    },

    /** Resolves when this process appends to the room's stream, or after the timeout. It does not detect appends by other instances. */
    waitForChange: async (roomId: string, timeoutMs: number): Promise<void> => {
      await once(changes, toRoomStreamName(roomId), { signal: AbortSignal.timeout(Math.ceil(timeoutMs)) }).catch(() => undefined)
    },
  }
}
export type RoomLedger = ReturnType<typeof createRoomLedger>

/** If `decide` returned only an array of events, there is no result and the `Result` type defaults to undefined. */
const withResult = <Result>(decision: RoomDecision<Result>) =>
  'events' in decision ? decision : { events: decision, result: undefined as Result }

const isCompacted = (room: CachedRoom): boolean => room.snapshot !== undefined

/**
 * True for a destroyed room whose ID was used only once, and which is cheap to load again. If each broadcast has a new ID, such rooms would
 * otherwise fill the cache.
 */
const isProbablyFinished = (room: RoomState): boolean =>
  room.life?.status === 'destroyed' && room.life.life === 1 && room.factRevision < maxEventsInShortRoom

/** Checks the room's current state, which may come from a stored snapshot, against the timeline that was just built from its stream. */
const matchesCurrentState = async ({ roomId, room, segments, reader }: RoomTimeline): Promise<boolean> => {
  // If the stream was truncated after the snapshot was taken, the snapshot reflects events that no longer exist.
  const wasTruncated = segments.every(({ revisions }) => revisions[0] !== room.firstRevision)
  if (wasTruncated) {
    return true
  }
  const { facts } = await reader.readSegment(roomId, segments.at(-1)!)
  const { state } = getRoomStateInSegment(segments, segments.length - 1, facts, undefined)
  return stringify(state.life) === stringify(room.life)
}

/** Connects the room domain to the generic aggregate store. */
const createRoomAggregates = (
  store: EventStore,
  { loadSnapshot, guessRoom, compactionLimits, ...storeOptions }: RoomLedgerOptions,
): AggregateStore<CachedRoom> =>
  new AggregateStore<CachedRoom>({
    store,
    initialState: () => initialRoomState,
    evolvesForeignEvents: true,
    evolve: (state, events) => evolveCachedRoom(state, readRoomEvents(events, isRoomNotFound)),
    weigh: estimateRoomBytes,
    maxWeight: maxCachedRoomBytes,
    guessState: (stream) => guessRoom?.(parseRoomStreamName(stream)),
    compaction: {
      compact: (state) => compactRoom(state, compactionLimits),
      isCompacted,
      needsFullState: (error) => error instanceof FullHistoryRequiredError,
      loadSnapshot: (stream) => loadSnapshot?.(parseRoomStreamName(stream)),
    },
    ...storeOptions,
  })
