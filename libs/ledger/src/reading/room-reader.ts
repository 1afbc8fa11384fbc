import { KeyedMutex } from '#async'
import type { RoomIndex, SegmentRequest, RoomSegment } from '#index'
import {
  getRoomStateAsOf,
  getOperationId,
  getLifecycleAtSplit,
  type SplitPoint,
  type RoomState,
  type LifecycleState,
  type PointInTimeFilter,
} from '#room'
import { isRefusal, type Refusal } from '../refusal.js'
import type { RoomLedger } from '../room-ledger.js'
import { readProjectedEntries, type ProjectionReader, type ProjectionTarget, type ProjectedEntry } from './projected-entries.js'

export interface RoomReaderDeps {
  readonly ledger: RoomLedger
  readonly projections: ProjectionReader
  readonly roomIndex: Pick<RoomIndex, 'findSegment' | 'lastFactRevisionOf' | 'uncertainLives'>
}

/**
 * A segment of a room's stream, with its projected entries. It covers one or more consecutive lifetimes of the room, each from creation to
 * destruction.
 */
export interface LoadedSegment<Entry> extends RoomSegment {
  /** The room state built from only this segment's events. */
  readonly room: RoomState
  readonly entries: readonly Entry[]
  /** The room's lifecycle state just before this segment. */
  readonly lifecycle: LifecycleState | undefined
}

type SegmentRange = Omit<SegmentRequest, 'before'>

/** Reads only the segments of a room that a response needs. */
export interface RoomReader<Entry> {
  /** The stream revision of the room's latest state change event. */
  readonly lastFactRevision: number
  read(range: SegmentRange): Promise<LoadedSegment<Entry> | Refusal>
  readAll(): Promise<LoadedSegment<Entry> | Refusal>
  /** Returns the stream ranges in which the exact start or end time of an ownership may be unknown. */
  uncertainRanges(): readonly SegmentRange[]
}

/** Only one room with a long history is fully loaded at a time, because all of its events must fit in memory. */
const fullReadMutex = new KeyedMutex()

/** Sorts after every timestamp. */
const afterAllTimes = '~'

/**
 * Opens a reader for a room's projected entries. A long stream is read in segments, using the split points in the room index. The whole
 * stream is read for a point-in-time query, or if a segment does not start where the index says. A read returns a `Refusal` if the room
 * has no events as of the requested time.
 */
export const openRoomReader = async <Entry extends ProjectedEntry>(
  { ledger, projections, roomIndex }: RoomReaderDeps,
  target: ProjectionTarget,
  { at, knownAt }: PointInTimeFilter,
): Promise<RoomReader<Entry> | Refusal> => {
  const { roomId } = target
  // Read the index before the room. Otherwise, the index could include events that are newer than the loaded room.
  const indexedRevision = roomIndex.lastFactRevisionOf(roomId)
  const { snapshot, life, factRevision, emptied } = await ledger.loadCurrent(roomId)
  if (!life) {
    return ledger.unknownRoomRefusal(roomId)
  }
  const loadFullRoom = async (): Promise<LoadedSegment<Entry> | Refusal> => {
    const room = await ledger.load(roomId)
    if (!room.life) {
      return ledger.unknownRoomRefusal(roomId)
    }
    if (getRoomStateAsOf(room, { at, knownAt }).state.facts.length === 0) {
      return { refused: 'room-not-known-at', roomId, standpoint: { at, knownAt } }
    }
    const entries = await readProjectedEntries<Entry>(projections, target, room)
    return isRefusal(entries) ? entries : { room, entries, lifecycle: room.emptied }
  }
  const readAll = () => (snapshot ? fullReadMutex.runExclusive('fullRead', loadFullRoom) : loadFullRoom())
  if (!snapshot || indexedRevision < 0 || at !== undefined || knownAt !== undefined) {
    return { lastFactRevision: factRevision, read: readAll, readAll, uncertainRanges: () => [] }
  }

  const isIndexBehind = factRevision > indexedRevision
  // An event that is not indexed yet may have arrived out of order, so do not split the stream at any point later than its timestamp.
  const [earliestUnindexed] = isIndexBehind ? (await ledger.loadSegment(roomId, indexedRevision + 1)).room.facts : []
  const before = earliestUnindexed?.metadata.occurredAt ?? afterAllTimes
  return {
    lastFactRevision: factRevision,
    readAll,
    read: async (range) => {
      const { from, to } = roomIndex.findSegment(roomId, { ...range, before })
      if (!from && !to) {
        return readAll()
      }
      const { events, room } = await ledger.loadSegment(roomId, from?.revision, to?.revision)
      if (!isSelfContained(room, from)) {
        return readAll()
      }
      const entries = await readProjectedEntries<Entry>(projections, target, room, events)
      return isRefusal(entries) ? entries : { from, to, room, entries, lifecycle: from ? getLifecycleAtSplit(from) : emptied }
    },
    uncertainRanges: () => [
      ...roomIndex.uncertainLives(roomId).map((life) => ({ by: 'life', first: life - 1, last: life - 1 }) as const),
      ...(isIndexBehind ? [{ by: 'revision', first: factRevision, last: factRevision } as const] : []),
    ],
  }
}

/**
 * Returns true if the segment can be used on its own. It must start at the indexed position and include every API request that its events
 * refer to.
 */
const isSelfContained = ({ facts, calls, operations }: RoomState, from: SplitPoint | undefined): boolean => {
  const [first] = facts
  if (from && (first?.type !== 'RoomCreated' || first.metadata.occurredAt !== from.createdAt)) {
    return false
  }
  const operationIds = new Set<string | undefined>(operations.map(({ operationId }) => operationId))
  return [...facts, ...calls].every((event) => getOperationId(event) === undefined || operationIds.has(getOperationId(event)))
}
