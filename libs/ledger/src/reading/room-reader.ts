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

/** Some lives of a room, or all of them. */
export interface LoadedSegment<Kind> extends RoomSegment {
  /** Folded from the events of these lives alone. */
  readonly room: RoomState
  readonly entries: readonly Kind[]
  /** The state of the room before these lives. */
  readonly standing: LifecycleState | undefined
}

type Wanted = Omit<SegmentRequest, 'before'>

/** Reads only the parts of a room that an answer depends on. */
export interface RoomReader<Kind> {
  /** Revision of the newest fact. */
  readonly lastFactRevision: number
  read(wanted: Wanted): Promise<LoadedSegment<Kind> | Refusal>
  readAll(): Promise<LoadedSegment<Kind> | Refusal>
  /** Where an owner, or an end of the room, may only be known within bounds. */
  uncertainRanges(): readonly Wanted[]
}

/** Long rooms are read whole one after another: each takes memory for all of its facts. */
const mutex = new KeyedMutex()

/** Later than any time. */
const never = '~'

/**
 * Opens a room to read what a projection emitted for it. The search index knows where a long room can be cut between its lives. All of the
 * room is read to look back, and where the index is not right: the first fact of a part shows it. A reading is refused where
 * nothing can be shown from that standpoint.
 */
export const openRoomReader = async <Kind extends ProjectedEntry>(
  { ledger, projections, roomIndex: directory }: RoomReaderDeps,
  about: ProjectionTarget,
  { at, knownAt }: AsOf,
): Promise<RoomReader<Kind> | Refusal> => {
  const { roomId } = about
  // Read before the room: the index may learn of facts that are recorded in between.
  const indexed = directory.lastFactRevisionOf(roomId)
  const { snapshot: past, life, factRevision } = await ledger.loadCurrent(roomId)
  if (!life) {
    return ledger.unknownRoomRefusal(roomId)
  }
  const readAll = async (): Promise<LoadedSegment<Kind> | Refusal> => {
    const room = await ledger.load(roomId)
    if (!room.life) {
      return ledger.unknownRoomRefusal(roomId)
    }
    if (getRoomStateAsOf(room, { at, knownAt }).state.facts.length === 0) {
      return { refused: 'room-not-known-at', roomId, standpoint: { at, knownAt } }
    }
    const entries = await readProjectedEntries<Kind>(projections, about, room)
    return isRefusal(entries) ? entries : { room, entries, standing: undefined }
  }
  const readWhole = () => (past ? mutex.runExclusive('whole', readAll) : readAll())
  if (!past || indexed < 0 || at !== undefined || knownAt !== undefined) {
    return { lastFactRevision: factRevision, read: readWhole, readAll: readWhole, uncertainRanges: () => [] }
  }

  const isBehind = factRevision > indexed
  // One of the facts that the index lacks may be late: it then belongs before cuts that the index has.
  const [earliest] = isBehind ? (await ledger.loadSegment(roomId, indexed + 1)).room.facts : []
  const before = earliest?.metadata.occurredAt ?? never
  return {
    lastFactRevision: factRevision,
    readAll: readWhole,
    read: async (wanted) => {
      const { from, to } = directory.findSegment(roomId, { ...wanted, before })
      if (!from && !to) {
        return readWhole()
      }
      const { events, room } = await ledger.loadSegment(roomId, from?.revision, to?.revision)
      if (!standsAlone(room, from)) {
        return readWhole()
      }
      const entries = await readProjectedEntries<Kind>(projections, about, room, events)
      return isRefusal(entries) ? entries : { from, to, room, entries, standing: from && getLifecycleAtSplit(from) }
    },
    uncertainRanges: () => [
      ...directory.uncertainLives(roomId).map((life) => ({ by: 'life', first: life - 1, last: life - 1 }) as const),
      ...(isBehind ? [{ by: 'revision', first: factRevision, last: factRevision } as const] : []),
    ],
  }
}

/** True if a part begins as the index says, and has the requests that its events answer. */
const standsAlone = ({ facts: sorted, calls, operations }: RoomState, from: SplitPoint | undefined): boolean => {
  const [first] = sorted
  if (from && (first?.type !== 'RoomCreated' || first.metadata.occurredAt !== from.createdAt)) {
    return false
  }
  const asked = new Set<string | undefined>(operations.map(({ operationId }) => operationId))
  return [...sorted, ...calls].every((event) => getOperationId(event) === undefined || asked.has(getOperationId(event)))
}
