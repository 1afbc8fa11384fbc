import { hash } from 'node:crypto'
import { isUnchangedSince, toRoomView, type OperationCommand, type RoomState, type RoomView } from '#room'
import type { RoomVersion } from '../rooms/room-generations.js'
import type { RoomLedger } from '../rooms/room-ledger.js'

interface IfMatchDeps {
  readonly ledger: RoomLedger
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

/** A tag without a generation fails if the room has one, because it may be from the time before the revision was used again. */
const selectCurrentTags = async ({ ledger }: IfMatchDeps, roomId: string, tags: readonly RoomTag[]): Promise<readonly RoomTag[]> => {
  const state = await ledger.loadCurrent(roomId, { revisions: tags.map(({ revision }) => revision) })
  const candidates = tags.filter(({ revision }) => isUnchangedSince(state, revision))
  const generations = await Array.fromAsync(candidates, ({ revision }) => ledger.readGeneration(roomId, revision))
  return candidates.filter(({ generation }, index) => generation === generations[index])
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
