import type { DatabaseSync } from 'node:sqlite'

/** An account that has ever owned a room or held one of its seats. */
export interface Participant {
  /** A sequence number that increases with each participant that is added to the index. */
  readonly id: number
  readonly roomId: string
  readonly account: string
}

export const createParticipantReader = (db: DatabaseSync) => {
  const selectParticipant = db.prepare('SELECT 1 FROM participants WHERE room_id = ? AND account = ?')
  const selectAfter = db.prepare('SELECT id, room_id AS roomId, account FROM participants WHERE id > ? ORDER BY id LIMIT ?')
  const selectLastId = db.prepare('SELECT coalesce(max(id), 0) AS id FROM participants')
  const selectRooms = db.prepare(`
    SELECT account, room_id AS roomId FROM participants WHERE account IN (SELECT value FROM json_each(:accounts))
    UNION SELECT person, room_id FROM actions WHERE person IN (SELECT value FROM json_each(:accounts))`)
  return {
    /** Lists the rooms in which the accounts took part or acted. It scans the participants, so ask for all accounts at once. */
    listRoomsOfAccounts: (accounts: readonly string[]) =>
      selectRooms.all({ accounts: JSON.stringify(accounts) }) as unknown as readonly Omit<Participant, 'id'>[],
    isParticipant: (roomId: string, account: string): boolean => selectParticipant.get(roomId, account) !== undefined,
    listParticipants: (afterId: number, limit: number) => selectAfter.all(afterId, limit) as unknown as readonly Participant[],
    lastParticipantId: (): number => Number(selectLastId.get()?.['id']),
  }
}
