import { afterAll, beforeAll, expect, it } from 'vitest'
import { openWarehouse, syncAndReadTables } from '../../support/checks/warehouse.js'
import { readCodeBlock } from '../../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { startPostgres, type Postgres } from '../../support/servers/postgres.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { moderator, playTakedowns, takedowns } from '../../support/steps/takedown-steps.js'

const guide = 'docs/how-to/load-a-warehouse.md'

withRequiredPrograms(['psql', 'initdb', 'postgres'], 'the commands and the history in the warehouse', () => {
  let postgres: Postgres
  let world: World
  let warehouse: Awaited<ReturnType<typeof openWarehouse>>
  const expectSyncedTables = async (): Promise<void> => {
    const { tables, expected } = await syncAndReadTables(world, warehouse)
    expect(tables).toEqual(expected)
  }
  beforeAll(async () => {
    postgres = await startPostgres()
    world = await createWorld({ RECONCILE_RATE: '0' })
    await playTakedowns(world)
    await createRoomSteps(world).destroy('never-existed').expect(404)
    warehouse = await openWarehouse(postgres, 'room_ledger')
    await expectSyncedTables()
  })
  afterAll(async () => {
    await Promise.all([world.close(), warehouse[Symbol.asyncDispose]()])
    await postgres.close()
  })

  it("returns a host's takedowns with the guide's query", async () => {
    const rows = await warehouse.query(await readCodeBlock(guide, '-- Takedowns of one host'))
    expect(new Set(rows.map((row) => `${row.room_id} ${row.reason}`))).toEqual(
      new Set(takedowns.map(([roomId, , reason]) => `${roomId} ${reason ?? null}`)),
    )
  })

  it("ranks the confirmed commands with the guide's query", async () => {
    const rows = await warehouse.query(await readCodeBlock(guide, '-- Slowest commands'))
    expect(rows.map((row) => row.room_id).toSorted()).toEqual(['by-host', 'by-moderator', 'seized', 'seized', 'unreported'])
    expect(rows.map(({ seconds }) => Number(seconds))).toEqual(rows.map(({ seconds }) => Number(seconds)).toSorted((a, b) => b - a))
  })

  it('follows callbacks that change earlier entries of the history', async () => {
    const start = Date.now() - 3_600_000
    const rename = (ms: number) => ({
      CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
      EventTime: start + ms,
      RoomInfo: { RoomId: 'late', RoomName: `Title ${ms}` },
    })
    const arrivals = [
      [buildCreateCallback('late', 'anna', start), rename(600_000), rename(900_000)],
      [rename(1_000_000)],
      [rename(300_000)],
      [buildDestroyCallback('late', start + 700_000)],
      [buildDestroyCallback('late', start + 2_000_000)],
      [buildCreateCallback('late', 'ben', start + 950_000)],
    ]
    for (const callbacks of arrivals) {
      await sendCallbacks(world, ...callbacks)
      await expectSyncedTables()
      for (const at of [400_000, 650_000, 1_500_000].map((ms) => new Date(start + ms).toISOString())) {
        const query = (await readCodeBlock(guide, '-- Title at a past time')).replace('hall', 'late').replace('2026-12-01 10:25Z', at)
        const { body: room } = await world.api('get', '/v1/rooms/late').query({ at })
        expect((await warehouse.query(query))[0]?.title ?? null).toBe(room.info.roomName ?? null)
      }
    }
  })

  it('follows the late callback of a takedown', async () => {
    const [{ endedWithin }] = (await world.api('get', '/v1/broadcasts?roomId=unreported')).body.items
    const callback = { ...buildDestroyCallback('unreported', Date.parse(endedWithin.by) - 1), Operator_Account: 'administrator' }
    await world.callback(callback, { query: { OptPlatform: 'RESTAPI' } }).expect(200)
    await expectSyncedTables()

    expect(await warehouse.query(`SELECT ending ->> 'attribution' AS attribution FROM broadcasts WHERE room_id = 'unreported'`)).toEqual([
      { attribution: 'unique' },
    ])
  })

  it('has an erased name in no table', async () => {
    const { body } = await world.api('post', '/v1/erasures').send({ account: moderator, reason: 'Request 1' }).expect(202)
    await eventually(async () => (await world.api('get', `/v1/erasures/${body.erasureId}`)).body.status === 'done')
    await expectSyncedTables()

    expect(JSON.stringify(await warehouse.readTables())).not.toContain(moderator)
  })
})
