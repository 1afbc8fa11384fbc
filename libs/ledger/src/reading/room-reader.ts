import { KeyedMutex } from '#async'
import type { RoomIndex, SegmentRequest, RoomSegment } from '#index'
import {
  getRoomStateAsOf,
  getOperationId,
  getLifecycleAtSplit,
  type SplitPoint,
  type RoomState,
  type LifecycleState,
  type AsOf,
} from '#room'
import { isRefusal, type Refusal } from '../refusal.js'
import type { RoomLedger } from '../room-ledger.js'
import { readProjectedEntries, type ProjectionReader, type ProjectionTarget, type ProjectedEntry } from './projected-entries.js'

export interface RoomReaderDeps {
  readonly ledger: RoomLedger
  readonly projections: ProjectionReader
  readonly roomIndex: Pick<RoomIndex, 'findSegment' | 'lastFactRevisionOf' | 'uncertainLives'>
}

/** One or more consecutive lives of a room, with their projected entries. */
export interface LoadedSegment<Entry> extends RoomSegment {
  /** The state folded from the events of these lives only. */
  readonly room: RoomState
  readonly entries: readonly Entry[]
  /** The room's lifecycle state before these lives. */
  readonly lifecycle: LifecycleState | undefined
}

type SegmentRange = Omit<SegmentRequest, 'before'>

/** Reads only the segments of a room that a response needs. */
export interface RoomReader<Entry> {
  /** The revision of the room's newest fact. */
  readonly lastFactRevision: number
  read(range: SegmentRange): Promise<LoadedSegment<Entry> | Refusal>
  readAll(): Promise<LoadedSegment<Entry> | Refusal>
  /** Returns the ranges in which the start or end of an ownership may be known only within bounds. */
  uncertainRanges(): readonly SegmentRange[]
}

/** Long rooms are read in full one at a time, because each needs memory for all of its facts. */
const fullReadMutex = new KeyedMutex()

/** Sorts after every timestamp. */
const afterAllTimes = '~'

/**
 * Opens a reader for a room's projected entries. A long room is read in segments, using the split points in the room index. The whole
 * room is read for an as-of query, and whenever a segment's first fact shows that the index is wrong. A read returns a refusal if the
 * room has no facts as of the requested time.
 */
export const openRoomReader = async <Entry extends ProjectedEntry>(
  { ledger, projections, roomIndex }: RoomReaderDeps,
  target: ProjectionTarget,
  { at, knownAt }: AsOf,
): Promise<RoomReader<Entry> | Refusal> => {
  const { roomId } = target
  // Read the index before the room. Otherwise, the index could include facts that are newer than the loaded room.
  const indexedRevision = roomIndex.lastFactRevisionOf(roomId)
  const { snapshot, life, factRevision } = await ledger.loadCurrent(roomId)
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
    return isRefusal(entries) ? entries : { room, entries, lifecycle: undefined }
  }
  const readAll = () => (snapshot ? fullReadMutex.runExclusive('fullRead', loadFullRoom) : loadFullRoom())
  if (!snapshot || indexedRevision < 0 || at !== undefined || knownAt !== undefined) {
    return { lastFactRevision: factRevision, read: readAll, readAll, uncertainRanges: () => [] }
  }

  const isIndexBehind = factRevision > indexedRevision
  // A fact that is not indexed yet may be late, which invalidates the split points that come after it in time.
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
      return isRefusal(entries) ? entries : { from, to, room, entries, lifecycle: from && getLifecycleAtSplit(from) }
    },
    uncertainRanges: () => [
      ...roomIndex.uncertainLives(roomId).map((life) => ({ by: 'life', first: life - 1, last: life - 1 }) as const),
      ...(isIndexBehind ? [{ by: 'revision', first: factRevision, last: factRevision } as const] : []),
    ],
  }
}

/** Returns true if the segment starts where the index says, and contains every request that its events refer to. */
const isSelfContained = ({ facts, calls, operations }: RoomState, from: SplitPoint | undefined): boolean => {
  const [first] = facts
  if (from && (first?.type !== 'RoomCreated' || first.metadata.occurredAt !== from.createdAt)) {
    return false
  }
  const operationIds = new Set<string | undefined>(operations.map(({ operationId }) => operationId))
  return [...facts, ...calls].every((event) => getOperationId(event) === undefined || operationIds.has(getOperationId(event)))
}
