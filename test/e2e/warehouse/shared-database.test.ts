import { execFileSync } from 'node:child_process'
import { statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Client } from 'pg'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { findFreePort } from '../../support/runner/free-port.js'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { startPgBouncer } from '../../support/servers/pgbouncer.js'
import { startPostgres, type Postgres } from '../../support/servers/postgres.js'
import { startRequestHook } from '../../support/servers/request-hook.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'
import { openWarehouse, readExpectedTables } from '../../support/checks/warehouse.js'

withRequiredPrograms(['psql', 'initdb', 'postgres', 'pgbouncer', 'openssl'], 'sync in a shared or hosted database', () => {
  let postgres: Postgres
  beforeAll(async () => void (postgres = await startPostgres()))
  afterAll(() => postgres.close())

  it("leaves nothing on a pooler's connection, keeps a second copy out, and resumes after a kill", async () => {
    const { world, recordOldBroadcast, erase } = await startRestorableWorld()
    await recordOldBroadcast('shared', 'ben', 'annabelle')
    await using warehouse = await openWarehouse(postgres)
    await using pooler = await startPgBouncer(postgres)
    await using cleanup = new AsyncDisposableStack()
    const neighbor = cleanup.adopt(new Client(pooler.url), (client) => client.end())
    await neighbor.connect()
    await neighbor.query('CREATE TABLE rooms (room_id text); CREATE TEMPORARY TABLE events (unrelated text)')
    const readSession = async () =>
      (
        await neighbor.query(
          `SELECT name, setting FROM pg_settings WHERE name !~ '^plpgsql' UNION ALL SELECT locktype, mode FROM pg_locks WHERE locktype = 'advisory'`,
        )
      ).rows
    const sessionBefore = await readSession()

    const follower = warehouse.start(world, ['--to', pooler.url, '--follow'])
    onTestFinished(() => follower.kill('SIGKILL'))
    await follower.waitForOutput(/up to date/)

    expect(await readSession()).toEqual(sessionBefore)
    await neighbor.query(`INSERT INTO rooms VALUES ('shop')`)
    expect(await warehouse.run(world, ['--to', pooler.url])).toMatchObject({ code: 1, output: expect.stringContaining('already running') })
    follower.kill('SIGKILL')
    await erase('annabelle')
    await warehouse.sync(world, ['--to', pooler.url])
    expect(await warehouse.readTables()).toEqual(await readExpectedTables(world))
    expect(await readSession()).toEqual(sessionBefore)
    expect(postgres.query('TABLE public.rooms')).toEqual(['shop'])
  })

  it.each([
    ['every table', 'events, rooms, broadcasts, ownerships, owner_changes, on_air, coverage_gaps, sync_stale_rooms, sync_state'],
    ['only its state', 'sync_state'],
    ['only the data', 'events, rooms, broadcasts, ownerships, owner_changes'],
  ])('loads everything again after someone truncated %s', async (_, tables) => {
    const { world, recordOldBroadcast } = await startRestorableWorld()
    await recordOldBroadcast('truncated', 'ben', 'carla')
    await using warehouse = await openWarehouse(postgres)
    await warehouse.sync(world)
    await warehouse.query(`TRUNCATE ${tables}`)

    await warehouse.sync(world)

    expect(await warehouse.readTables()).toEqual(await readExpectedTables(world))
  })

  it('discards the page of a stalled copy after another copy has taken over', async () => {
    const { world, recordOldBroadcast } = await startRestorableWorld()
    await recordOldBroadcast('reused', 'ben')
    await using warehouse = await openWarehouse(postgres)
    const takeOver = async () => {
      await sendCallbacks(world, buildCreateCallback('reused', 'carla', Date.now()))
      await warehouse.query('UPDATE sync_state SET lease_until = now()')
      await warehouse.sync(world)
    }
    let takeover
    const owners = new Set()
    using hook = await startRequestHook(world.url, async ({ searchParams }) => {
      if (takeover || searchParams.get('sort') === 'roomId') {
        await (takeover ??= takeOver())
        owners.add((await warehouse.query('SELECT owner FROM rooms'))[0].owner)
      }
    })

    expect(await warehouse.sync({ url: hook.url, secret: world.secret })).toContain('has taken over')

    expect([...owners]).toEqual(['carla'])
    expect(await warehouse.readTables()).toEqual(await readExpectedTables(world))
  })

  it('loads everything again if the position is reset while it follows', async () => {
    const { world, recordOldBroadcast } = await startRestorableWorld()
    await recordOldBroadcast('room', 'ben')
    await using warehouse = await openWarehouse(postgres)
    const follower = warehouse.start(world, ['--follow'])
    onTestFinished(() => follower.kill('SIGKILL'))
    await follower.waitForOutput(/up to date/)

    await warehouse.query('DELETE FROM events; UPDATE sync_state SET position = NULL')

    await expect.poll(warehouse.readTables).toEqual(await readExpectedTables(world))
  })

  it('loads published tables and erases from them, and stops at once if one has lost its replica identity', async () => {
    const { world, recordOldBroadcast, erase } = await startRestorableWorld()
    await recordOldBroadcast('shared', 'ben', 'annabelle')
    postgres.query('CREATE PUBLICATION everything FOR ALL TABLES')
    onTestFinished(() => void postgres.query('DROP PUBLICATION everything'))
    await using warehouse = await openWarehouse(postgres)

    await warehouse.sync(world)
    await erase('annabelle')
    await warehouse.sync(world)

    expect(await warehouse.readTables()).toEqual(await readExpectedTables(world))
    await warehouse.query('ALTER TABLE coverage_gaps REPLICA IDENTITY DEFAULT')
    expect(await warehouse.run(world, ['--follow'])).toMatchObject({ code: 1, output: expect.stringContaining('replica identity') })
  })

  it("accepts the URLs of hosted providers, and verifies the certificate against the system's authorities", async () => {
    const { world } = await startRestorableWorld()
    const port = await findFreePort()
    const server = await startPostgres({ port })
    onTestFinished(server.close)
    const cwd = join(server.env.PGHOST, 'data')
    const { uid, gid } = statSync(cwd)
    const request = 'req -x509 -nodes -newkey rsa:2048 -keyout server.key -out server.crt -subj /CN=db -addext subjectAltName=IP:127.0.0.1'
    execFileSync('openssl', request.split(' '), { cwd, uid, gid, stdio: 'pipe' })
    server.query(`CREATE USER analytics PASSWORD 'hunter2'; CREATE SCHEMA hosted AUTHORIZATION analytics`)
    server.query('ALTER SYSTEM SET ssl = on')
    server.query('SELECT pg_reload_conf()')
    await expect.poll(() => server.query('SHOW ssl')).toEqual(['on'])
    const run = async (query: string, env = {}, host = '127.0.0.1') => {
      await using warehouse = await openWarehouse({ ...server, env: { ...server.env, ...env } }, 'hosted')
      return await warehouse.run(world, ['--to', `postgresql://analytics:hunter2@${host}:${port}/postgres?${query}`])
    }
    const trust = { SSL_CERT_FILE: join(cwd, 'server.crt') }

    expect(await run('sslmode=verify-full&sslrootcert=system', trust)).toMatchObject({ code: 0 })
    expect(await run('sslmode=require&channel_binding=require&pgbouncer=true&connect_timeout=15')).toMatchObject({ code: 0 })
    expect((await run('sslrootcert=system')).output).toContain('self-signed certificate')
    expect((await run('sslmode=require', { ...trust, PGSSLROOTCERT: 'system' }, 'localhost')).output).toContain('does not match')
    expect((await run('sslmode=required')).output).toContain('sslmode must be one of disable, allow, prefer, require')

    const allowOnly = async (kind: string): Promise<void> => {
      const [loadedAt] = server.query('SELECT pg_conf_load_time()')
      writeFileSync(server.query('SHOW hba_file')[0], `local all all trust\n${kind} all all 127.0.0.1/32 scram-sha-256\n`)
      server.query('SELECT pg_reload_conf()')
      await expect.poll(() => server.query('SELECT pg_conf_load_time()')).not.toEqual([loadedAt])
    }
    await allowOnly('hostnossl')
    expect(await run('')).toMatchObject({ code: 0 })
    expect((await run('sslmode=require')).output).toContain('no pg_hba.conf entry')
    await allowOnly('hostssl')
    expect(await run('sslmode=allow')).toMatchObject({ code: 0 })
  })
})
