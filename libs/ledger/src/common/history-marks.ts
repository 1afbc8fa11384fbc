// Marks in the log for the two changes after which a room's revisions can repeat. Every function can throw StoreUnavailableError.
import { createNonRoomEvent, readFirstOwnEvent, readLastOwnEvent, type EventLog, type EventStore, type JsonObject } from '#store'

export const restoreMarksStream = 'restoreMarks'
export const roomMovesStream = 'roomMoves'

export interface RestoreMark {
  readonly restoredAt: string
  readonly position: bigint
  /** When the lost period begins, in Unix milliseconds. Only `room-ledger restore` can tell. */
  readonly lostSince: number | undefined
}

/** Notes that the ledger has returned to an earlier state. Unlike a restore record, the mark is not in the audit log. */
export const markRestored = async (store: EventStore, now: () => string, lostSince?: number): Promise<void> => {
  const data: JsonObject = lostSince === undefined ? {} : { lostSince }
  await store.append(restoreMarksStream, [createNonRoomEvent('LedgerRestored', data, now())], 'any')
}

export const readLastRestoreMark = async (log: EventLog): Promise<RestoreMark | undefined> => {
  const mark = await readLastOwnEvent(log, restoreMarksStream)
  return (
    mark && {
      restoredAt: String(mark.metadata['recordedAt']),
      position: mark.position,
      lostSince: mark.data['lostSince'] as number | undefined,
    }
  )
}

/** Call this before a room's events move to another stream. The mark cannot name the room, so one mark serves all moves. */
export const markRoomMoved = async (store: EventStore, now: () => string): Promise<void> => {
  if (!(await readFirstOwnEvent(store, roomMovesStream))) {
    await store.append(roomMovesStream, [createNonRoomEvent('FirstRoomMoved', {}, now())], 'any')
  }
}
