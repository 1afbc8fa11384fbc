import { randomBytes, randomUUID } from 'node:crypto'
import { ANY, binaryEvent, EventStoreDBClient, jsonEvent, type JSONType } from '@eventstore/db-client'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { downloadAndVerifyExport } from '../../support/checks/export-verification.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

describe('erasing an account on an EventStoreDB server that is shared with other programs', () => {
  let world: World
  let admin: EventStoreDBClient
  let eventTime = Date.now() - 3_600_000
  beforeAll(async () => {
    world = await createWorld({ AUDIT_CHECKPOINT_INTERVAL_MS: '200' }, {}, 'eventstoredb')
    admin = EventStoreDBClient.connectionString(world.store.url)
  })
  afterAll(async () => {
    await admin.dispose()
    await world.close()
  })

  const createAccountId = (): string => `xyzzy${randomBytes(4).toString('hex')}`
  const recordLife = async (RoomId: string, owner: string): Promise<void> => {
    const created = { CallbackCommand: 'Live.CallbackAfterCreateRoom', RoomInfo: { RoomId, Owner_Account: owner } }
    const destroyed = { CallbackCommand: 'Live.CallbackAfterDestroyRoom', RoomId, EventType: 'DestroyByUser' }
    for (const body of [created, destroyed]) {
      await world.callback({ ...body, Operator_Account: owner, EventTime: (eventTime += 1_000) }).expect(200)
    }
  }
  const erase = (account: string, query = '') => world.api('post', `/v1/erasures${query}`).send({ account, reason: 'Request 17' })
  const appendAsAdmin = (stream: string, type: string, data: JSONType, metadata: JSONType = {}) =>
    admin.appendToStream(stream, jsonEvent({ type, data, metadata }))
  /** Returns what a direct subscriber sees, which is the stream without the ledger's rewrites. */
  const readAsAdmin = async (stream: string): Promise<string> =>
    JSON.stringify(await Array.fromAsync(admin.readStream(stream), ({ event }) => [event?.data, event?.metadata]))
  const toText = (events: readonly object[]): string =>
    JSON.stringify(events, (_, value: unknown) => (typeof value === 'bigint' ? String(value) : value))

  it("ignores other applications' events and does not store the account name in plain text", async () => {
    const account = createAccountId()
    await recordLife(`show-${randomUUID()}`, account)
    const streams = [`orders-${account}`, 'webhook-billing', 'webhooksOfBilling', 'erasuresOfBilling', 'roomService-1']
    for (const stream of streams) {
      await appendAsAdmin(stream, 'OrderPlaced', { owner: account, card: 'card-of-another-application' })
    }

    expect((await erase(account, '?dryRun=true').expect(200)).body).toMatchObject({ rooms: 1, events: 2 })
    expect((await erase(account).expect(202)).body).toMatchObject({ rooms: 1, events: 2 })

    expect(await readAsAdmin('rewrittenEvents')).not.toContain('card-of-another-application')
    expect(await readAsAdmin('erasing')).not.toMatch(new RegExp(`${account}|Request 17`))
    expect(await world.store.events(streams[0]!)).toMatchObject([{ data: { owner: account } }])
  })

  describe.each([
    ['soft-deleted', (stream: string) => admin.deleteStream(stream, { expectedRevision: ANY })],
    ['permanently deleted', (stream: string) => admin.tombstoneStream(stream, { expectedRevision: ANY })],
    ['partly truncated', (stream: string) => admin.setStreamMetadata(stream, { truncateBefore: 1 })],
    ['completely truncated', (stream: string) => admin.setStreamMetadata(stream, { truncateBefore: 2 })],
  ])('if streams were %s', (_, hideEvents) => {
    it('erases the hidden events from the log, the feed, and exports, and notifies subscribers', async () => {
      const account = createAccountId()
      const { cursor } = (await world.api('get', '/v1/events?after=now').expect(200)).body
      for (const roomId of [`live_${account}`, `show-${randomUUID()}`]) {
        await recordLife(roomId, account)
        await hideEvents(`room-${roomId}`)
      }
      // The cursor of an event in a deleted stream cannot be resolved, so the next test starts after this room.
      await recordLife(`show-${randomUUID()}`, 'ben')

      expect((await erase(account, '?dryRun=true').expect(200)).body).toMatchObject({ rooms: 2, events: 4 })
      const { erasureId, rooms, events } = (await erase(account).expect(202)).body
      expect({ rooms, events }).toEqual({ rooms: 2, events: 4 })

      expect(toText(await world.store.events('room-'))).not.toContain(account)
      const feed = (await world.api('get', `/v1/events?after=${cursor}`).expect(200)).body.events as { type: string; data: object }[]
      expect(toText(feed)).not.toContain(account)
      const notice = { data: { erasureId, cursors: [expect.any(String), expect.any(String)] } }
      expect(feed.filter(({ type }) => type === 'room-ledger.SubjectErased')).toMatchObject([notice, notice])
      expect(await downloadAndVerifyExport(world)).toMatchObject({ ok: true, findings: [] })
    })
  })

  it("finishes even if other programs have written malformed events to the ledger's streams", async () => {
    const account = createAccountId()
    const roomId = `show-${randomUUID()}`
    await recordLife(roomId, account)
    const streams = [`room-${roomId}`, 'callbackKept-Malformed', 'auditAccess', 'erasing', 'erasures', 'rewrittenEvents']
    for (const stream of streams) {
      await appendAsAdmin(stream, 'OwnerChanged', { to: account, account: 7, events: 'none' })
      await appendAsAdmin(stream, 'RoomCreated', [account], { schema: 1, occurredAt: 5, callback: account })
      await appendAsAdmin(stream, 'RoomAdminsChanged', { admins: null }, { schema: 0, erasure: account })
      await appendAsAdmin(stream, 'AuditAccessed', { query: null, response: { body: 5 } }, { callback: { body: 5, request: 5 } })
      await admin.appendToStream(stream, binaryEvent({ type: 'RoomDestroyed', data: Buffer.from([0xff, 0x00]) }))
    }

    const { erasureId } = (await erase(account).expect(202)).body
    await eventually(async () => (await world.api('get', `/v1/erasures/${erasureId}`).expect(200)).body.status === 'done')
    expect(toText(await world.store.events('room-'))).not.toContain(account)
    expect(await downloadAndVerifyExport(world)).toMatchObject({ ok: true, findings: [] })
  })

  it('completes an unfinished erasure that an earlier release recorded in plain text', async () => {
    const account = createAccountId()
    await recordLife(`live_${account}`, account)
    const erasureId = randomUUID()
    const request = { erasureId, account, reason: 'Request 18', by: { kind: 'apiKey', id: 'dpo' } }
    await appendAsAdmin('erasing', 'ErasureBegun', request, { schema: 1, recordedAt: new Date().toISOString() })
    await world.restart()

    const getErasure = async () => (await world.api('get', `/v1/erasures/${erasureId}`).expect(200)).body
    expect(await eventually(getErasure, ({ status }) => status === 'done')).toMatchObject({ rooms: 1, events: 2, reason: 'Request 18' })
    expect(toText(await world.store.events('room-'))).not.toContain(account)
  })
})
