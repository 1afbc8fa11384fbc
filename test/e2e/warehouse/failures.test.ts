import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { callProgram } from '../../support/programs/call-program.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { eventually } from '../../support/runner/eventually.js'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { startPostgres, type Postgres } from '../../support/servers/postgres.js'
import { startRequestHook } from '../../support/servers/request-hook.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { openWarehouse } from '../../support/checks/warehouse.js'
import { createWorld, type World } from '../../support/service/world.js'

withRequiredPrograms(['psql', 'initdb', 'postgres'], 'the failures of sync', () => {
  let postgres: Postgres
  beforeAll(async () => void (postgres = await startPostgres()))
  afterAll(() => postgres.close())
  let world: World
  beforeAll(async () => {
    world = await createWorld({ PORT: String(await findFreePort()), RECONCILE_RATE: '0' })
    await sendCallbacks(world, buildCreateCallback('first', 'anna', Date.now()))
  })
  afterAll(() => world.close())

  const expectFailure = (message: string) => ({ code: 1, output: expect.stringContaining(message) })

  it('names the wrong option, reveals no password, and creates nothing', async () => {
    await using warehouse = await openWarehouse(postgres)
    const closedPort = await findFreePort()
    postgres.query(`CREATE DATABASE latin TEMPLATE template0 ENCODING 'LATIN1' LOCALE 'C'`)
    const cases = [
      ['--service', `http://127.0.0.1:${closedPort}`, '--service: no response from'],
      ['--service', `${world.url}/wrong`, 'is not a Room Ledger service'],
      ['--to', `postgres://loader:hunter2@127.0.0.1:${closedPort}/x`, '--to: PostgreSQL: connect ECONNREFUSED'],
      ['--to', 'postgres://loader:hunter2@/missing', 'database "missing" does not exist'],
      ['--to', 'postgres://loader:1/hunter2@127.0.0.1/x', '--to must be a URL'],
      ['--to', 'postgres://?sslmode=require', 'does not support SSL'],
      ['--to', 'postgres:///latin', 'must be UTF8'],
      ['--schema', 'x'.repeat(64), '--schema must have 1 to 63 bytes'],
    ]
    for (const [option, value, message] of cases) {
      const result = await warehouse.run(world, [option, value, '--follow'])
      expect(result).toMatchObject(expectFailure(message))
      expect(result.output).not.toContain('hunter2')
    }
    expect(await warehouse.query('SELECT current_schema')).toEqual([{ current_schema: null }])
  })

  it('reads the password from PGPASSFILE without a warning, and asks for a missing one', async () => {
    const port = await findFreePort()
    const server = await startPostgres({ port })
    onTestFinished(() => server.close())
    server.query(`ALTER ROLE loader PASSWORD 'hunter2'`)
    const PGPASSFILE = join(world.directory, 'pgpass')
    await using warehouse = await openWarehouse({ ...server, env: { ...server.env, PGPASSFILE } })
    const flags = ['--to', `postgres://127.0.0.1:${port}`]

    writeFileSync(PGPASSFILE, `127.0.0.1:${port}:*:loader:hunter2\n`, { mode: 0o600 })
    expect(await warehouse.sync(world, flags)).not.toMatch(/deprecat/i)
    writeFileSync(PGPASSFILE, '')
    expect(await warehouse.run(world, flags)).toMatchObject(expectFailure('requires a password'))
  })

  it.each([
    ['rooms:read', 'events:read'],
    ['events:read', 'rooms:read'],
  ])('says that a key with only %s lacks %s, and creates nothing', async (scope, missing) => {
    await using warehouse = await openWarehouse(postgres)
    const added = await callProgram(['keys', 'add', scope.split(':')[0], '--scopes', scope, '--file', 'keys.json'], {}, world.directory)
    await world.restart()

    const result = await warehouse.run({ url: world.url, secret: /\S{32,}/.exec(added.stdout)![0] })

    expect(result).toMatchObject(expectFailure(`does not have the ${missing} scope`))
    expect(await warehouse.query('SELECT current_schema')).toEqual([{ current_schema: null }])
  })

  it('leaves the tables of another ledger, a newer version, or another program unchanged', async () => {
    await using warehouse = await openWarehouse(postgres)
    await warehouse.sync(world)
    const before = await warehouse.readTables()
    const other = await createWorld()
    onTestFinished(() => other.close())

    expect(await warehouse.run(other)).toMatchObject(expectFailure('the tables belong to another ledger'))
    await warehouse.query('UPDATE sync_state SET format = 99')
    expect(await warehouse.run(world)).toMatchObject(expectFailure('a newer version'))
    await warehouse.query('DROP TABLE sync_state')
    expect(await warehouse.run(world)).toMatchObject(expectFailure('Choose another --schema'))
    expect(await warehouse.readTables()).toEqual(before)
  })

  it('with --follow, keeps a second copy out, outlasts outages of both sides, and stops on SIGTERM', async () => {
    await using warehouse = await openWarehouse(postgres)
    const follower = warehouse.start(world, ['--follow'])
    onTestFinished(() => follower.kill('SIGKILL'))
    const expectCopyOfNewRoom = async (roomId: string) => {
      await sendCallbacks(world, buildCreateCallback(roomId, 'ben', Date.now()))
      await expect.poll(() => warehouse.query(`SELECT account FROM ownerships WHERE room_id = '${roomId}'`)).toEqual([{ account: 'ben' }])
    }
    await follower.waitForOutput(/up to date/)

    expect(await warehouse.run(world)).toMatchObject(expectFailure('another room-ledger sync is already running'))
    await warehouse.query(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'room-ledger sync'`)
    await expectCopyOfNewRoom('after-database-outage')
    await world.restart({}, () => eventually(() => follower.stderr().includes('no response')))
    await expectCopyOfNewRoom('after-service-outage')
    await expectCopyOfNewRoom('while-following')
    await expect
      .poll(() => warehouse.query('SELECT synced_at > (SELECT max(recordedtime) FROM events) AS done FROM sync_state'))
      .toEqual([{ done: true }])

    follower.kill('SIGTERM')
    expect(await follower.ended).toMatchObject({ code: 0 })
  })

  it('with --follow, exits with code 1 if it is stopped and cannot finish its last pass', async () => {
    await using warehouse = await openWarehouse(postgres)
    let passCount = 0
    using hook = await startRequestHook(world.url, async ({ pathname }) => {
      if (pathname === '/v1/coverage' && (passCount += 1) === 2) {
        follower.kill('SIGTERM')
        await follower.ended
      }
    })
    const follower = warehouse.start({ url: hook.url, secret: world.secret }, ['--follow'])

    expect({ ...(await follower.ended), output: follower.output() }).toMatchObject(expectFailure('Stopped before'))
  })
})
