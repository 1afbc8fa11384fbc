import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { createLedgerClient } from '#client'
import { activitySettings } from '../../support/activity/activity.js'
import { buildCreateCallback, buildDestroyCallback, buildMemberCallback, buildSeatsCallback } from '../../support/steps/on-air-steps.js'
import { startPostgres, type Postgres } from '../../support/servers/postgres.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { closedAddress } from '../../support/faults/unreachable.js'
import { openWarehouse, readExpectedTables, readPayStatement } from '../../support/checks/warehouse.js'
import { createWorld, type World } from '../../support/service/world.js'

/** In these days, the clocks go back in New York, and in Havana, which has two midnights. */
const start = Date.parse('2025-10-31T00:00:00Z')
const halfHourMs = 1_800_000
const anyAccount = fc.constantFrom('anna', 'ben', 'carla')
const anyStep = fc.record({
  kind: fc.constantFrom('create', 'create', 'destroy', 'destroy', 'transfer', 'transfer', 'seat', 'seat', 'free', 'offline'),
  // Most times lie on or beside a half hour, so that many meet each other or a midnight.
  halfHours: fc.oneof(fc.nat(2), fc.nat(30)),
  offsetMs: fc.constantFrom(0, 0, 0, -1, 1, -500, 123_456),
  account: anyAccount,
  previousOwner: anyAccount,
  count: fc.nat(5),
})

/** The steps are independent of each other, so many callbacks appear to be lost. Three rooms share their accounts. */
const generateCallbacks = async (seed: number) =>
  (await fc.sample(fc.array(anyStep, { minLength: 2, maxLength: 14 }), { seed, numRuns: 150, plugins: [fc.unbiased()] })).flatMap(
    (steps, room) => {
      const RoomId = `room-${room}`
      let time = start + room * halfHourMs
      return steps.map(({ kind, halfHours, offsetMs, count, ...step }) => {
        const EventTime = (time += halfHours * halfHourMs) + offsetMs
        const [account, previousOwner] = [step.account, step.previousOwner].map((name) => `${name}-${Math.floor(room / 3)}`)
        const Statistic = {
          TotalViewers: count,
          TotalGiftsSent: 7,
          TotalGiftCoins: count * 2 ** 31,
          TotalUniqueGiftSenders: 2,
          TotalLikesReceived: 9,
        }
        return {
          create: buildCreateCallback(RoomId, account, EventTime),
          destroy: { ...buildDestroyCallback(RoomId, EventTime), ...(count > 1 ? { Statistic } : { EventType: 'DestroyBySystem' }) },
          transfer: {
            CallbackCommand: 'Live.CallbackAfterChangeOwner',
            RoomId,
            OriginalOwner_Account: previousOwner,
            CurrentOwner_Account: account,
            EventTime,
          },
          seat: buildSeatsCallback(RoomId, { [count % 2]: account }, EventTime),
          free: buildSeatsCallback(RoomId, { [count % 2]: null }, EventTime),
          offline: buildMemberCallback(RoomId, count % 2 ? 'HeartbeatInterrupt' : 'HeartbeatRecover', [account], EventTime),
        }[kind]
      })
    },
  )

withRequiredPrograms(['psql', 'initdb', 'postgres'], 'host_days', () => {
  let postgres: Postgres
  let world: World
  let warehouse: Awaited<ReturnType<typeof openWarehouse>>
  beforeAll(async () => {
    postgres = await startPostgres()
    // Without a vendor, no reconciliation check changes the ledger between two reads.
    world = await createWorld({ ...activitySettings, RECONCILE_RATE: '0', LIVE_BASE_URL: `http://${closedAddress}` })
    // This brief restart overlaps every live broadcast.
    await world.restart()
    warehouse = await openWarehouse(postgres)
    await warehouse.query(`SET timezone = 'Pacific/Auckland'`)
    const lines = (await generateCallbacks(Number(process.env['CHAOS_SEED'] ?? 1))).map((body) => JSON.stringify({ body }))
    while (lines.length > 0) {
      await createLedgerClient({ url: world.url, apiKey: world.secret }).importCallbacks({ lines: lines.splice(0, 400) })
    }
    await warehouse.sync(world)
    await world.api('post', '/v1/coverage').send({ from: '2025-11-02T04:00:00Z', to: '2025-11-02T06:30:00Z', reason: 'Outage' }).expect(201)
    await warehouse.sync(world)
  })
  afterAll(async () => {
    await warehouse[Symbol.asyncDispose]()
    await Promise.all([world.close(), postgres.close()])
  })

  it.each([
    ['America/New_York', null, '2025-11-08'],
    ['America/Havana', '2025-11-01', '2025-11-03'],
    ['America/Havana', '2025-11-02', '2025-11-02'],
    ['Asia/Kolkata', '2025-11-02', '2025-11-04'],
    ['+05:30', '2025-11-01', '2025-11-02'],
    ['-03', '2025-11-01', '2025-11-02'],
    ['UTC', '2025-10-31', '2025-11-05', 3_600],
  ])("equals the API's pay statement in %s from %s to %s", async (...args) => {
    const statement = await readPayStatement(world, ...args)

    expect(await warehouse.readHostDays(...args)).toEqual(statement)
    expect(Object.keys(statement[0]).filter((column) => !statement.some((row) => row[column]))).toEqual([])
  })

  it('has no row without a day if it gets no dates', async () => {
    // From PostgreSQL 17, only a plan for these very arguments drops a test against an unbounded range.
    await warehouse.query('SET plan_cache_mode = force_custom_plan')
    expect(await warehouse.query(`SELECT key FROM host_days('Asia/Shanghai') WHERE day IS NULL`)).toEqual([])
  })

  it.each(['Asia/Jakarta', 'Asia/Shanghai'])('has the same tables and rows with a local DateStyle in %s', async (zone) => {
    await using local = await openWarehouse(postgres)
    const options = encodeURIComponent(`-c DateStyle=SQL,DMY -c TimeZone=${zone}`)
    await local.sync(world, ['--to', `postgres://?options=${options}`])
    await local.query(`SET DateStyle = 'German'`)

    const statement = `SELECT key, seconds, with_gaps FROM host_days('UTC', '2025-11-01', '2025-11-03')`
    expect(await local.query(statement)).toEqual(await warehouse.query(statement))
  })

  it('gives the days on which the clocks go forward their true length', async () => {
    for (const zone of ['Europe/Berlin', 'America/Nuuk', 'Asia/Beirut']) {
      const args = [zone, '2026-03-28', '2026-03-29']
      expect(await warehouse.readHostDays(...args)).toEqual(await readPayStatement(world, ...args))
    }
  })

  it("credits the same coins to each owner as the API's summary", async () => {
    const { items } = (await world.api('get', '/v1/broadcasts/summary?by=owner').expect(200)).body
    const rows = await warehouse.query(
      'SELECT credited_owner, sum(total_gift_coins)::bigint FROM broadcasts WHERE total_gift_coins > 0 GROUP BY 1',
    )

    expect(new Map(rows.map(Object.values))).toEqual(
      new Map(items.filter((item) => item.giftCoins > 0).map((item) => [item.key, item.giftCoins])),
    )
  })

  it('reports no room as denied, although many callbacks are lost', async () => {
    expect(await warehouse.sync(world)).not.toContain('incomplete')
  })

  it('clears the marks of a gap that has shrunk, and marks nothing for a brief restart', async () => {
    await warehouse.query(`UPDATE coverage_gaps SET "from" = '2025-01-01', "to" = NULL; UPDATE broadcasts SET overlaps_gap = true`)

    await warehouse.sync(world)

    expect(await warehouse.readTables()).toEqual(await readExpectedTables(world))
    expect(await warehouse.query('SELECT cause FROM coverage_gaps WHERE brief_restart')).toEqual([{ cause: 'not-running' }])
  })

  it.each([
    [['CST'], 'zone must be an IANA name'],
    [['UTC+8'], 'zone must be an IANA name'],
    [[null], 'zone must be an IANA name'],
    [['Asia/Nowhere'], 'not recognized'],
    [['UTC', '2025-11-02', '2025-11-01'], 'first_day must not be after last_day'],
  ])('rejects %j', (args, message) => expect(warehouse.readHostDays(...args)).rejects.toThrow(message))
})
