import type { RoomIndex } from '#index'
import { isRefusal, maxCatchUpWaitMs } from '#ledger'
import type { Broadcast } from '#room'
import type { ApiErrorResult } from '../common/errors/refusals.js'

/** Reads one broadcast for a file. A file cannot say that the room index was behind, so the request then fails. */
export const findBroadcast = async (
  roomIndex: RoomIndex,
  roomId: string,
  life: number,
  now: number,
): Promise<Broadcast | ApiErrorResult> => {
  if (!(await roomIndex.catchUp(maxCatchUpWaitMs))) {
    return { refused: 'not-caught-up' }
  }
  await roomIndex.loadBroadcasts()
  const page = roomIndex.listBroadcasts({ roomId, life, limit: 1 }, now)
  return isRefusal(page) ? page : (page.items[0] ?? { refused: 'unknown-broadcast', roomId, life })
}
