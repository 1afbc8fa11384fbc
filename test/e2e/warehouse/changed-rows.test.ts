import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { openWarehouse, syncAndReadTables } from '../../support/checks/warehouse.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { startPostgres, type Postgres } from '../../support/servers/postgres.js'
import { startRequestHook } from '../../support/servers/request-hook.js'
import { buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'

const minuteMs = 60_000

const rename = (RoomName) => (RoomId, EventTime) => ({
  CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
  RoomInfo: { RoomId, RoomName },
  EventTime,
})
const transfer = (from, to) => (RoomId, EventTime) => ({
  CallbackCommand: 'Live.CallbackAfterChangeOwner',
  RoomId,
  OriginalOwner_Account: from,
  CurrentOwner_Account: to,
  EventTime,
})
const setScore = (RoomId, EventTime) => ({
  CallbackCommand: 'Live.CallbackAfterSetMetadata',
  RoomId,
  Metadata: [{ Key: 'score', Value: String(EventTime) }],
  EventTime,
})

withRequiredPrograms(['psql', 'initdb', 'postgres'], 'the rows that sync reads again', () => {
  let postgres: Postgres
  beforeAll(async () => void (postgres = await startPostgres()))
  afterAll(() => postgres.close())

  const setUp = async () => {
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() - 600 * minuteMs, shouldAdvanceTime: true })
    onTestFinished(() => void vi.useRealTimers())
    const { world, rooms } = await startRestorableWorld(undefined, { RECONCILE_RATE: '0' })
    const warehouse = await openWarehouse(postgres)
    onTestFinished(warehouse[Symbol.asyncDispose])
    let commandCount = 0
    const letTimePass = () => vi.setSystemTime(Date.now() + 5 * minuteMs)
    return {
      world,
      rooms,
      warehouse,
      letTimePass,
      /** Sends a command that changes neither the owner nor the title, but whose row shows both. */
      sendCommands: async (...roomIds: string[]) => {
        letTimePass()
        for (const roomId of roomIds) {
          await rooms
            .update(roomId, { coverUrl: `https://example.com/${(commandCount += 1)}` })
            .set('Prefer', 'wait=30')
            .expect(200)
        }
        letTimePass()
      },
      /** Returns the number of history entries and operations that were read, by room. */
      syncAndCompare: async () => {
        const counts: Record<string, number> = {}
        using hook = await startRequestHook(world.url, ({ pathname, searchParams }, body) => {
          if (pathname.endsWith('/history') || pathname === '/v1/operations') {
            const roomId = searchParams.get('roomId') ?? pathname.split('/')[3]
            counts[roomId] = (counts[roomId] ?? 0) + JSON.parse(body.toString()).items.length
          }
        })
        await warehouse.sync({ url: hook.url, secret: world.secret })
        const { tables, expected } = await syncAndReadTables(world, warehouse)
        expect(tables).toEqual(expected)
        return counts
      },
    }
  }

  it('reads only the new rows after an ordinary change, however long the broadcast is', async () => {
    const { world, rooms, sendCommands, syncAndCompare } = await setUp()
    const changes = { title: rename('Second'), owner: transfer('anna', 'ben'), metadata: setScore }
    const roomIds = [...Object.keys(changes), 'command']
    for (const roomId of roomIds) {
      await rooms.prepare('update-room', roomId)
    }
    await sendCommands(...roomIds)
    await sendCommands(...roomIds)
    await syncAndCompare()

    await sendCallbacks(world, ...Object.entries(changes).map(([roomId, build]) => build(roomId, Date.now())))
    await sendCommands('command')

    expect(await syncAndCompare()).toEqual({ title: 1, owner: 1, metadata: 1, command: 2 })
  })

  it('corrects the earlier rows that a new event changes', async () => {
    const { world, rooms, warehouse, sendCommands, syncAndCompare } = await setUp()
    const roomIds = ['gap', 'filled-gap', 'explained', 'found', 'destroyed', 'tie-ben', 'tie-carla']
    const send = (roomId, build, time = Date.now()) => sendCallbacks(world, build(roomId, time))
    const changeUnreported = async (roomId) => {
      await rooms.setFaults({ callbacks: { drop: 1 } })
      await rooms.actAtVendor('transferOwner', roomId, { newOwner: 'ben' })
      await rooms.reconcile(roomId).expect(200)
      await rooms.setFaults()
    }
    const readOwners = async () => {
      const sql = `SELECT DISTINCT ON (room_id) room_id, owner FROM operations ORDER BY room_id, requested_at DESC`
      return Object.fromEntries((await warehouse.query(sql)).map((row) => [row.room_id, row.owner]))
    }
    for (const roomId of roomIds) {
      await rooms.prepare('update-room', roomId)
    }
    const tiedAt = Date.now() + 1_000
    for (const roomId of ['tie-ben', 'tie-carla']) {
      await send(roomId, transfer('dora', 'ben'), tiedAt)
      await send(roomId, transfer('emil', 'carla'), tiedAt)
    }
    await sendCommands(...roomIds)
    await send('filled-gap', transfer('ben', 'carla'))
    await changeUnreported('explained')
    await syncAndCompare()
    expect(await readOwners()).toMatchObject({ gap: 'anna', 'filled-gap': null, explained: null, found: 'anna', destroyed: 'anna' })

    const [{ found_at: foundAt }] = await warehouse.query(`SELECT max(time) AS found_at FROM events WHERE subject = 'explained'`)
    await send('gap', transfer('ben', 'carla'))
    await send('filled-gap', transfer('anna', 'ben'), Date.now() - minuteMs)
    await send('explained', transfer('anna', 'ben'), foundAt.getTime() + 30_000)
    await changeUnreported('found')
    await sendCallbacks(world, {
      ...buildDestroyCallback('destroyed', Date.now()),
      RoomInfo: { RoomId: 'destroyed', Owner_Account: 'ben' },
    })
    await send('tie-ben', transfer('ben', 'anna'))
    await send('tie-carla', transfer('carla', 'anna'))
    await syncAndCompare()

    expect(await readOwners()).toEqual({
      gap: null,
      'filled-gap': 'anna',
      explained: 'anna',
      found: null,
      destroyed: null,
      'tie-ben': 'ben',
      'tie-carla': 'carla',
    })
  })
})
