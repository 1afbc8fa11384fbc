import { createHash, randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { EventToAppend, JsonObject } from '#store'
import { openSqliteEventStore } from '../../src/sqlite/index.js'
import { createDirectoryForTest } from './temporary-directory.js'

const page = readFileSync(new URL('../../../../docs/reference/sqlite-file.md', import.meta.url), 'utf8')
const queries = [...page.matchAll(/```sql\n(.*?)```/gs)].map(([, sql]) => sql!)
const [ownersQuery, historyQuery, bodiesQuery] = queries

const body = '{"CallbackCommand":"Live.CallbackAfterChangeOwner",  "RoomId":"demo"}'
const bodySha256 = createHash('sha256').update(body).digest('hex')
const at = (minute: number) => `2026-03-26T17:0${minute}:00.000Z`
const createRoomEvent = (minute: number, type: string, data: JsonObject, metadata: JsonObject = {}): EventToAppend => ({
  id: randomUUID(),
  type,
  data: { roomId: 'demo', ...data },
  metadata: { occurredAt: at(minute), recordedAt: at(minute), source: 'callback', actor: { kind: 'account', id: 'alice' }, ...metadata },
})
const callback = { command: 'Live.CallbackAfterChangeOwner', receivedFrom: '203.0.113.7', bodySha256, body }
const roomEvents: readonly EventToAppend[] = [
  createRoomEvent(0, 'RoomCreated', { owner: 'alice', info: {} }),
  createRoomEvent(
    1,
    'OwnerChangeRequested',
    { operationId: 'op-1', reason: 'shift change', requestedBy: { kind: 'apiKey', id: 'dashboard' } },
    { source: 'command' },
  ),
  createRoomEvent(2, 'OwnerChanged', { from: 'alice', to: 'bob' }, { operationId: 'op-1', callback }),
  createRoomEvent(3, 'RoomObserved', { exists: true, owner: 'carol' }, { source: 'reconciliation' }),
  createRoomEvent(4, 'RoomObserved', { exists: true }, { source: 'reconciliation' }),
  createRoomEvent(5, 'RoomDestroyed', { cause: 'DestroyBySystem' }),
  createRoomEvent(6, 'RoomCreated', { owner: 'dora', info: {} }),
]

const createQueryRunner = async (events: readonly EventToAppend[]) => {
  const path = join(createDirectoryForTest(), 'store.db')
  const store = await openSqliteEventStore(path)
  onTestFinished(() => store.close())
  await store.append('room-demo', events, 'noStream')
  await store.append('room-demo2', events, 'noStream')
  const db = new DatabaseSync(path, { readOnly: true })
  onTestFinished(() => db.close())
  return (query: string | undefined) => db.prepare(query!).all()
}

describe('the queries in docs/reference/sqlite-file.md', () => {
  it('are all covered by these tests', () => expect(queries).toHaveLength(3))

  it('list the owners of a room with their start and end times', async () => {
    const runQuery = await createQueryRunner(roomEvents)
    expect(runQuery(ownersQuery)).toEqual([
      { since: at(0), until: at(2), owner: 'alice', type: 'RoomCreated' },
      { since: at(2), until: at(3), owner: 'bob', type: 'OwnerChanged' },
      { since: at(3), until: at(5), owner: 'carol', type: 'RoomObserved' },
      { since: at(6), until: null, owner: 'dora', type: 'RoomCreated' },
    ])
  })

  it('list the events of a room with the requester and the reason', async () => {
    const runQuery = await createQueryRunner(roomEvents)
    const rows = runQuery(historyQuery)
    expect(rows.map(({ type }) => type)).toEqual(roomEvents.map(({ type }) => type))
    expect(rows[0]).toMatchObject({ revision: 0, occurred_at: at(0), source: 'callback', actor: 'alice', requested_by: null, reason: null })
    expect(rows[2]).toMatchObject({ revision: 2, requested_by: 'dashboard', reason: 'shift change' })
  })

  it("return the vendor's callback body byte for byte", async () => {
    const runQuery = await createQueryRunner(roomEvents)
    const callbackRow = runQuery(bodiesQuery).find(({ command }) => command === 'Live.CallbackAfterChangeOwner')
    expect(callbackRow).toEqual({
      recorded_at: at(2),
      command: callback.command,
      received_from: '203.0.113.7',
      body_sha256: bodySha256,
      body,
    })
  })
})
