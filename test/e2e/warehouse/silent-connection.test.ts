import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { Database } from '../../../apps/cli/src/sync/database.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { startPgBouncer } from '../../support/servers/pgbouncer.js'
import { startPostgres, type Postgres } from '../../support/servers/postgres.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'
import { startTcpProxy } from '../../support/faults/tcp-proxy.js'
import { openWarehouse } from '../../support/checks/warehouse.js'

withRequiredPrograms(['psql', 'initdb', 'postgres', 'pgbouncer'], 'sync on a silent connection', () => {
  let postgres: Postgres
  let port: number
  beforeAll(async () => {
    port = await findFreePort()
    postgres = await startPostgres({ port })
    postgres.query(`ALTER ROLE loader PASSWORD 'secret'`)
    postgres.query(`CREATE ROLE owners; CREATE ROLE member LOGIN PASSWORD 'secret' IN ROLE owners; ALTER ROLE member SET role = 'owners'`)
    postgres.query(`CREATE ROLE switcher LOGIN NOINHERIT PASSWORD 'secret' IN ROLE owners`)
  })
  afterAll(() => postgres.close())

  const watchOptions = { checkIntervalMs: 1_000 }
  const silence = { isTemporary: true, message: expect.stringMatching(/^--to: PostgreSQL: no response for \d+ s$/) }
  const startProxy = async (user = 'loader') => {
    const proxy = await startTcpProxy(() => `http://127.0.0.1:${port}`)
    onTestFinished(() => proxy.close())
    return { ...proxy, url: `postgres://${user}:secret@${new URL(proxy.url).host}/postgres` }
  }
  const expectToFinish = async (url: string, seconds: number, schema = randomUUID()) => {
    await using database = await Database.connect(url, schema, watchOptions)
    expect(await database.inTransaction(() => database.query('SELECT FROM pg_sleep($1)', seconds))).toHaveLength(1)
  }

  it.each(['discardTraffic', 'discardResponses'])('gives up after %s in a transaction, and frees its lock', async (fault) => {
    const proxy = await startProxy()
    await using database = await Database.connect(proxy.url, fault, watchOptions)

    const transaction = database.inTransaction(() => {
      proxy[fault]()
      return database.query('SELECT 1')
    })

    await expect(transaction).rejects.toMatchObject(silence)
    await expectToFinish(proxy.url, 0, fault)
  })

  describe.each([
    ['its role settings', 'member', ''],
    ['the URL', 'switcher', '?options=-c%20role%3Downers'],
  ])('with a group role from %s', (_source, user, query) => {
    it.each(['SELECT 1', 'COMMIT'])('gives up if the response to %s is lost, and frees its lock', async (statement) => {
      const proxy = await startProxy(user)
      const schema = randomUUID()
      await using database = await Database.connect(proxy.url + query, schema, watchOptions)

      const transaction = database.inTransaction(async () => {
        expect(await database.query('SELECT current_user')).toEqual([{ current_user: 'owners' }])
        proxy.discardResponses()
        return database.query(statement)
      })

      await expect(transaction).rejects.toMatchObject(silence)
      await expectToFinish(proxy.url + query, 0, schema)
    })

    it('finishes a slow statement', async () => expectToFinish((await startProxy(user)).url + query, 6))
  })

  it('gives up if the server disappears during a slow statement', async () => {
    const proxy = await startProxy()
    await using database = await Database.connect(proxy.url, randomUUID(), watchOptions)

    const transaction = database.inTransaction(() => {
      proxy.setBlocked(true)
      return database.query('SELECT pg_sleep(600)')
    })

    await expect(transaction).rejects.toMatchObject(silence)
  })

  it('closes the connection to a frozen server', async () => {
    const database = await Database.connect(`postgres://loader:secret@127.0.0.1:${port}/postgres`, randomUUID())
    const [{ pid }] = await database.query('SELECT pg_backend_pid() AS pid')
    process.kill(pid, 'SIGSTOP')
    onTestFinished(() => void process.kill(pid, 'SIGCONT'))

    await expect(database[Symbol.asyncDispose]()).resolves.toBeUndefined()
  })

  it.each([1, 5])('finishes a slow statement of a role that may have %i connections', async (limit) => {
    postgres.query(`CREATE ROLE loader${limit} LOGIN PASSWORD 'secret' CONNECTION LIMIT ${limit}`)

    await expectToFinish((await startProxy(`loader${limit}`)).url, 6)
  })

  it("finishes a slow statement that occupies a pooler's only connection", async () => {
    await using pooler = await startPgBouncer(postgres)

    await expectToFinish(pooler.url, 26)
  })

  it('reports the silence and reconnects, or ends on SIGTERM', async () => {
    const { world, recordOldBroadcast } = await startRestorableWorld()
    const proxy = await startProxy()
    await using warehouse = await openWarehouse(postgres)
    await using otherWarehouse = await openWarehouse(postgres)
    const [follower, stoppedFollower] = await Array.fromAsync([warehouse, otherWarehouse], async ({ start }) => {
      const program = start(world, ['--to', proxy.url, '--follow'])
      onTestFinished(() => program.kill('SIGKILL'))
      await program.waitForOutput(/up to date/)
      return program
    })

    proxy.discardTraffic()
    await recordOldBroadcast('hall', 'anna')
    stoppedFollower.kill('SIGTERM')

    await expect.poll(() => warehouse.query('SELECT room_id FROM rooms')).toEqual([{ room_id: 'hall' }])
    expect(follower.stderr()).toMatch(/no response for \d+ s\nRetrying/)
    expect(await stoppedFollower.ended).toMatchObject({ code: 1 })
  })
})
