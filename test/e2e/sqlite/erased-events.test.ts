import { randomUUID } from 'node:crypto'
import { rmSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { JsonObject } from '#store'
import { toMerkleLeaf } from '#audit'
import { createApiClientEventMetadata } from '#ledger'
import { computeRowChecksum, type EventRow } from '../../../libs/store/src/sqlite/integrity.js'
import { startReceiver } from '../../support/receiver.js'
import { createWorld, eventually, type World } from '../../support/world.js'

interface Shown {
  readonly id: string
  readonly subject: string
  readonly cursor: string
  readonly revision: number
}

const forget = (text: string): string => text.replaceAll(/(?<![A-Za-z0-9])ann(?![A-Za-z0-9])/g, 'erased:1')

/** Erases `ann` directly in the SQLite file, without updating the cursors that clients and consumers hold. */
const eraseAnn = (folder: string): void => {
  const file = join(folder, 'room-ledger.db')
  const db = new DatabaseSync(file)
  const write = db.prepare('INSERT OR REPLACE INTO events VALUES (?, ?, ?, ?, ?, ?, ?, ?)')
  const put = (row: Omit<EventRow, 'checksum'>) => {
    const { position, stream, revision, id, type, data, metadata } = row
    write.run(position, stream, revision, id, type, data, metadata, computeRowChecksum(row))
  }
  const erasure = randomUUID()
  const rows = db.prepare("SELECT * FROM events WHERE stream LIKE 'room-%' ORDER BY position").all() as unknown as EventRow[]
  for (const row of rows) {
    if (forget(row.data + row.stream) === row.data + row.stream) {
      continue
    }
    const data = JSON.parse(row.data) as JsonObject
    const { salt, callback: _, ...metadata } = JSON.parse(row.metadata) as JsonObject
    const { commitment } = JSON.parse(toMerkleLeaf({ ...row, data, metadata: { ...metadata, salt: salt! } }).leaf) as { commitment: string }
    const left = forget(JSON.stringify({ ...metadata, erasure: { id: erasure, commitment } }))
    put({ ...row, id: randomUUID(), stream: forget(row.stream), data: forget(row.data), metadata: left })
  }
  const { position } = db.prepare('SELECT max(position) + 1 AS position FROM events').get() as { position: number }
  const metadata = JSON.stringify(createApiClientEventMetadata('admin', () => new Date().toISOString()))
  const data = JSON.stringify({
    erasureId: erasure,
    reason: 'Requested',
    rooms: 2,
    events: 0,
    requestedBy: { kind: 'apiKey', id: 'admin' },
  })
  put({ position, stream: 'erasures', revision: 0, id: erasure, type: 'ErasureRequested', data, metadata })
  db.close()
  rmSync(`${file}-head`)
  rmSync(join(folder, 'derived'), { recursive: true })
}

describe('cursors for erased events', () => {
  let world: World
  let before: readonly Shown[]
  let position: string
  let owners: { readonly items: readonly { readonly eventId: string; readonly link: string }[]; readonly nextCursor: string }
  const read = async (after: string, query = ''): Promise<readonly Shown[]> =>
    (await world.api('get', `/v1/events?after=${after}&limit=500${query}`).expect(200)).body.events
  /** Builds a cursor in the format of releases 9db1f1e and 965de60. */
  const earlier = ({ id, revision, subject }: Shown): string =>
    Buffer.from(`${before[0]!.id.slice(0, 8)}${id.slice(0, 8)}${revision}@${subject}`).toString('base64url')

  beforeAll(async () => {
    world = await createWorld()
    for (const [roomId, owner] of [
      ['live_ann', 'ann'],
      ['music', 'ann'],
      ['live_anna', 'anna'],
    ]) {
      await world
        .api('post', '/v1/rooms')
        .send({ roomId, seatTemplate: 'VideoDynamicGrid9Seats', owner })
        .set('Prefer', 'wait=10')
        .expect(200)
    }
    await world.api('put', '/v1/rooms/music/owner').send({ newOwner: 'ben' }).set('Prefer', 'wait=10').expect(200)
    before = await read('start')
    owners = (await world.api('get', '/v1/rooms/music/owners?limit=1').expect(200)).body
    position = (await world.api('get', '/v1/rooms/live_ann').expect(200)).body.position
    await world.api('put', '/v1/consumers/reader').send({ from: before[1]!.cursor }).expect(201)
    await world.restart({}, () => eraseAnn(world.folder))
  })
  afterAll(() => world.close())

  it('do not contain an account name', () => {
    for (const opaque of [position, ...before.map(({ cursor }) => cursor)]) {
      expect(Buffer.from(opaque, 'base64url').toString('latin1')).not.toMatch(/ann|music/)
    }
  })

  it('still resume the feed without skipping events, even if an earlier release issued them', async () => {
    const now = await read('start')
    expect(now.map(({ revision }) => revision)).toEqual(before.map(({ revision }) => revision))
    expect(JSON.stringify(now)).not.toMatch(/\bann\b|live_ann\b/)
    for (const [index, event] of before.entries()) {
      expect(await read(event.cursor)).toEqual(now.slice(index + 1))
      const rest = await read(earlier(event))
      expect(rest.slice(-(now.length - index - 1) || now.length)).toEqual(now.slice(index + 1))
    }
  })

  it('resume an owner trail at the entry after the erased owner, or restart it if the cursor has the old format', async () => {
    const [{ eventId, link }] = owners.items as [(typeof owners.items)[0]]
    const ownersFrom = async (cursor: string) =>
      (await world.api('get', `/v1/rooms/music/owners?cursor=${cursor}`).expect(200)).body.items.map(({ to }: { to: string }) => to)
    expect(await ownersFrom(owners.nextCursor)).toEqual(['ben'])
    expect(await ownersFrom(Buffer.from(JSON.stringify([eventId, link])).toString('base64url'))).toEqual(['erased:1', 'ben'])
  })

  it("remain valid as a consumer's current position, and as the start position when the consumer is registered again", async () => {
    const { events } = (await world.api('get', '/v1/consumers/reader/events?limit=500').expect(200)).body
    expect(events).toEqual((await read('start')).slice(2))
    await world.api('put', '/v1/consumers/reader').send({ from: before[1]!.cursor }).expect(200)
  })

  it("are still accepted as minPosition after the erasure changes a room's ID", async () => {
    expect((await world.api('get', `/v1/rooms?minPosition=${position}`)).status).toBe(200)
  })
})

describe('pending deliveries for a room whose owner is erased', () => {
  it('resume after the erasure, and their stored state no longer contains the account name', async () => {
    const receiver = await startReceiver(({ body }) => (body.includes('xyzzy') ? 500 : 204))
    const world = await createWorld({ LIVE_CALLBACK_FORWARD_URL: receiver.url, DELIVERY_ALLOW: '127.0.0.1' })
    await world.api('put', '/v1/webhooks/reader').send({ url: receiver.url, from: 'start' }).expect(201)
    const begun = Date.now() - 60_000
    const callback = (command: string, more: object) => world.callback({ CallbackCommand: `Live.Callback${command}`, ...more }).expect(200)
    const create = (roomId: string, owner: string) =>
      callback('AfterCreateRoom', { EventTime: begun, RoomInfo: { RoomId: roomId, Owner_Account: owner }, Operator_Account: owner })
    await create('live_xyzzy', 'xyzzy')
    await callback('AfterDestroyRoom', {
      EventTime: begun + 1,
      RoomId: 'live_xyzzy',
      EventType: 'DestroyByUser',
      Operator_Account: 'xyzzy',
    })
    const stored = async (...prefixes: readonly string[]) => {
      const events = (await Promise.all(prefixes.map((prefix) => world.store.events(prefix)))).flat()
      return JSON.stringify(events.map(({ stream, data, metadata }) => [stream, data, metadata]))
    }
    const isWaiting = (text: string) => text.includes('"room-live_xyzzy":')
    await eventually(() => stored('forward-'), isWaiting)
    await eventually(() => stored('webhook-'), isWaiting)
    const [{ cursor: from }] = (await world.api('get', '/v1/events?after=start&limit=1').expect(200)).body.events
    await world.api('put', '/v1/consumers/reader').send({ from }).expect(201)

    await world.api('post', '/v1/erasures').send({ account: 'xyzzy', reason: 'asked for' }).expect(202)
    receiver.deliveries.length = 0
    await create('next', 'ben')
    await eventually(() => receiver.deliveries.filter(({ body }) => body.includes('next')).length === 2)
    await eventually(() => receiver.deliveries.some(({ body }) => body.includes('SubjectErased')))
    await world.restart()
    expect(await stored('')).not.toContain('xyzzy')
    await world.api('put', '/v1/consumers/reader').send({ from }).expect(200)
    expect((await world.api('get', '/v1/forwards').expect(200)).body.items).toMatchObject([{ waiting: [] }])
    await world.close()
    await receiver.close()
  })
})
