import type { DatabaseSync } from 'node:sqlite'
import { packJson, packTime } from '#index/projectors'
import {
  accessEventType,
  accessLogStream,
  findRoomIdInPath,
  findWebhookInPath,
  isDeniedWrite,
  isReadMethod,
  unknownIdPlaceholder,
  type Requester,
} from '#room'
import type { EventLog, RecordedEvent } from '#store'
import { inTransaction } from '#store/sqlite-file'
import type { ActivityItem, StoredAction, StoredWrite } from './activity.js'

/** The fields of an access log entry that the index needs. */
interface LoggedRequest {
  readonly method: string
  readonly route: string
  readonly path: string
  readonly status?: number
  readonly requestedBy: Requester
}

type ActionRow = readonly [revision: number, person: string, at: bigint | string, view: Uint8Array]

/** Returns one row for each name of the person who wrote to a webhook or was denied a write, and no rows for any other event. */
const toRows = ({ stream, type, foreign, id, revision, data, metadata }: RecordedEvent): readonly ActionRow[] => {
  if (stream !== accessLogStream || type !== accessEventType || foreign !== undefined) {
    return []
  }
  const { method, route, path, status, requestedBy } = data as unknown as LoggedRequest
  const webhook = isReadMethod(method) ? undefined : findWebhookInPath(route, path)
  if (webhook === undefined && !isDeniedWrite(method, status)) {
    return []
  }
  const roomId = findRoomIdInPath(route, path) ?? ''
  const write: StoredWrite = {
    roomId: roomId === unknownIdPlaceholder ? '' : roomId,
    call: `${method} ${route}`,
    requestedBy,
    ...(webhook !== undefined && { webhook }),
    ...((status === undefined || status < 400) && { isAllowed: true }),
  }
  const people: readonly (readonly [unknown, ActivityItem['role']])[] = [
    [requestedBy.id, 'requester'],
    [requestedBy.name, 'requester'],
    [requestedBy.onBehalfOf, 'on-behalf-of'],
  ]
  return people.flatMap(([person, role]): ActionRow[] => {
    const action: StoredAction = [accessEventType, id, role, 0, write]
    return typeof person === 'string' ? [[revision, person, packTime(String(metadata['recordedAt'])), packJson(action)]] : []
  })
}

/**
 * Copies the writes to webhooks and the denied writes from the access log into the `actions` and `people` tables. Their `room_id` is empty,
 * because their revisions are those of the access log, and because reindexing a room must not remove them.
 */
export const createLoggedWritesWriter = (db: DatabaseSync, store: Pick<EventLog, 'readStream'>) => {
  const insertAction = db.prepare(`INSERT OR IGNORE INTO actions (room_id, revision, person, at, view) VALUES ('', ?, ?, ?, ?)`)
  const insertPerson = db.prepare('INSERT OR IGNORE INTO people (person) VALUES (?)')
  const deleteActions = db.prepare(`DELETE FROM actions WHERE room_id = ''`)

  const insert = (rows: readonly ActionRow[]): void => {
    for (const [revision, person, at, view] of rows) {
      insertAction.run(revision, person, at, view)
      insertPerson.run(person)
    }
  }

  return {
    /** Ignores other events, and the entries that it already has. */
    write: (events: readonly RecordedEvent[]): void => {
      const rows = events.flatMap(toRows)
      if (rows.length > 0) {
        inTransaction(db, () => insert(rows))
      }
    },
    remove: (): void => void deleteActions.run(),
    /** Replaces the copy with the current entries of the access log, up to the log position `end`. */
    reload: async (end: bigint): Promise<void> => {
      const rows: ActionRow[] = []
      for await (const event of store.readStream(accessLogStream)) {
        if (event.position <= end) {
          rows.push(...toRows(event))
        }
      }
      inTransaction(db, () => {
        deleteActions.run()
        insert(rows)
      })
    },
  }
}
