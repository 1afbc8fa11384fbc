import { afterAll, beforeAll, expect, it } from 'vitest'
import { migrations } from '../../../apps/cli/src/sync/migrations.js'
import { activitySettings, importActivity } from '../../support/activity/activity.js'
import { buildCreateCallback } from '../../support/steps/on-air-steps.js'
import { startPostgres, type Postgres } from '../../support/servers/postgres.js'
import { startRequestHook } from '../../support/servers/request-hook.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { openWarehouse, readExpectedTables, readPayStatement } from '../../support/checks/warehouse.js'
import { createWorld, type World } from '../../support/service/world.js'

withRequiredPrograms(['psql', 'initdb', 'postgres'], 'the migration of the tables of 0.4.0', () => {
  let postgres: Postgres
  let world: World
  beforeAll(async () => {
    postgres = await startPostgres()
    world = await createWorld({ ...activitySettings, RECONCILE_RATE: '0' })
    await importActivity(world, { hosts: 6, days: 4, includeGifts: false, until: Date.parse('2026-03-10') })
    // Every poll reads the newest changes again. Without a later room, that alone would fill the new columns.
    await world.callback(buildCreateCallback('later', 'anna', Date.now())).expect(200)
    await using current = await openWarehouse(postgres, 'current')
    await current.sync(world)
  })
  afterAll(() => Promise.all([world.close(), postgres.close()]))

  /** Creates up-to-date tables with only the columns of 0.4.0. */
  const openReleasedWarehouse = async (schema: string) => {
    const warehouse = await openWarehouse(postgres, schema)
    await warehouse.query(`CREATE SCHEMA ${schema}; ${migrations[0]}; DELETE FROM sync_state`)
    for (const { tablename: table } of await warehouse.query('SELECT tablename FROM pg_tables WHERE schemaname = $1', schema)) {
      await warehouse.query(
        `INSERT INTO ${table} SELECT released.* FROM current.${table} AS stored, jsonb_populate_record(NULL::${table}, to_jsonb(stored)) AS released`,
      )
    }
    await warehouse.query(`UPDATE sync_state SET format = 1, position = position - 'usesLease'`)
    return warehouse
  }

  it('fills the new columns despite a kill, keeps views and grants, and gives no pay statement until then', async () => {
    await using warehouse = await openReleasedWarehouse('shared')
    await warehouse.query(`
      CREATE VIEW report AS SELECT * FROM broadcasts;
      CREATE ROLE analyst; GRANT USAGE ON SCHEMA shared TO analyst; GRANT SELECT ON report, broadcasts, on_air TO analyst;
      CREATE PUBLICATION copy FOR TABLE sync_state, ownerships`)
    const reportBefore = await warehouse.query('TABLE report ORDER BY room_id, life')
    using hook = await startRequestHook(world.url, ({ pathname }) => pathname === '/v1/broadcasts' && program.kill('SIGKILL'))
    const program = warehouse.start({ url: hook.url, secret: world.secret })
    await program.ended
    await expect(warehouse.readHostDays('UTC')).rejects.toThrow('being migrated')

    await warehouse.sync(world)

    expect(await warehouse.readTables()).toEqual(await readExpectedTables(world))
    await warehouse.query('SET ROLE analyst')
    expect(await warehouse.query('TABLE report ORDER BY room_id, life')).toEqual(reportBefore)
    const week = ['Asia/Jakarta', '2026-03-05', '2026-03-11']
    expect(await warehouse.readHostDays(...week)).toEqual(await readPayStatement(world, ...week))
  })

  it('gives host_days a new column, and keeps its grants and the views that use it', async () => {
    await using warehouse = await openReleasedWarehouse('viewed')
    const formerMigration = migrations[1].replaceAll(/,\s+(with_several_owners bigint|coalesce\(with_several_owners, 0\))/g, '')
    await warehouse.query(`${formerMigration}; UPDATE sync_state SET format = 2;
      CREATE VIEW pay AS SELECT * FROM host_days('UTC');
      CREATE ROLE clerk; CREATE ROLE stranger; REVOKE ALL ON FUNCTION host_days FROM PUBLIC; GRANT EXECUTE ON FUNCTION host_days TO clerk`)

    await warehouse.sync(world)

    const statement = await warehouse.query(`SELECT * FROM host_days('UTC') WHERE day < '2026-04-01'`)
    expect(statement[0]).toHaveProperty('with_several_owners')
    expect(await warehouse.query(`SELECT * FROM pay WHERE day < '2026-04-01'`)).toEqual(
      statement.map((row) => ({ ...row, with_several_owners: undefined })),
    )
    const mayCall = `SELECT has_function_privilege(name, 'host_days'::regproc, 'EXECUTE') AS may FROM unnest(ARRAY['clerk', 'stranger']) AS name`
    expect(await warehouse.query(mayCall)).toEqual([{ may: true }, { may: false }])
  })

  it("does not take an analyst's table for its own after sync_state was emptied", async () => {
    await using warehouse = await openReleasedWarehouse('emptied')
    await warehouse.query(`TRUNCATE sync_state; CREATE TABLE operations AS SELECT 'ours' AS room_id`)

    expect(await warehouse.run(world)).toMatchObject({ code: 1, output: expect.stringContaining('this command does not maintain it') })

    expect(await warehouse.query('TABLE operations')).toEqual([{ room_id: 'ours' }])
  })

  it("comments every table and column, and keeps an analyst's comments", async () => {
    await using warehouse = await openReleasedWarehouse('commented')
    await warehouse.query(`COMMENT ON TABLE rooms IS 'Ours'; COMMENT ON COLUMN rooms.owner IS 'Ours'`)

    await warehouse.sync(world)

    const columns = await warehouse.query(`
      SELECT table_name, column_name, obj_description(table_name::regclass) AS of_table,
        col_description(table_name::regclass, ordinal_position) AS of_column
      FROM information_schema.columns WHERE table_schema = 'commented'`)
    expect(columns.filter((column) => !column.of_table || !column.of_column)).toEqual([])
    expect(columns).toContainEqual({ table_name: 'rooms', column_name: 'owner', of_table: 'Ours', of_column: 'Ours' })
  })
})
