import { execFileSync } from 'node:child_process'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { verifyDocumentedConsumer } from '../../support/consumer.js'
import { eventually } from '../../support/eventually.js'
import { freePort } from '../../support/free-port.js'
import { codeOf, startForeign } from '../../support/how-to.js'
import { needing } from '../../support/needing.js'
import { startPostgres, type Postgres } from '../../support/postgres.js'
import { createWorld, type World } from '../../support/world.js'

const page = 'docs/how-to/load-a-warehouse.md'

/** PostgreSQL does not preserve the order of JSON fields. */
const sorted = (value: unknown): unknown =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.fromEntries(Object.entries(value).toSorted()) : value

describe('the warehouse guide', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld({ PORT: String(await freePort()) })))
  afterAll(() => world.close())
  const env = () => ({ LEDGER_URL: world.url, API_KEY: world.secret })
  /** Names that are valid in JSON but may not be valid in a text column. */
  const odd = ['a\u0000b', '\\u0041', "it's $1 \\. \t\n"]
  const tell = (command: string, more: object) =>
    world.callback({ CallbackCommand: `Live.${command}`, Operator_Account: 'anna', EventTime: 1_774_546_156_000, ...more }).expect(200)
  /** Returns every event in the form that the table should contain. */
  const shown = async (): Promise<readonly string[]> => {
    const events: { readonly id: string }[] = []
    for (let after = 'start'; ;) {
      const { body } = await world.api('get', `/v1/events?after=${after}&limit=500`).expect(200)
      if (body.events.length === 0) {
        return inOrder(events)
      }
      events.push(...body.events)
      after = body.cursor
    }
  }
  const inOrder = (events: readonly { readonly id: string }[]) =>
    events
      .toSorted((a, b) => (a.id < b.id ? -1 : 1))
      .map((event) =>
        JSON.stringify(event, (_, value) => (typeof value === 'string' ? value.replaceAll('\u0000', '\ufffd') : sorted(value))),
      )
  /** Creates a room that is named after an account, and a room that the account handed over. */
  const tellOf = async (account: string) => {
    const [RoomId, EventTime] = [`live_${account}`, Date.now() - 60_000]
    await tell('CallbackAfterCreateRoom', { RoomInfo: { RoomId, Owner_Account: account }, EventTime })
    await tell('CallbackAfterDestroyRoom', { RoomId, EventType: 'DestroyByUser', EventTime: EventTime + 1 })
    await tell('CallbackAfterChangeOwner', { RoomId: 'given', OriginalOwner_Account: account, CurrentOwner_Account: 'ben' })
  }
  const erase = (account: string) => world.api('post', '/v1/erasures').send({ account, reason: 'Asked for' }).expect(202)
  /** Sends facts that are hard to load, and an owner change. */
  const tellOdd = async (RoomId: string) => {
    for (const RoomName of odd) {
      await tell('CallbackAfterUpdateRoomInfo', { RoomInfo: { RoomId, RoomName } })
    }
    await tell('CallbackAfterChangeOwner', { RoomId, OriginalOwner_Account: 'anna', CurrentOwner_Account: 'ben' })
  }

  needing(['curl', 'psql', 'initdb', 'postgres'], 'the program that loads PostgreSQL', () => {
    let postgres: Postgres
    beforeAll(async () => void (postgres = await startPostgres()))
    afterAll(() => postgres.close())
    const loaded = () => postgres.query("SELECT id FROM events WHERE to_regclass('events') IS NOT NULL ORDER BY place")

    it('has a loader that stores all events in order across kills and restarts', async () => {
      await tellOdd('odd')
      await verifyDocumentedConsumer(world, 'in-postgres', {
        page,
        file: 'load-postgres.sh',
        command: 'sh',
        env: { ...env(), ...postgres.env },
        handled: () => (postgres.query("SELECT to_regclass('events')")[0] === 'events' ? loaded() : []),
      })
      postgres.query(await readFile('docs/warehouse-views.sql', 'utf8'))
      const { body } = await world.api('get', '/v1/rooms/odd/owners').expect(200)
      const owners = body.items.map(({ to, since, until }: Record<string, string | null>) => [to, since, until])
      expect(owners).toEqual([
        ['anna', null, '2026-03-26T17:29:16.000Z'],
        ['ben', '2026-03-26T17:29:16.000Z', null],
      ])
      expect(postgres.query("SELECT account, since_earliest, until_latest FROM ownerships WHERE room = 'odd' ORDER BY account")).toEqual([
        'anna||2026-03-26 17:29:16+00',
        'ben|2026-03-26 17:29:16+00|',
      ])
      const names = postgres.query(
        "SELECT event->'data'->'info'->'roomName' FROM events WHERE room = 'odd' AND type LIKE '%Updated' ORDER BY place",
      )
      expect(names.map((name) => JSON.parse(name))).toEqual(['a\ufffdb', odd[1], odd[2]])
    })

    it('has a loader that applies erasures, including to tables filled by an earlier version of the loader', async () => {
      const folder = await mkdtemp(join(tmpdir(), 'room-ledger-postgres-'))
      await writeFile(join(folder, 'load-postgres.sh'), await codeOf(page, 'load-postgres.sh:'))
      const start = () => startForeign('sh', ['load-postgres.sh'], { cwd: folder, env: { ...env(), ...postgres.env } })
      const isAlike = async () => {
        const rows = inOrder(postgres.query('SELECT event FROM events').map((event) => JSON.parse(event)))
        return JSON.stringify(rows) === JSON.stringify(await shown())
      }
      await tellOf('carla')
      const first = start()
      await eventually(() => postgres.query("SELECT to_regclass('feed')")[0] === 'feed')
      await eventually(isAlike)
      await erase('carla')
      await eventually(isAlike)
      expect(postgres.query("SELECT count(*) FROM events WHERE event::text LIKE '%carla%'")).toEqual(['0'])
      await first.kill()
      postgres.query(`UPDATE feed SET one = 1; UPDATE events SET event = '{"id":"x"}'`)
      const second = start()
      await eventually(isAlike)
      await second.kill()
      await rm(folder, { recursive: true })
    })
  })

  needing(['curl', 'duckdb'], 'the program that loads DuckDB', () => {
    it('has a Parquet loader that stores each event once across reruns, even without its cursor', async () => {
      const folder = await mkdtemp(join(tmpdir(), 'room-ledger-duckdb-'))
      try {
        await writeFile(join(folder, 'load-duckdb.sh'), await codeOf(page, 'load-duckdb.sh:'))
        const query = (sql: string) => execFileSync('duckdb', ['-noheader', '-list', '-c', sql], { cwd: folder, encoding: 'utf8' }).trim()
        const load = async () => {
          const program = startForeign('sh', ['load-duckdb.sh'], { cwd: folder, env: env() })
          await program.ended
          const ids = query("SELECT id FROM 'events.parquet' ORDER BY id")
          return { said: program.output(), ids: ids.split('\n') }
        }
        const recorded = async () => (await world.store.events('room-')).map(({ id }) => id).toSorted()

        await tellOdd('odd-too')
        expect(await load()).toEqual({ said: '', ids: await recorded() })
        await tell('CallbackAfterChangeOwner', { RoomId: 'odd-too', OriginalOwner_Account: 'ben', CurrentOwner_Account: 'carla' })
        expect(await load()).toEqual({ said: '', ids: await recorded() })
        execFileSync('duckdb', ['warehouse.duckdb', 'DELETE FROM feed'], { cwd: folder })
        expect(await load()).toEqual({ said: '', ids: await recorded() })

        await tellOf('dora')
        await load()
        await erase('dora')
        expect(await load()).toEqual({ said: '', ids: await recorded() })
        const rows = () =>
          inOrder(
            query("SELECT event FROM 'events.parquet'")
              .split('\n')
              .map((event) => JSON.parse(event)),
          )
        expect(rows()).toEqual(await shown())
        execFileSync('duckdb', ['warehouse.duckdb', `UPDATE feed SET one = 1; UPDATE events SET event = '{"id":"x"}'`], { cwd: folder })
        await load()
        expect(rows()).toEqual(await shown())
        expect(query(await codeOf(page, "FROM 'events.parquet' GROUP"))).toMatch(/^room-ledger\.OwnerChanged\|\d+$/m)
      } finally {
        await rm(folder, { recursive: true, force: true })
      }
    })
  })
})
