import type { EventLog } from '#store'
import { HoldMatcher } from '../legal-holds/hold-matcher.js'
import {
  countExpiredEvents,
  createOldEventScanner,
  findRooms,
  selectOldLifeEnds,
  planRoomExpiry,
  readExpiredCallbacks,
  withoutHeldData,
} from './expired-data.js'

/** The data that is older than a cutoff. Only `RETENTION_SCOPE=all` empties `lives` and `callbacks`. */
export interface RetentionPreview {
  readonly rooms: { count: number; events: number }
  /** The earlier broadcasts of room IDs that are still in use. */
  readonly lives: { count: number; events: number }
  callbacks: number
  /** The number of rooms whose old data stays because of a legal hold. That data is not part of the other counts. */
  heldRooms: number
}

/**
 * Counts what retention would empty, without writing anything. If the signal is aborted, the result covers only part of the log.
 * @throws StoreUnavailableError
 */
export const previewRetention = async (log: EventLog, cutoff: string, signal: AbortSignal): Promise<RetentionPreview> => {
  const preview: RetentionPreview = { rooms: { count: 0, events: 0 }, lives: { count: 0, events: 0 }, callbacks: 0, heldRooms: 0 }
  const holdMatcher = await HoldMatcher.load(log)
  const readOldEvents = createOldEventScanner(log, signal)
  for await (const roomId of findRooms(readOldEvents, [selectOldLifeEnds(cutoff)])) {
    const plan = (before: string): ReturnType<typeof planRoomExpiry> => planRoomExpiry(log, { roomId, cutoff: before })
    const expiry = await plan(cutoff)
    if (!expiry) {
      continue
    }
    const unheld = await withoutHeldData(expiry, cutoff, holdMatcher, plan)
    const events = countExpiredEvents(unheld?.streams ?? [])
    const totals = expiry.isWholeRoom ? preview.rooms : preview.lives
    totals.count += expiry.isWholeRoom ? Number(unheld === expiry) : (unheld?.lives ?? 0)
    totals.events += events
    preview.heldRooms += Number(events < countExpiredEvents(expiry.streams))
  }
  for await (const _event of readExpiredCallbacks(log, cutoff, readOldEvents)) {
    preview.callbacks += 1
  }
  return preview
}
