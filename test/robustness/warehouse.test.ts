import { isDeepStrictEqual } from 'node:util'
import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { startPostgres, type Postgres } from '../support/servers/postgres.js'
import { startRequestHook } from '../support/servers/request-hook.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { openWarehouse, readExpectedTables, readPayStatement } from '../support/checks/warehouse.js'
import { runLifetime, type LifetimeView } from './lifetime.js'
import { chooseSeeds } from './seeds.js'
import { clock } from './simulation/clock.js'

const zones = ['America/New_York', 'Asia/Kolkata']
const lifetimes = [...chooseSeeds('4,5,12,35').map((seed) => ['sqlite', seed]), ...chooseSeeds('2').map((seed) => ['eventstoredb', seed])]

withRequiredPrograms(['psql', 'initdb', 'postgres'], 'sync in random lifetimes', () => {
  let postgres: Postgres
  beforeAll(async () => void (postgres = await startPostgres()))
  afterAll(() => postgres.close())

  it.each(lifetimes)('on %s with seed %i, the tables equal the API although sync is killed at random points', async (engine, seed) => {
    await using warehouse = await openWarehouse(postgres)
    const anyTurn = fc.record({
      action: fc.constantFrom('rest', 'rest', 'kill', 'kill', 'finish'),
      requests: fc.integer({ min: 3, max: 24 }),
    })
    const turns = await fc.sample(anyTurn, { seed, numRuns: 100, plugins: [fc.unbiased()] })

    /** Half of the requests are sent from inside a transaction. */
    const killAfter = async (requests: number, { url, apiKey }: LifetimeView) => {
      let count = 0
      using hook = await startRequestHook(url!, () => (count += 1) === requests && program.kill('SIGKILL'))
      const program = warehouse.start({ url: hook.url, secret: apiKey })
      await program.ended
    }
    /** Live broadcasts count up to the simulated time, so `now()` returns that time inside the function. */
    const readHostDaysAt = async (now: string, firstDay?: string) => {
      const [{ schema }] = await warehouse.query('SELECT quote_ident(current_schema) AS schema')
      await warehouse.query(`
        CREATE OR REPLACE FUNCTION now() RETURNS timestamptz LANGUAGE sql AS $$ SELECT timestamptz '${now}' $$;
        ALTER FUNCTION host_days SET search_path = ${schema}, pg_catalog`)
      return Array.fromAsync(zones, (zone) => warehouse.readHostDays(zone, firstDay))
    }
    const syncAndCompare = async (view: LifetimeView): Promise<void> => {
      const service = { url: view.url!, secret: view.apiKey }
      const expected = await readExpectedTables(service)
      await warehouse.sync(service)
      const now = new Date(clock.now()).toISOString()
      // `host_days` rejects the days that retention has begun to empty, in any zone.
      const [{ firstDay }] = await warehouse.query(
        `SELECT to_char(expired_before + interval '2 days', 'YYYY-MM-DD') AS "firstDay" FROM sync_state`,
      )
      const statements = await Array.fromAsync(zones, (zone) => readPayStatement({ ...service, now }, zone, firstDay))
      // Retention and reconciliation can still write to a settled ledger.
      if (!isDeepStrictEqual(expected, await readExpectedTables(service))) {
        return syncAndCompare(view)
      }
      const tables = await warehouse.readTables()
      expect(tables).toEqual(expected)
      expect(await readHostDaysAt(now, firstDay)).toEqual(statements)
      const everything = JSON.stringify([
        tables,
        await warehouse.query('TABLE sync_state'),
        await warehouse.query('TABLE sync_stale_rooms'),
      ])
      expect(view.erasedAccounts.filter((account) => everything.includes(account))).toEqual([])
    }
    const afterStep = async (view: LifetimeView) => {
      const { action, requests } = turns.pop()!
      if (view.url !== undefined && action !== 'rest') {
        await (action === 'finish' && view.isSettled ? syncAndCompare(view) : killAfter(requests, view))
      }
    }

    // `host_days` counts live time by the database's clock, and the API by the vendor's, so the two agree only if the clocks do.
    await runLifetime({ seed, engine, clockOffsetMs: 0, afterStep, atEnd: syncAndCompare })
  })
})
