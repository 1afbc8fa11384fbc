import { toRoomStreamName } from '#room'
import type { EventLog } from '#store'
import { readLastRestoreMark } from '../common/history-marks.js'
import type { RoomVersion } from '../rooms/room-generations.js'
import type { RoomLedger } from '../rooms/room-ledger.js'

interface IfMatchDeps {
  readonly ledger: RoomLedger
  readonly store: EventLog
  readonly now: () => string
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

/**
 * Drops the versions that are not current. `decideRequest` checks the revision again when it appends.
 * Released clients build their tag from `revision`, so a version without a generation matches by revision, except soon after a restore.
 * @throws StoreUnavailableError
 */
export const selectCurrentRevisions = async (
  deps: IfMatchDeps,
  roomId: string,
  versions: readonly (RoomVersion | '*')[],
): Promise<readonly (number | '*')[]> => {
  if (versions.includes('*')) {
    return ['*']
  }
  const { factRevision } = await deps.ledger.loadCurrent(roomId)
  const generations = versions.flatMap((version) => (version !== '*' && version.revision === factRevision ? [version.generation] : []))
  if (generations.length === 0) {
    return []
  }
  const isCurrent =
    generations.includes(await deps.ledger.readGeneration(roomId, factRevision)) ||
    (generations.includes(undefined) && !(await existedBeforeRecentRestore(deps, roomId)))
  return isCurrent ? [factRevision] : []
}
