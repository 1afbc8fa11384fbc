import { afterAll, beforeAll, expect, it } from 'vitest'
import { activitySettings, importActivity } from '../../support/activity.js'
import { readCodeBlock } from '../../support/documented-programs.js'
import { buildCreateCallback, sendCallbacks } from '../../support/on-air-steps.js'
import { startPostgres, type Postgres } from '../../support/postgres.js'
import { withRequiredPrograms } from '../../support/required-programs.js'
import { openWarehouse } from '../../support/warehouse.js'
import { createWorld, type World } from '../../support/world.js'

const now = '2026-03-10T12:00:00Z'
const lastWeek = `from=2026-03-03T12:00:00Z&to=${now}`

withRequiredPrograms(['psql', 'initdb', 'postgres'], "the manual's queries on the tables of sync", () => {
  let postgres: Postgres
  beforeAll(async () => void (postgres = await startPostgres()))
  afterAll(() => postgres.close())
  let world: World
  let warehouse: Awaited<ReturnType<typeof openWarehouse>>
  beforeAll(async () => {
    world = await createWorld({ ...activitySettings, RECONCILE_RATE: '0' })
    await importActivity(world, { hosts: 20, days: 11, includeGifts: false, until: Date.parse(now) })
    // One room lacks an owner change, and the other its creation.
    const EventTime = Date.parse(now) - 3_600_000
    const change = {
      CallbackCommand: 'Live.CallbackAfterChangeOwner',
      OriginalOwner_Account: 'ben',
      CurrentOwner_Account: 'carla',
      EventTime,
    }
    await sendCallbacks(
      world,
      buildCreateCallback('gap', 'anna', EventTime - 60_000),
      { ...change, RoomId: 'gap' },
      { ...change, RoomId: 'unseen' },
    )
    warehouse = await openWarehouse(postgres, 'room_ledger')
    await warehouse.sync(world)
  })
  afterAll(() => Promise.all([world.close(), warehouse[Symbol.asyncDispose]()]))

  const list = async (path: string) => (await world.api('get', `${path}&limit=500`).expect(200)).body.items
  const runQuery = async (title: string) =>
    warehouse.query((await readCodeBlock('docs/how-to/load-a-warehouse.md', `-- ${title}`)).replaceAll('now()', `'${now}'::timestamptz`))
  const expectSameRows = (actual: unknown[][], expected: unknown[][]) => {
    expect(expected.length).toBeGreaterThan(1)
    expect(actual.map(String).toSorted()).toEqual(expected.map(String).toSorted())
  }
  const toMs = (seconds) => Math.round(seconds * 1000)

  it('lists the same live rooms as the API', async () => {
    expectSameRows(
      (await runQuery('Live rooms')).map((row) => [row.room_id, row.room_name, row.owner]),
      (await list('/v1/rooms?status=active')).map((room) => [room.roomId, room.info.roomName, room.owner]),
    )
  })

  it("counts the same hours per host as the API's summary", async () => {
    const summary = await list(`/v1/broadcasts/summary?by=owner&${lastWeek}`)
    expectSameRows(
      (await runQuery('Hours per host')).map((row) => [row.account, toMs(row.hours * 3600)]),
      summary.filter(({ key, seconds }) => key && seconds > 0).map(({ key, seconds }) => [key, toMs(seconds)]),
    )
  })

  it('lists the same owner changes as the API', async () => {
    expectSameRows(
      (await runQuery('Owner changes')).map((row) => [row.at.toISOString(), row.room_id, row.from, row.to]),
      (await list(`/v1/owner-changes?${lastWeek}`)).map((change) => [change.at, change.roomId, change.from, change.to]),
    )
  })

  it("produces the same pay statement as the API's summary by owner and day", async () => {
    const statement = (await readCodeBlock('docs/how-to/produce-a-pay-statement.md', 'WITH days AS'))
      .replace('2026-11-01', '2026-03-01')
      .replace('2026-11-30', '2026-03-07')
    const summary = await list('/v1/broadcasts/summary?by=owner-day&from=2026-03-01&to=2026-03-08&zone=Asia/Jakarta&minSeconds=1800')
    expectSameRows(
      postgres.query(statement).map((line) => line.split('|').map((cell, column) => (column < 2 ? cell : toMs(cell)))),
      summary
        .filter(({ seconds, onAirSeconds, giftCoins }) => seconds + onAirSeconds + giftCoins > 0)
        .map((row) => [row.day, row.account, ...[row.seconds, row.distinctSeconds, row.onAirSeconds, row.giftCoins].map(toMs)]),
    )
  })
})
