import { KeyedMutex } from '#async'
import type { Directory, PartRequest, RoomPart } from '#index'
import { asOf, operationIdOf, standingAt, type Cut, type RoomState, type Standing, type Standpoint } from '#room'
import { isRefusal, type Refusal } from '../refusal.js'
import type { RoomLedger } from '../room-ledger.js'
import { readEntries, type Emitted, type EmittedFor, type Entry } from './emitted-entries.js'

export interface ReadingParts {
  readonly ledger: RoomLedger
  readonly projections: Emitted
  readonly directory: Pick<Directory, 'roomPart' | 'newestFactOf' | 'doubtfulLives'>
}

/** Some lives of a room, or all of them. */
export interface PartRead<Kind> extends RoomPart {
  /** Folded from the events of these lives alone. */
  readonly room: RoomState
  readonly entries: readonly Kind[]
  /** The state of the room before these lives. */
  readonly standing: Standing | undefined
}

type Wanted = Omit<PartRequest, 'before'>

/** Reads only the parts of a room that an answer depends on. */
export interface RoomReader<Kind> {
  /** Revision of the newest fact. */
  readonly newest: number
  read(wanted: Wanted): Promise<PartRead<Kind> | Refusal>
  readWhole(): Promise<PartRead<Kind> | Refusal>
  /** Where an owner, or an end of the room, may only be known within bounds. */
  doubtful(): readonly Wanted[]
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
export const openRoom = async <Kind extends Entry>(
  { ledger, projections, directory }: ReadingParts,
  about: EmittedFor,
  { at, knownAt }: Standpoint,
): Promise<RoomReader<Kind> | Refusal> => {
  const { roomId } = about
  // Read before the room: the index may learn of facts that are recorded in between.
  const indexed = directory.newestFactOf(roomId)
  const { past, life, factRevision } = await ledger.loadNewest(roomId)
  if (!life) return ledger.unknown(roomId)
  const readAll = async (): Promise<PartRead<Kind> | Refusal> => {
    const room = await ledger.load(roomId)
    if (!room.life) return ledger.unknown(roomId)
    if (asOf(room, { at, knownAt }).state.sorted.length === 0) return { refused: 'room-not-known-at', roomId, standpoint: { at, knownAt } }
    const entries = await readEntries<Kind>(projections, about, room)
    return isRefusal(entries) ? entries : { room, entries, standing: undefined }
  }
  const readWhole = () => (past ? mutex.runExclusive('whole', readAll) : readAll())
  if (!past || indexed < 0 || at !== undefined || knownAt !== undefined)
    return { newest: factRevision, read: readWhole, readWhole, doubtful: () => [] }

  const isBehind = factRevision > indexed
  // One of the facts that the index lacks may be late: it then belongs before cuts that the index has.
  const [earliest] = isBehind ? (await ledger.loadPart(roomId, indexed + 1)).room.sorted : []
  const before = earliest?.metadata.occurredAt ?? never
  return {
    newest: factRevision,
    readWhole,
    read: async (wanted) => {
      const { from, to } = directory.roomPart(roomId, { ...wanted, before })
      if (!from && !to) return readWhole()
      const { events, room } = await ledger.loadPart(roomId, from?.revision, to?.revision)
      if (!standsAlone(room, from)) return readWhole()
      const entries = await readEntries<Kind>(projections, about, room, events)
      return isRefusal(entries) ? entries : { from, to, room, entries, standing: from && standingAt(from) }
    },
    doubtful: () => [
      ...directory.doubtfulLives(roomId).map((life) => ({ by: 'life', first: life - 1, last: life - 1 }) as const),
      ...(isBehind ? [{ by: 'revision', first: factRevision, last: factRevision } as const] : []),
    ],
  }
}

/** True if a part begins as the index says, and has the requests that its events answer. */
const standsAlone = ({ sorted, calls, operations }: RoomState, from: Cut | undefined): boolean => {
  const [first] = sorted
  if (from && (first?.type !== 'RoomCreated' || first.metadata.occurredAt !== from.createdAt)) return false
  const asked = new Set<string | undefined>(operations.map(({ operationId }) => operationId))
  return [...sorted, ...calls].every((event) => operationIdOf(event) === undefined || asked.has(operationIdOf(event)))
}
