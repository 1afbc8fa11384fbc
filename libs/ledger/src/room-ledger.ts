import { EventEmitter, once } from 'node:events'
import { stringify } from 'safe-stable-stringify'
import { AggregateStore, type EventStore, type VersionedState, type CommandOptions, type AggregateStoreOptions } from '#store'
import { deniesRoom } from '#live-engine'
import {
  evolveRoom,
  foldRoom,
  initialRoom,
  livesOf,
  PastNeeded,
  readRoomEvents,
  reduceRoom,
  roomIdOf,
  roomStreamOf,
  type NewEvent,
  type Operation,
  type RoomState,
} from '#room'
import { positionIn, toAppend, type Stamp } from './envelope.js'
import type { Refusal } from './refusal.js'

/**
 * How many facts, operations, requests and outcomes the folded rooms in memory hold together: 15,000 open rooms. A callback to one that is
 * not held costs nearly twice as much.
 */
const cachedEntries = 100_000

/** Takes an operation that a fact has just confirmed. */
export type OnConfirmed = (operation: Operation, confirmation: NonNullable<Operation['confirmation']>) => void

/** See `AggregateStore`. */
interface HeldRooms extends Pick<AggregateStoreOptions<RoomState>, 'cacheEpoch' | 'onTruncated'> {
  /** A room as it was stored at a revision, without its past. */
  readonly stored?: (roomId: string) => VersionedState<RoomState> | undefined
  /** Called for a room that says something else without its past than with it. */
  readonly onWrong?: (roomId: string) => void
}

/**
 * The rooms: read from their streams, changed only by appending what a pure decision calls for.
 */
export const createRoomLedger = (
  store: EventStore,
  stamp: Stamp,
  onConfirmed: OnConfirmed = () => undefined,
  { stored, onWrong, ...held }: HeldRooms = {},
) => {
  const changes = new EventEmitter().setMaxListeners(0)
  const rooms = new AggregateStore<RoomState>({
    store,
    initialState: () => initialRoom,
    evolve: (state, events) => evolveRoom(state, readRoomEvents(events, deniesRoom)),
    weigh: ({ sorted, operations, calls }) => 1 + sorted.length + operations.length + calls.length,
    maxWeight: cachedEntries,
    compaction: {
      compact: reduceRoom,
      isCompacted: ({ past }) => past !== undefined,
      needsFullState: (error) => error instanceof PastNeeded,
      compare: (stream, reduced, whole) => {
        // Of a stream that was truncated since, the summary rightly knows more.
        if (reduced.firstRevision === whole.firstRevision && stringify(reduced.life) !== stringify(whole.life)) onWrong?.(roomIdOf(stream))
      },
      ...(stored && { loadSnapshot: (stream) => stored(roomIdOf(stream)) }),
    },
    ...held,
  })
  let newest = -1n
  /** With all its facts. Takes time in proportion to them. */
  const load = async (roomId: string): Promise<RoomState> => (await rooms.loadFull(roomStreamOf(roomId))).state
  /** As it is now. A function that needs its past throws `PastNeeded`. */
  const loadNewest = async (roomId: string): Promise<RoomState> => (await rooms.load(roomStreamOf(roomId))).state
  return {
    load,
    loadNewest,
    /** Some of its events, and the room as if there were no others. @param from revision @param to exclusive */
    loadPart: async (roomId: string, from = 0, to = Number.MAX_SAFE_INTEGER) => {
      const events = await Array.fromAsync(store.readStream(roomStreamOf(roomId), { from, limit: to - from }))
      return { events, room: foldRoom(readRoomEvents(events, deniesRoom)) }
    },
    /** Log position of the newest event written through here; -1n at the start. */
    newest: (): bigint => newest,
    /** Why there is nothing to show of a room that was loaded just now. */
    unknown: (roomId: string): Refusal => ({
      refused: 'unknown-room',
      roomId,
      isDeleted: store.isDeleted?.(roomStreamOf(roomId)) ?? false,
    }),
    /** Of the room's last event; -1 while there is none. */
    revisionOf: async (roomId: string): Promise<number> => (await rooms.load(roomStreamOf(roomId))).revision,
    findOperation: async (roomId: string, operationId: string): Promise<Operation | undefined> => {
      const findIn = ({ operations }: RoomState) => operations.find((operation) => operation.operationId === operationId)
      const newest = await loadNewest(roomId)
      return findIn(newest) ?? (newest.past && findIn(await load(roomId)))
    },
    /**
     * Decides on the room as it stands and appends; on a conflict with another writer it reads on and decides again.
     * @returns `appended`: ids of the events that this very call wrote; empty when the ledger knew it all, or another instance was
     *   faster. `position`: of the stream's last event
     */
    record: async (roomId: string, decide: (state: RoomState) => readonly NewEvent[], options?: CommandOptions) => {
      const stream = roomStreamOf(roomId)
      const handled = await rooms.handle(
        stream,
        (state) => {
          const decided = decide(state)
          const lives = livesOf(state, decided)
          return { events: decided.map((event, index) => toAppend(event, stamp, lives[index])), result: undefined }
        },
        options,
      )
      if (handled.appended.length > 0) {
        if (handled.position > newest) newest = handled.position
        changes.emit(stream)
        for (const operation of handled.state.operations)
          if (operation.confirmation && handled.appended.includes(operation.confirmation.eventId))
            onConfirmed(operation, operation.confirmation)
      }
      return { state: handled.state, appended: handled.appended, position: positionIn(roomId, handled.revision) }
    },
    /** Resolves when the room has changed, at the latest after so many milliseconds. */
    changed: async (roomId: string, timeoutMs: number): Promise<void> => {
      await once(changes, roomStreamOf(roomId), { signal: AbortSignal.timeout(Math.ceil(timeoutMs)) }).catch(() => undefined)
    },
  }
}
export type RoomLedger = ReturnType<typeof createRoomLedger>
