// Marks in the log for the two changes after which a room's revisions can repeat. Every function can throw StoreUnavailableError.
import { createNonRoomEvent, readFirstOwnEvent, readLastOwnEvent, type EventLog, type EventStore } from '#store'

export const restoreMarksStream = 'restoreMarks'
export const roomMovesStream = 'roomMoves'

export interface RestoreMark {
  readonly restoredAt: string
  readonly position: bigint
}

/** Notes that the ledger has returned to an earlier state. Unlike a restore record, the mark is not in the audit log and needs no reason. */
export const markRestored = async (store: EventStore, now: () => string): Promise<void> => {
  await store.append(restoreMarksStream, [createNonRoomEvent('LedgerRestored', {}, now())], 'any')
}

export const readLastRestoreMark = async (log: EventLog): Promise<RestoreMark | undefined> => {
  const mark = await readLastOwnEvent(log, restoreMarksStream)
  return mark && { restoredAt: String(mark.metadata['recordedAt']), position: mark.position }
}

/** Call this before a room's events move to another stream. The mark cannot name the room, so one mark serves all moves. */
export const markRoomMoved = async (store: EventStore, now: () => string): Promise<void> => {
  if (!(await readFirstOwnEvent(store, roomMovesStream))) {
    await store.append(roomMovesStream, [createNonRoomEvent('FirstRoomMoved', {}, now())], 'any')
  }
}
