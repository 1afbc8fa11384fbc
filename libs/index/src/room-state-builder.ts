import { LRUCache } from 'lru-cache'
import type { EventLog, VersionedState, RecordedEvent } from '#store'
import {
  evolveRoom,
  initialRoom,
  maxTimestamp,
  FullHistoryRequired,
  readRoomEvents,
  compactRoom,
  parseRoomStreamName,
  type CompactionLimits,
  type RoomState,
  type VendorAnswer,
} from '#room'
import type { RoomChange } from './room-change.js'

export interface FoldedRoom extends RoomChange, VersionedState<RoomState> {
  readonly stream: string
}

/** RFC 3339; empty where another program wrote the event and left it out. */
export const recordedAtOf = ({ metadata: { recordedAt } }: RecordedEvent): string => (typeof recordedAt === 'string' ? recordedAt : '')

export interface RoomStateBuilderOptions {
  /** Facts and operations of the rooms used last that are held together, a few hundred bytes each. Default 100,000. */
  readonly cacheSize?: number
  /** Whether an answer says that the vendor has no such room: the room is then to be asked about. Default: none says so. */
  readonly deniesRoom?: (answer: VendorAnswer) => boolean
  /** How many facts of each room are held. */
  readonly compactionLimits?: CompactionLimits
}

/** An event takes many times the memory of its fact. */
const eventsAFold = 2_000

/** Folds batches of the log, room by room. @param stored a room without its past, as it was stored last */
export const createRoomStateBuilder = (
  store: EventLog,
  { cacheSize = 100_000, deniesRoom = () => false, compactionLimits: held }: RoomStateBuilderOptions,
  stored: (roomId: string) => VersionedState<RoomState> | undefined,
) => {
  const rooms = new LRUCache<string, Pick<FoldedRoom, 'state' | 'revision'>>({
    maxSize: cacheSize,
    sizeCalculation: ({ state }) => 1 + state.facts.length + state.operations.length + state.calls.length,
  })

  const foldOn = (stream: string, events: readonly RecordedEvent[], previous?: RoomState): FoldedRoom => {
    const state = evolveRoom(previous ?? initialRoom, readRoomEvents(events, deniesRoom))
    const recordedAt = events.map(recordedAtOf).reduce(maxTimestamp)
    const { revision, position } = events.at(-1)!
    return { stream, roomId: parseRoomStreamName(stream), state, previous, revision, position, recordedAt }
  }
  const readUpTo = async (stream: string, revision: number, from = 0): Promise<readonly RecordedEvent[]> =>
    revision < from
      ? []
      : (await Array.fromAsync(store.readStream(stream, { from, limit: revision - from + 1 }))).filter(
          (event) => event.revision <= revision,
        )
  /** The room as it was before its event `revision`, however far its stream has grown since: the index must not run ahead of its checkpoint. */
  const before = async (stream: string, revision: number): Promise<RoomState | undefined> => {
    if (revision === 0) {
      return undefined
    }
    const known = rooms.get(stream) ?? stored(parseRoomStreamName(stream))
    if (!known || known.revision >= revision) {
      return wholeBefore(stream, revision)
    }
    const events = await readUpTo(stream, revision - 1, known.revision + 1)
    return events.length > 0 ? foldOn(stream, events, known.state).state : known.state
  }
  /** A stream that was truncated at the store begins later. @returns undefined where none of its events is wanted */
  const foldWhile = async (stream: string, isWanted: (event: RecordedEvent) => boolean): Promise<FoldedRoom | undefined> => {
    let folded: FoldedRoom | undefined
    let events: RecordedEvent[] = []
    const foldEvents = (): void => {
      const next = foldOn(stream, events, folded?.state)
      folded = { ...next, previous: undefined, recordedAt: maxTimestamp(next.recordedAt, folded?.recordedAt ?? '') }
      events = []
    }
    for await (const event of store.readStream(stream)) {
      if (!isWanted(event)) {
        break
      }
      events.push(event)
      if (events.length === eventsAFold) {
        foldEvents()
      }
    }
    if (events.length > 0) {
      foldEvents()
    }
    return folded
  }
  const wholeBefore = async (stream: string, end: number): Promise<RoomState | undefined> =>
    (await foldWhile(stream, ({ revision }) => revision < end))?.state
  const foldNext = async (stream: string, events: readonly RecordedEvent[]): Promise<FoldedRoom> => {
    const { revision } = events[0]!
    try {
      return foldOn(stream, events, await before(stream, revision))
    } catch (error) {
      if (!(error instanceof FullHistoryRequired)) {
        throw error
      }
      return foldOn(stream, events, await wholeBefore(stream, revision))
    }
  }

  return {
    fold: async (batch: readonly RecordedEvent[]): Promise<readonly FoldedRoom[]> => {
      const folded: FoldedRoom[] = []
      for (const [stream, events] of Map.groupBy(batch, (event) => event.stream)) {
        folded.push(await foldNext(stream, events))
      }
      return folded
    },
    /** Folds a room as it was at a position of the log; undefined where the store has nothing of it any more. */
    foldWhole: (stream: string, end: bigint): Promise<FoldedRoom | undefined> => foldWhile(stream, ({ position }) => position <= end),
    forget: (stream: string): void => void rooms.delete(stream),
    reduce: (state: RoomState): RoomState => compactRoom(state, held),
    /** Keeps what is in the file now. */
    keep: (folded: readonly Pick<FoldedRoom, 'stream' | 'state' | 'revision'>[]): void => {
      for (const { stream, state, revision } of folded) {
        rooms.set(stream, { state, revision })
      }
    },
  }
}
