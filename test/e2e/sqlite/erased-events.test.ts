import { randomUUID } from 'node:crypto'
import { rmSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { JsonObject } from '#store'
import { toMerkleLeaf } from '#audit'
import { createApiClientEventMetadata } from '#ledger'
import { computeRowChecksum, type EventRow } from '../../../libs/store/src/sqlite/integrity.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

interface FeedEvent {
  readonly id: string
  readonly subject: string
  readonly cursor: string
  readonly revision: number
}

const redactAnn = (text: string): string => text.replaceAll(/(?<![A-Za-z0-9])ann(?![A-Za-z0-9])/g, 'erased:1')

/** Erases `ann` directly in the SQLite file, without updating the cursors that clients and consumers hold. */
const eraseAnn = (directory: string): void => {
  const file = join(directory, 'room-ledger.db')
  const db = new DatabaseSync(file)
  const insertStatement = db.prepare('INSERT OR REPLACE INTO events VALUES (?, ?, ?, ?, ?, ?, ?, ?)')
  const writeRow = (row: Omit<EventRow, 'checksum'>) => {
    const { position, stream, revision, id, type, data, metadata } = row
    insertStatement.run(position, stream, revision, id, type, data, metadata, computeRowChecksum(row))
  }
  const erasureId = randomUUID()
  const rows = db.prepare("SELECT * FROM events WHERE stream LIKE 'room-%' ORDER BY position").all() as unknown as EventRow[]
  for (const row of rows) {
    if (redactAnn(row.data + row.stream) === row.data + row.stream) {
      continue
    }
    const data = JSON.parse(row.data) as JsonObject
    const { salt, callback: _, ...metadata } = JSON.parse(row.metadata) as JsonObject
    const { commitment } = JSON.parse(toMerkleLeaf({ ...row, data, metadata: { ...metadata, salt: salt! } }).leaf) as { commitment: string }
    const redactedMetadata = redactAnn(JSON.stringify({ ...metadata, erasure: { id: erasureId, commitment } }))
    writeRow({ ...row, id: randomUUID(), stream: redactAnn(row.stream), data: redactAnn(row.data), metadata: redactedMetadata })
  }
  const { position } = db.prepare('SELECT max(position) + 1 AS position FROM events').get() as { position: number }
  const metadata = JSON.stringify(createApiClientEventMetadata('admin', () => new Date().toISOString()))
  const data = JSON.stringify({
    erasureId,
    reason: 'Requested',
    rooms: 2,
    events: 0,
    requestedBy: { kind: 'apiKey', id: 'admin' },
  })
  writeRow({ position, stream: 'erasures', revision: 0, id: erasureId, type: 'ErasureRequested', data, metadata })
  db.close()
  rmSync(`${file}-head`)
  rmSync(join(directory, 'derived'), { recursive: true })
}

describe('cursors for erased events', () => {
  let world: World
  let before: readonly FeedEvent[]
  let position: string
  let owners: { readonly items: readonly { readonly eventId: string; readonly link: string }[]; readonly nextCursor: string }
  const readFeed = async (after: string, query = ''): Promise<readonly FeedEvent[]> =>
    (await world.api('get', `/v1/events?after=${after}&limit=500${query}`).expect(200)).body.events
  /** Builds a cursor in the format of releases 9db1f1e and 965de60. */
  const buildLegacyCursor = ({ id, revision, subject }: FeedEvent): string =>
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
    before = await readFeed('start')
    owners = (await world.api('get', '/v1/rooms/music/owners?limit=1').expect(200)).body
    position = (await world.api('get', '/v1/rooms/live_ann').expect(200)).body.position
    await world.api('put', '/v1/consumers/reader').send({ from: before[1]!.cursor }).expect(201)
    await world.restart({}, () => eraseAnn(world.directory))
  })
  afterAll(() => world.close())

  it('do not contain an account name', () => {
    for (const encodedValue of [position, ...before.map(({ cursor }) => cursor)]) {
      expect(Buffer.from(encodedValue, 'base64url').toString('latin1')).not.toMatch(/ann|music/)
    }
  })

  it('still resume the feed without skipping events, even if an earlier release issued them', async () => {
    const currentEvents = await readFeed('start')
    expect(currentEvents.map(({ revision }) => revision)).toEqual(before.map(({ revision }) => revision))
    expect(JSON.stringify(currentEvents)).not.toMatch(/\bann\b|live_ann\b/)
    for (const [index, event] of before.entries()) {
      expect(await readFeed(event.cursor)).toEqual(currentEvents.slice(index + 1))
      const resumedEvents = await readFeed(buildLegacyCursor(event))
      expect(resumedEvents.slice(-(currentEvents.length - index - 1) || currentEvents.length)).toEqual(currentEvents.slice(index + 1))
    }
  })

  it('resume an owner trail at the entry after the erased owner', async () => {
    const listOwnersFrom = async (cursor: string) =>
      (await world.api('get', `/v1/rooms/music/owners?cursor=${cursor}`).expect(200)).body.items.map(({ to }: { to: string }) => to)
    expect(await listOwnersFrom(owners.nextCursor)).toEqual(['ben'])
  })

  it("remain valid as a consumer's current position, and as the start position when the consumer is registered again", async () => {
    const { events } = (await world.api('get', '/v1/consumers/reader/events?limit=500').expect(200)).body
    expect(events).toEqual((await readFeed('start')).slice(2))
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
    const startedAt = Date.now() - 60_000
    const sendCallback = (command: string, fields: object) =>
      world.callback({ CallbackCommand: `Live.Callback${command}`, ...fields }).expect(200)
    const create = (roomId: string, owner: string) =>
      sendCallback('AfterCreateRoom', { EventTime: startedAt, RoomInfo: { RoomId: roomId, Owner_Account: owner }, Operator_Account: owner })
    await create('live_xyzzy', 'xyzzy')
    await sendCallback('AfterDestroyRoom', {
      EventTime: startedAt + 1,
      RoomId: 'live_xyzzy',
      EventType: 'DestroyByUser',
      Operator_Account: 'xyzzy',
    })
    const dumpStreams = async (...prefixes: readonly string[]) => {
      const events = (await Promise.all(prefixes.map((prefix) => world.store.events(prefix)))).flat()
      return JSON.stringify(events.map(({ stream, data, metadata }) => [stream, data, metadata]))
    }
    const isWaiting = (text: string) => text.includes('"room-live_xyzzy":')
    await eventually(() => dumpStreams('forward-'), isWaiting)
    await eventually(() => dumpStreams('webhook-'), isWaiting)
    const [{ cursor: from }] = (await world.api('get', '/v1/events?after=start&limit=1').expect(200)).body.events
    await world.api('put', '/v1/consumers/reader').send({ from }).expect(201)

    await world.api('post', '/v1/erasures').send({ account: 'xyzzy', reason: 'asked for' }).expect(202)
    receiver.deliveries.length = 0
    await create('next', 'ben')
    await eventually(() => receiver.deliveries.filter(({ body }) => body.includes('next')).length === 2)
    await eventually(() => receiver.deliveries.some(({ body }) => body.includes('SubjectErased')))
    await world.restart()
    expect(await dumpStreams('')).not.toContain('xyzzy')
    await world.api('put', '/v1/consumers/reader').send({ from }).expect(200)
    expect((await world.api('get', '/v1/forwards').expect(200)).body.items).toMatchObject([{ waiting: [] }])
    await world.close()
    await receiver.close()
  })
})
