import type { EventLog } from '#store'
import { HoldMatcher } from '../legal-holds/hold-matcher.js'
import type { RoomExpiry } from '../rewrite/journal-entries.js'
import {
  countExpiredEvents,
  createOldEventScanner,
  findRooms,
  selectOldEndings,
  planRoomExpiry,
  readExpiredCallbacks,
  withoutHeldData,
} from './expired-data.js'

/** The data that is older than a cutoff. `RETENTION_SCOPE=rooms` keeps `lives`, `unusedRoomIds`, and `callbacks`. */
export interface RetentionPreview {
  readonly rooms: { count: number; events: number }
  /** The earlier broadcasts of room IDs that are still in use. */
  readonly lives: { count: number; events: number }
  /** The room IDs that have commands or checks, but no broadcast. */
  readonly unusedRoomIds: { count: number; events: number }
  callbacks: number
  /** The number of rooms whose old data stays because of a legal hold. That data is not part of the other counts. */
  heldRooms: number
}

/**
 * Counts what retention would empty, without writing anything. If the signal is aborted, the result covers only part of the log.
 * @throws StoreUnavailableError
 */
export const previewRetention = async (log: EventLog, cutoff: string, signal: AbortSignal): Promise<RetentionPreview> => {
  const preview: RetentionPreview = {
    rooms: { count: 0, events: 0 },
    lives: { count: 0, events: 0 },
    unusedRoomIds: { count: 0, events: 0 },
    callbacks: 0,
    heldRooms: 0,
  }
  const holdMatcher = await HoldMatcher.load(log)
  const readOldEvents = createOldEventScanner(log, signal)
  for await (const roomId of findRooms(readOldEvents, [selectOldEndings(cutoff)])) {
    const planBefore = (before: string): ReturnType<typeof planRoomExpiry> => planRoomExpiry(log, { roomId, cutoff: before })
    const fullExpiry = await planBefore(cutoff)
    if (fullExpiry) {
      addRoom(preview, fullExpiry, await withoutHeldData(fullExpiry, cutoff, holdMatcher, planBefore))
    }
  }
  for await (const _event of readExpiredCallbacks(log, cutoff, readOldEvents)) {
    preview.callbacks += 1
  }
  return preview
}

/**
 * Adds one room to the totals.
 * @param fullExpiry What would expire in the room if there were no legal holds.
 * @param allowedExpiry The part that the holds allow to expire, if any. For a room without a hold, it is `fullExpiry` itself.
 */
const addRoom = (preview: RetentionPreview, fullExpiry: RoomExpiry, allowedExpiry: RoomExpiry | undefined): void => {
  const hasHold = allowedExpiry !== fullExpiry
  const eventCount = countExpiredEvents(allowedExpiry?.streams ?? [])
  if (fullExpiry.isWholeRoom) {
    // A room with a hold stays, although the events of its broadcasts before the hold can expire.
    preview.rooms.count += hasHold ? 0 : 1
    preview.rooms.events += eventCount
  } else if (fullExpiry.isUnusedRoomId) {
    preview.unusedRoomIds.count += allowedExpiry ? 1 : 0
    preview.unusedRoomIds.events += eventCount
  } else {
    preview.lives.count += allowedExpiry?.lives ?? 0
    preview.lives.events += eventCount
  }
  if (eventCount < countExpiredEvents(fullExpiry.streams)) {
    preview.heldRooms += 1
  }
}
