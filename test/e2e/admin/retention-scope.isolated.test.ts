import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { checkRetention } from '../../../apps/cli/src/doctor/check-retention.js'
import { expectNoFileContains } from '../../support/checks/file-search.js'
import { downloadAndVerifyExport } from '../../support/checks/export-verification.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const dayMs = 24 * 3_600_000
const startedAt = Date.now()
const daysAgo = (days: number): number => startedAt - days * dayMs
/** This account appears only in expired data. */
const oldOwner = 'xyzzy'
const giftCommand = 'Live.CallbackAfterSendGift'

describe('retention for a room ID that is still in use', () => {
  let world: World
  let oldCursor: string
  let roomBefore: object
  const get = async (path: string) => (await world.api('get', path).expect(200)).body
  const getLives = async (path: string): Promise<number[]> => [
    ...new Set<number>((await get(path)).items.map(({ life }: { life: number }) => life)),
  ]
  const send = (command: string, EventTime: number, body: object) =>
    world.callback({ CallbackCommand: `Live.CallbackAfter${command}`, EventTime, ...body }).expect(200)
  const create = (RoomId: string, owner: string, time: number) =>
    send('CreateRoom', time, { RoomInfo: { RoomId, Owner_Account: owner }, Operator_Account: owner })
  const recordLife = async (RoomId: string, owner: string, endedAt: number): Promise<void> => {
    await create(RoomId, owner, endedAt - 3_600_000)
    await send('DestroyRoom', endedAt, { RoomId, EventType: 'DestroyByUser', Operator_Account: owner })
  }
  const importCallback = async (body: object, receivedAt: number): Promise<void> => {
    const line = JSON.stringify({ receivedAt: new Date(receivedAt).toISOString(), body })
    await world
      .api('post', '/v1/callbacks/import')
      .send({ lines: [line] })
      .expect(200)
  }
  const runDoctorCheck = () => {
    const { url } = world.store
    const eventStore = url.startsWith('sqlite:')
      ? ({ kind: 'sqlite', path: url.slice('sqlite:'.length) } as const)
      : ({ kind: 'eventstoredb', connectionString: url } as const)
    return checkRetention({ eventStore, retentionDays: 30, retentionScope: 'rooms', isRetentionScopeSet: true })
  }
  const restartWithFullScope = async (days: number, expectedBatches: number): Promise<void> => {
    await world.restart({ RETENTION_DAYS: String(days) })
    await eventually(async () => (await world.store.events('retentionBatches')).length === expectedBatches)
  }

  beforeAll(async () => {
    world = await createWorld({ LIVE_CALLBACK_KEEP: giftCommand, AUDIT_CHECKPOINT_INTERVAL_MS: '200' })
    await recordLife('host', oldOwner, daysAgo(400))
    oldCursor = (await get('/v1/events?after=now')).cursor
    await recordLife('host', 'ben', daysAgo(20))
    await create('host', 'ben', daysAgo(1))
    // Enough events for the service to compact the room.
    for (let update = 1; update <= 80; update += 1) {
      await send('UpdateRoomInfo', daysAgo(1) + update * 1_000, { RoomInfo: { RoomId: 'host', RoomName: `Show ${update}` } })
    }
    // An old life can be recorded after the newer ones, as in an import.
    await recordLife('host', oldOwner, daysAgo(300))
    await recordLife('gone', oldOwner, daysAgo(100))
    for (const CallbackCommand of [giftCommand, 'Live.CallbackAfterSomethingNew']) {
      await importCallback({ CallbackCommand, RoomId: 'host', Sender_Account: oldOwner }, daysAgo(40))
      await importCallback({ CallbackCommand, RoomId: 'host', Sender_Account: 'carla' }, daysAgo(2))
    }
    roomBefore = await get('/v1/rooms/host')
  })
  afterAll(() => world.close())

  it('keeps expired data with RETENTION_SCOPE=rooms, and the doctor command reports that data', async () => {
    await world.restart({ RETENTION_DAYS: '30', RETENTION_SCOPE: 'rooms' })
    await eventually(async () => (await get('/v1/status')).retention.rooms === 1)
    expect((await getLives('/v1/broadcasts?roomId=host')).toSorted()).toEqual([1, 2, 3, 4])
    expect(await runDoctorCheck()).toMatchObject([
      { verdict: 'note', message: expect.stringMatching(/^2 broadcasts .* 2 stored callbacks .*RETENTION_SCOPE=all/) },
    ])
  })

  it('purges expired broadcasts by default, and does not renumber the newer ones', async () => {
    await restartWithFullScope(30, 3)
    await expectNoFileContains(world.directory, oldOwner)
    // These fields change, because the last recorded fact belonged to a purged life.
    const lastFact = { revision: 84, position: expect.any(String), vendorHeardAt: expect.any(String) }
    expect(await get('/v1/rooms/host')).toEqual({ ...roomBefore, ...lastFact, coverageGaps: expect.any(Object) })
    const paths = ['/v1/broadcasts?roomId=host', '/v1/rooms/host/owners', '/v1/rooms/host/owners?limit=2', '/v1/rooms/host/history?limit=5']
    for (const path of [...paths, '/v1/accounts/ben/ownerships']) {
      expect((await getLives(path)).toSorted(), path).toEqual([3, 4])
    }
    const duringThirdLife = new Date(daysAgo(20) - 1_000).toISOString()
    expect(await get(`/v1/rooms/host?at=${duringThirdLife}`)).toMatchObject({ life: 3, owner: 'ben' })
    expect(await getLives(`/v1/rooms/host/owners?at=${duringThirdLife}`)).toEqual([3])
    await world.api('get', `/v1/rooms/host?at=${new Date(daysAgo(300) - 1_000).toISOString()}`).expect(404)
    expect((await get(`/v1/accounts/${oldOwner}/ownerships`)).items).toEqual([])
    expect((await get('/v1/audit/anomalies?kind=events-missing')).items).toEqual([])
    expect(await runDoctorCheck()).toMatchObject([{ verdict: 'ok' }])
  })

  it('purges expired raw callbacks, including quarantined ones', async () => {
    expect((await get('/v1/quarantine')).items).toMatchObject([{ callback: { body: expect.stringContaining('carla') } }])
    expect(await world.store.events('callbackKept-')).toMatchObject([{ type: 'Emptied' }, { type: 'CallbackKept' }])
  })

  it('removes purged events from the feed without notifying subscribers, and still accepts their cursors', async () => {
    const { events } = await get('/v1/events?limit=500')
    expect(events).toHaveLength(83)
    expect((await get(`/v1/events?limit=500&after=${oldCursor}`)).events).toEqual(events)
  })

  it.each(['', '?roomId=host', '?types=Emptied'])('leaves an export that passes verification (query: "%s")', async (query) => {
    expect(await downloadAndVerifyExport(world, query)).toMatchObject({ ok: true, findings: [] })
    await world.api('get', `/v1/audit/export${query || '?'}&format=csv`).expect(200)
  })

  it('ignores callbacks for a purged broadcast, and continues the numbering with the next broadcast', async () => {
    await recordLife('host', oldOwner, daysAgo(300))
    await recordLife('host', oldOwner, daysAgo(500))
    await create('host', 'ben', startedAt)
    expect(await get('/v1/rooms/host')).toMatchObject({ life: 5 })
    expect((await get('/v1/events?limit=500')).events.slice(83)).toMatchObject([{ life: 5 }])
  })

  it("purges more broadcasts when they expire, and the room's export still passes verification after an erasure", async () => {
    await restartWithFullScope(10, 4)
    expect(await getLives('/v1/rooms/host/owners')).toEqual([4, 5])
    await send('DestroyRoom', startedAt + 1, { RoomId: 'host', EventType: 'DestroyByUser' })
    await world.api('post', '/v1/erasures').send({ account: 'ben', reason: 'Request 17' }).expect(202)
    expect(await get('/v1/rooms/host')).toMatchObject({ life: 5, erasures: 1 })
    expect(await downloadAndVerifyExport(world, '?roomId=host')).toMatchObject({ ok: true, findings: [] })
  })
})
