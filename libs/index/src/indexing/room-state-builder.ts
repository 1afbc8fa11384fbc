import { LRUCache } from 'lru-cache'
import type { RawEventLog, VersionedState, RecordedEvent } from '#store'
import {
  currentSchemaVersion,
  estimateRoomBytes,
  evolveCachedRoom,
  initialRoomState,
  maxTimestamp,
  FullHistoryRequiredError,
  readRoomEvents,
  compactRoom,
  parseRoomStreamName,
  type CompactionLimits,
  type CachedRoom,
  type VendorAnswer,
} from '#room'
import { RoomIndexingError, type RoomChange } from '../common/room-change.js'

export interface VersionedRoomChange extends RoomChange, VersionedState<CachedRoom> {
  readonly stream: string
}

/** Returns the event's `recordedAt` (RFC 3339), or an empty string if another program wrote the event. */
export const getEventRecordedAt = ({ metadata: { recordedAt }, foreign }: RecordedEvent): string =>
  foreign === undefined && typeof recordedAt === 'string' ? recordedAt : ''

export interface RoomStateBuilderOptions {
  /** The budget of the LRU cache of rooms, in bytes. Default: 80 MB. */
  readonly cacheSize?: number
  /**
   * Returns true if a vendor response means "room not found", in which case the room needs reconciliation. The default function always
   * returns false.
   */
  readonly isRoomNotFound?: (response: VendorAnswer) => boolean
  /** Controls how many events of each room stay in memory. */
  readonly compactionLimits?: CompactionLimits
}

/** Long streams are folded in chunks of this many events, because raw events take far more memory than the folded state. */
const foldChunkSize = 2_000

/**
 * Folds batches of events into the state of each room.
 * @param loadSnapshot returns the most recently stored snapshot of a room
 */
export const createRoomStateBuilder = (
  store: RawEventLog,
  { cacheSize = 80_000_000, isRoomNotFound = () => false, compactionLimits }: RoomStateBuilderOptions,
  loadSnapshot: (roomId: string) => VersionedState<CachedRoom> | undefined,
) => {
  const cachedRooms = new LRUCache<string, Pick<VersionedRoomChange, 'state' | 'revision'>>({
    maxSize: cacheSize,
    // A room that outweighs the cache would never be cached, so every batch would load it again.
    sizeCalculation: ({ state }) => Math.min(estimateRoomBytes(state), Math.ceil(cacheSize / 2)),
  })

  const evolve = (state: CachedRoom, events: readonly RecordedEvent[]): CachedRoom => {
    try {
      return evolveCachedRoom(state, readRoomEvents(events, isRoomNotFound))
    } catch (error) {
      if (error instanceof FullHistoryRequiredError) {
        throw error
      }
      const newerEvent = events.find(({ metadata, foreign }) => foreign === undefined && Number(metadata['schema']) > currentSchemaVersion)
      throw new RoomIndexingError(newerEvent ?? events.at(-1)!, error)
    }
  }
  const applyEvents = (stream: string, events: readonly RecordedEvent[], previous?: CachedRoom): VersionedRoomChange => {
    const state = evolve(previous ?? initialRoomState, events)
    const recordedAt = events.map(getEventRecordedAt).reduce(maxTimestamp)
    const { revision, position } = events.at(-1)!
    return { stream, roomId: parseRoomStreamName(stream), state, previous, revision, position, recordedAt }
  }
  const readUpTo = async (stream: string, revision: number, from = 0): Promise<readonly RecordedEvent[]> => {
    if (revision < from) {
      return []
    }
    const events = await Array.fromAsync(store.readStream(stream, { from, limit: revision - from + 1 }))
    return events.filter((event) => event.revision <= revision)
  }
  /** Returns the state just before `revision`. Later events are ignored, because the index must not get ahead of its checkpoint. */
  const loadStateBefore = async (stream: string, revision: number): Promise<CachedRoom | undefined> => {
    if (revision === 0) {
      return undefined
    }
    const cached = cachedRooms.get(stream) ?? loadSnapshot(parseRoomStreamName(stream))
    if (!cached || cached.revision >= revision) {
      return loadFullStateBefore(stream, revision)
    }
    const events = await readUpTo(stream, revision - 1, cached.revision + 1)
    return events.length > 0 ? applyEvents(stream, events, cached.state).state : cached.state
  }
  /**
   * Builds a room's state from the first available event of its stream, which may be later than revision 0 if the stream was truncated.
   * Returns undefined if `shouldInclude` accepts no events.
   */
  const foldWhile = async (stream: string, shouldInclude: (event: RecordedEvent) => boolean): Promise<VersionedRoomChange | undefined> => {
    let folded: VersionedRoomChange | undefined
    let events: RecordedEvent[] = []
    const foldEvents = (): void => {
      const next = applyEvents(stream, events, folded?.state)
      folded = { ...next, previous: undefined, recordedAt: maxTimestamp(next.recordedAt, folded?.recordedAt ?? '') }
      events = []
    }
    for await (const event of store.readStream(stream)) {
      if (!shouldInclude(event)) {
        break
      }
      events.push(event)
      if (events.length === foldChunkSize) {
        foldEvents()
      }
    }
    if (events.length > 0) {
      foldEvents()
    }
    return folded
  }
  const loadFullStateBefore = async (stream: string, end: number): Promise<CachedRoom | undefined> =>
    (await foldWhile(stream, ({ revision }) => revision < end))?.state
  const foldStream = async (stream: string, events: readonly RecordedEvent[]): Promise<VersionedRoomChange> => {
    const { revision } = events[0]!
    try {
      return applyEvents(stream, events, await loadStateBefore(stream, revision))
    } catch (error) {
      if (!(error instanceof FullHistoryRequiredError)) {
        throw error
      }
      return applyEvents(stream, events, await loadFullStateBefore(stream, revision))
    }
  }

  return {
    /** Applies new events of one stream to the room's state. */
    fold: foldStream,
    /** Folds a room up to and including a log position. Returns undefined if the store no longer has any of those events. */
    foldUpTo: (stream: string, end: bigint): Promise<VersionedRoomChange | undefined> =>
      foldWhile(stream, ({ position }) => position <= end),
    evict: (stream: string): void => void cachedRooms.delete(stream),
    compact: (state: CachedRoom): CachedRoom => compactRoom(state, compactionLimits),
    /** Caches the states of rooms. Call this after their rows are written. If those are rolled back, `fold` loads the rooms again. */
    cache: (folded: readonly Pick<VersionedRoomChange, 'stream' | 'state' | 'revision'>[]): void => {
      for (const { stream, state, revision } of folded) {
        // A room ID that was used once may never return, and a room without a snapshot is cheap to load if it does.
        if (state.life?.status === 'destroyed' && state.life.life === 1 && !state.snapshot) {
          cachedRooms.delete(stream)
        } else {
          cachedRooms.set(stream, { state, revision })
        }
      }
    },
  }
}
