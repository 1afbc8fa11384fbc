import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { jsonEvent } from '@eventstore/db-client'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { openWarehouse, readExpectedTables, syncAndReadTables } from '../../support/checks/warehouse.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { startPostgres, type Postgres } from '../../support/servers/postgres.js'
import { startRequestHook } from '../../support/servers/request-hook.js'
import { startSharedServer } from '../../support/servers/shared-server.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { buildCreateCallback, buildDestroyCallback, buildSeatsCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'

const warning = 'The tables are incomplete for 1 room that the service may not read.'
const dayMs = 86_400_000

withRequiredPrograms(['psql', 'initdb', 'postgres'], 'sync, while an ACL denies reading one room', () => {
  let postgres: Postgres
  beforeAll(async () => void (postgres = await startPostgres()))
  afterAll(() => postgres.close())

  const setUp = async (settings = {}) => {
    const server = await startSharedServer(undefined, { RECONCILE_RATE: '0', ...settings })
    onTestFinished(() => server.close())
    const warehouse = await openWarehouse(postgres)
    onTestFinished(() => warehouse[Symbol.asyncDispose]())
    const { world } = server
    return {
      server,
      world,
      warehouse,
      deny: async (roomId: string): Promise<void> => {
        await server.admin.setStreamMetadata(`room-${roomId}`, { acl: { readRoles: ['$admins'] } })
        await server.expectProblems(roomId, ['access-denied'])
      },
      allow: async (roomId: string): Promise<void> => {
        await server.admin.setStreamMetadata(`room-${roomId}`, {})
        await server.expectProblems(roomId, [])
      },
      recordBroadcast: (roomId: string, owner: string, startedAt = Date.now() - 60_000) =>
        sendCallbacks(world, buildCreateCallback(roomId, owner, startedAt), buildDestroyCallback(roomId, startedAt + 1_000)),
      readAllRows: async (): Promise<string> =>
        JSON.stringify([await warehouse.readTables(), await warehouse.query('TABLE sync_denied_rooms')]),
      expectSyncedTables: async (): Promise<void> => {
        const { tables, expected } = await syncAndReadTables(world, warehouse)
        expect(tables).toEqual(expected)
      },
    }
  }

  it('copies everything else, says so in each run, and fills every table once the room is readable', async () => {
    const { server, world, warehouse, deny, allow, expectSyncedTables } = await setUp()
    for (const roomId of ['locked', 'open']) {
      await createRoomSteps(world).create(roomId).set('Prefer', 'wait=10').expect(200)
    }
    // Each poll for changes returns the newest room again. If that were the denied room, it would be copied by chance.
    await server.create('newest')
    const gap = { from: '2026-01-01T00:00:00.000Z', to: '2026-01-02T00:00:00.000Z', reason: 'The proxy was down' }
    await world.api('post', '/v1/coverage').send(gap).expect(201)
    await deny('locked')

    expect(await warehouse.sync(world)).toContain(warning)
    expect(await warehouse.sync(world)).toContain(warning)
    await expectSyncedTables()
    expect(await warehouse.query('SELECT room_id FROM operations')).toEqual([{ room_id: 'open' }])

    await allow('locked')
    expect(await warehouse.sync(world)).not.toContain('incomplete')
    await expectSyncedTables()
    expect(await warehouse.query(`SELECT FROM rooms JOIN operations USING (room_id) WHERE room_id = 'locked'`)).toHaveLength(1)
  })

  it.each([
    ['a new room', false],
    ['a room that it has copied before', true],
  ])('copies %s in the run during which its ACL is corrected', async (_name, isCopied) => {
    const { world, warehouse, deny, allow, recordBroadcast } = await setUp()
    await sendCallbacks(world, buildCreateCallback('locked', 'anna', Date.now() - 120_000))
    if (isCopied) {
      await warehouse.sync(world)
    }
    await sendCallbacks(world, buildDestroyCallback('locked', Date.now() - 90_000))
    await recordBroadcast('open', 'ben')
    await deny('locked')
    using hook = await startRequestHook(world.url, ({ pathname }) => pathname === '/v1/broadcasts' && allow('locked'))

    const output = await warehouse.sync({ url: hook.url, secret: world.secret })

    expect(await warehouse.readTables()).toEqual(await readExpectedTables(world))
    expect(output).not.toContain('incomplete')
  })

  it('with --follow, warns once, and copies the room without a new event', async () => {
    const { server, world, warehouse, deny, allow } = await setUp()
    const countHistory = async (roomId: string) => (await warehouse.query('SELECT FROM room_history WHERE room_id = $1', roomId)).length
    await server.create('locked')
    await deny('locked')
    const follower = warehouse.start(world, ['--follow'])
    onTestFinished(() => follower.kill('SIGKILL'))
    await expect.poll(() => follower.output()).toMatch(/incomplete|Retrying/)
    expect(follower.output()).toContain(warning)
    await server.create('open')
    await expect.poll(() => countHistory('open')).toBe(1)

    await allow('locked')

    await expect.poll(() => follower.output()).toContain('no longer incomplete')
    expect(await countHistory('locked')).toBe(1)
    expect(follower.output().split(warning)).toHaveLength(2)
  })

  it.each(['locked', 'live_erased-host'])('removes an erased account from the rows of the room %s', async (roomId) => {
    const { server, world, warehouse, deny, allow, recordBroadcast, readAllRows } = await setUp()
    await recordBroadcast(roomId, 'erased-host')
    await warehouse.sync(world)
    expect((await warehouse.readTables()).room_history!.join()).toContain('erased-host')
    await deny(roomId)
    await world.api('post', '/v1/erasures').send({ account: 'erased-host', reason: 'Request 12' })
    await expect.poll(async () => (await server.get('/v1/erasures')).items).toMatchObject([{ status: 'done' }])

    expect(await warehouse.sync(world)).toContain(warning)

    expect(await readAllRows()).not.toContain('erased-host')
    await allow(roomId)
    await expect.poll(async () => (await server.get('/v1/broadcasts')).items).toHaveLength(1)
    expect(await warehouse.sync(world)).not.toContain(warning)
    expect(await warehouse.query('SELECT FROM rooms')).toHaveLength(1)
    expect(await warehouse.query('SELECT FROM room_history')).toHaveLength(2)
  })

  it('removes the expired rows of the room', async () => {
    const { server, world, warehouse, deny, recordBroadcast, readAllRows } = await setUp()
    await recordBroadcast('locked', 'expired-host', Date.now() - 40 * dayMs)
    await server.create('locked')
    await warehouse.sync(world)
    expect((await warehouse.readTables()).room_history!.join()).toContain('expired-host')
    await world.restart({ RETENTION_DAYS: '30', RETENTION_SCOPE: 'all' })
    await expect.poll(async () => (await server.get('/v1/broadcasts?roomId=locked')).items).toHaveLength(1)
    await deny('locked')

    expect(await warehouse.sync(world)).toContain(warning)

    expect(await readAllRows()).not.toContain('expired-host')
  })

  it('keeps the events of a permanently deleted room after retention, as the feed does', async () => {
    const { server, world, warehouse, recordBroadcast } = await setUp()
    await recordBroadcast('deleted', 'anna', Date.now() - 40 * dayMs)
    await recordBroadcast('expired', 'ben', Date.now() - 40 * dayMs)
    await server.create('newest')
    await warehouse.sync(world)
    await server.admin.tombstoneStream('room-deleted')
    await world.restart({ RETENTION_DAYS: '30' })
    await expect.poll(async () => (await server.get('/v1/events/status')).retentionBatches).toBeGreaterThan(0)

    await warehouse.sync(world)

    const tables = await warehouse.readTables()
    expect(tables).toEqual(await readExpectedTables(world))
    expect(tables.events.join()).toContain('deleted')
  })

  it.each(['before', 'after'])('copies time on air if the index is rebuilt %s its ACL is corrected', async (order) => {
    const { server, world, warehouse, recordBroadcast, expectSyncedTables } = await setUp({ LIVE_RECORD_ON_AIR: 'true' })
    const startedAt = Date.now() - 60_000
    await sendCallbacks(world, buildSeatsCallback('hall', { 0: 'anna' }, startedAt + 100))
    await recordBroadcast('hall', 'anna', startedAt)
    await server.create('newest')
    await server.admin.setStreamMetadata('onAir-hall', { acl: { readRoles: ['$admins'] } })
    await expect.poll(async () => (await server.get('/v1/status')).streamProblems).toHaveLength(1)
    await warehouse.sync(world)
    expect(await warehouse.query('SELECT FROM on_air')).toEqual([])
    // A poll also returns the rooms that changed at the very time where it begins.
    await server.create('later')
    await warehouse.sync(world)
    const allow = () => server.admin.setStreamMetadata('onAir-hall', {})

    await world.restart({}, async () => {
      await (order === 'after' && allow())
      rmSync(join(buildTestSettings(world.directory).DATA_DIR, 'derived'), { recursive: true })
    })
    await (order === 'before' && allow())
    await expect.poll(async () => (await server.get('/v1/broadcasts?roomId=hall')).items).toMatchObject([{ onAirSeconds: 0.9 }])

    await expectSyncedTables()
  })

  it('reads the lists again when a stream becomes readable, because an interrupted rebuild can hide that from a poll', async () => {
    const { server, world, warehouse, recordBroadcast } = await setUp({ LIVE_RECORD_ON_AIR: 'true' })
    const countDenied = async () => (await server.get('/v1/events/status')).deniedStreams
    await sendCallbacks(world, buildSeatsCallback('hall', { 0: 'anna' }, Date.now() - 59_900))
    await recordBroadcast('hall', 'anna')
    await server.admin.setStreamMetadata('onAir-hall', { acl: { readRoles: ['$admins'] } })
    await expect.poll(countDenied).toBe(1)
    await warehouse.sync(world)
    const readsWholeList = async (): Promise<boolean> => {
      const starts: number[] = []
      using hook = await startRequestHook(world.url, ({ pathname, searchParams }) => {
        starts.push(pathname === '/v1/broadcasts' ? Date.parse(searchParams.get('recordedSince')) : NaN)
      })
      await warehouse.sync({ url: hook.url, secret: world.secret })
      return starts.some((start) => start < Date.now() - dayMs)
    }
    expect(await readsWholeList()).toBe(false)

    await server.admin.setStreamMetadata('onAir-hall', {})
    await expect.poll(countDenied).toBeUndefined()

    expect(await readsWholeList()).toBe(true)
  })

  it('does not warn about a room whose newest fact belongs to an expired broadcast', async () => {
    const { server, world, warehouse, recordBroadcast } = await setUp()
    const startedAt = Date.now() - 40 * dayMs
    await recordBroadcast('hall', 'anna', startedAt)
    await server.create('hall')
    await world.restart({ RETENTION_DAYS: '30', RETENTION_SCOPE: 'all' })
    await expect.poll(async () => (await server.get('/v1/broadcasts')).items).toMatchObject([{ life: 2 }])
    // With retention on, such an old callback is recorded only if it arrives during a retention run.
    await world.restart()
    await sendCallbacks(world, {
      CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
      RoomInfo: { RoomId: 'hall', RoomName: 'Late' },
      EventTime: startedAt + 2_000,
    })

    const output = await warehouse.sync(world)

    expect(await warehouse.query('SELECT life FROM room_history ORDER BY revision')).toEqual([{ life: 2 }, { life: 1 }])
    expect(output).not.toContain('incomplete')
  })

  it("copies a room whose stream ends with another program's event, and does not warn about it", async () => {
    const { server, world, warehouse } = await setUp()
    await server.create('hall')
    await server.expectOwner('hall', 'anna')
    await server.admin.appendToStream('room-hall', jsonEvent({ type: 'RoomCleaned', data: {} }))
    await server.expectProblems('hall', ['foreign-events'])
    await server.waitForReadModels()

    const output = await warehouse.sync(world)

    expect(await warehouse.query('SELECT room_id FROM rooms')).toEqual([{ room_id: 'hall' }])
    expect(output).not.toContain('incomplete')
  })
})
