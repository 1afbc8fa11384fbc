import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { activitySettings, importActivity } from '../../support/activity/activity.js'
import { readCodeBlock } from '../../support/programs/documented-programs.js'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { startPostgres, type Postgres } from '../../support/servers/postgres.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { openWarehouse, readPayStatement } from '../../support/checks/warehouse.js'
import { createWorld, type World } from '../../support/service/world.js'

const now = '2026-03-10T12:00:00Z'
const lastWeek = 'from=2026-03-04&to=2026-03-11&zone=Asia/Jakarta'
const guide = 'docs/how-to/load-a-warehouse.md'
const tools = ['plain SQL', 'Grafana', 'Metabase']
const selectLastWeek = (sql: string): string =>
  sql
    .replace(/'2026-11-01'|current_date - 29|\{\{first_day\}\}/, "date '2026-03-04'")
    .replace(/'2026-11-30'|current_date|\{\{last_day\}\}/, "date '2026-03-10'")
    // The viewer is in Shanghai, where a day begins an hour earlier than in Jakarta.
    .replaceAll('$__timezone', 'Asia/Shanghai')
    .replace('$__timeFrom()', "'2026-03-03T16:00:00Z'")
    .replace('$__timeTo()', "'2026-03-10T15:59:59.999Z'")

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
  const runQuery = async (title: string, tool = 'plain SQL') => {
    const query = await readCodeBlock(guide, `-- ${title}`)
    const readPeriod = () => new RegExp(`\\| ${tool}.*\`(.*)\``).exec(readFileSync(guide, 'utf8'))![1]
    return warehouse.query(selectLastWeek(tool === 'plain SQL' ? query : query.replace(/(?<=period AS \().*(?=\))/, readPeriod)))
  }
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

  it.each(tools)("counts the same hours and coins per host as the API's summary, with the dates of %s", async (tool) => {
    const summary = await list(`/v1/broadcasts/summary?by=owner&${lastWeek}`)
    expectSameRows(
      (await runQuery('Hours per host', tool)).map((row) => [
        row.account,
        toMs(row.hours * 3600),
        toMs(row.room_hours * 3600),
        toMs(row.hours_on_air * 3600),
        row.coins,
      ]),
      summary.map((row) => [row.key, toMs(row.distinctSeconds), toMs(row.seconds), toMs(row.onAirSeconds), row.giftCoins]),
    )
  })

  it.each(tools)('lists the same owner changes as the API, with the dates of %s', async (tool) => {
    expectSameRows(
      (await runQuery('Owner changes', tool)).map((row) => [row.at.toISOString(), row.room_id, row.from_owner, row.to_owner]),
      (await list(`/v1/owner-changes?${lastWeek}`)).map((change) => [change.at, change.roomId, change.from, change.to]),
    )
  })

  it("produces the same pay statement as the API's summary by owner and day", async () => {
    const statement = selectLastWeek(await readCodeBlock('docs/how-to/produce-a-pay-statement.md', 'SELECT * FROM room_ledger.host_days'))

    expect(await warehouse.query(`SELECT *, day::text FROM (${statement}) AS statement`)).toEqual(
      await readPayStatement(world, 'Asia/Jakarta', '2026-03-04', '2026-03-10'),
    )
  })
})
