import { hash } from 'node:crypto'
import { toRoomStreamName, toRoomView, type OperationCommand, type RoomState, type RoomView } from '#room'
import type { EventLog } from '#store'
import { readLastRestoreMark } from '../common/history-marks.js'
import type { RoomVersion } from '../rooms/room-generations.js'
import type { RoomLedger } from '../rooms/room-ledger.js'

interface IfMatchDeps {
  readonly ledger: RoomLedger
  readonly store: EventLog
  readonly now: () => string
}

/** The parts of a room's `ETag`. */
export interface RoomTag extends RoomVersion {
  /** Begins with the result of `hashRoomExtras`, if the room had one. */
  readonly suffix?: string | undefined
}

type Preconditions = Pick<OperationCommand, 'ifMatch' | 'conflictsAfter'>

/** An operation that is open for longer may be stuck, and must not lock other requesters out. */
const conflictWindowMs = 60_000

type RoomExtras = Pick<RoomView, 'pendingOperations' | 'statistics' | 'statisticsSource' | 'erasures'> &
  Readonly<Record<'owner' | 'admins' | 'info' | 'metadata', unknown>>

/** Hashes the parts of a room that change without a new fact. Returns undefined if the room has none. */
export const hashRoomExtras = (room: RoomExtras): string | undefined => {
  const { pendingOperations, statistics, statisticsSource, erasures } = room
  const commandStatistics = statisticsSource === 'command' ? statistics : null
  if (pendingOperations.length === 0 && !commandStatistics && erasures === undefined) {
    return undefined
  }
  // After a restore, the same number of erasures can have removed other values.
  const remainder = erasures && [erasures, room.owner, room.admins, room.info, room.metadata]
  return hash('sha256', JSON.stringify([pendingOperations, commandStatistics, remainder])).slice(0, 8)
}

/** How long a client is assumed to keep a tag that it read before a restore. */
const staleTagLifetimeMs = 24 * 3_600_000

const existedBeforeRecentRestore = async ({ store, now }: IfMatchDeps, roomId: string): Promise<boolean> => {
  const restore = await readLastRestoreMark(store)
  if (!restore || Date.parse(now()) - Date.parse(restore.restoredAt) >= staleTagLifetimeMs) {
    return false
  }
  for await (const { type, position, metadata } of store.readStream(toRoomStreamName(roomId))) {
    if (position < restore.position) {
      return true
    }
    if (metadata['source'] !== 'command') {
      // If the first fact is not the room's creation, the restore may have lost the room's earlier events.
      return type !== 'RoomCreated' && String(metadata['roomCreatedAt'] ?? '') < restore.restoredAt
    }
  }
  return false
}

/** Released clients build their tag from `revision`, so a tag without a generation matches by revision, except soon after a restore. */
const selectCurrentTags = async (deps: IfMatchDeps, roomId: string, tags: readonly RoomTag[]): Promise<readonly RoomTag[]> => {
  const { factRevision } = await deps.ledger.loadCurrent(roomId)
  const candidates = tags.filter(({ revision }) => revision === factRevision)
  if (candidates.length === 0) {
    return []
  }
  const currentGeneration = await deps.ledger.readGeneration(roomId, factRevision)
  const exactTags = candidates.filter(({ generation }) => generation === currentGeneration)
  if (exactTags.length > 0) {
    return exactTags
  }
  const bareTags = candidates.filter(({ generation }) => generation === undefined)
  return bareTags.length > 0 && !(await existedBeforeRecentRestore(deps, roomId)) ? bareTags : []
}

/**
 * Does the reads that `If-Match` needs.
 * @returns a function that gives the preconditions for `decideRequest`, so that the append checks them against the latest state
 * @throws StoreUnavailableError
 */
export const prepareIfMatch = async (
  deps: IfMatchDeps,
  roomId: string,
  ifMatch: readonly (RoomTag | '*')[],
): Promise<(state: RoomState) => Preconditions> => {
  const tags = ifMatch.filter((tag) => tag !== '*')
  if (tags.length < ifMatch.length) {
    return () => ({ ifMatch: ['*'] })
  }
  const currentTags = await selectCurrentTags(deps, roomId, tags)
  const conflictsAfter = new Date(Date.parse(deps.now()) - conflictWindowMs).toISOString()
  return (state) => {
    const room = toRoomView(roomId, state)
    const extras = room && hashRoomExtras(room)
    const hasSeenOpenOperations = extras !== undefined && currentTags.some(({ suffix }) => suffix?.startsWith(extras))
    return { ifMatch: currentTags.map(({ revision }) => revision), conflictsAfter: hasSeenOpenOperations ? undefined : conflictsAfter }
  }
}
