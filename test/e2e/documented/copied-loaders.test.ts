import { execFileSync } from 'node:child_process'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { onAirEventTypes, roomEventTypes } from '#room'
import { buildSeatsCallback } from '../../support/steps/on-air-steps.js'
import { verifyDocumentedConsumer } from '../../support/clients/consumer.js'
import { eventually } from '../../support/runner/eventually.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { readCodeBlock, startExternalProgram } from '../../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { startPostgres, type Postgres } from '../../support/servers/postgres.js'
import { createWorld, type World } from '../../support/service/world.js'

const page = 'test/released/copied-programs.md'

/** PostgreSQL does not preserve the order of JSON fields. */
const sortKeys = (value: unknown): unknown =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.fromEntries(Object.entries(value).toSorted()) : value

/** Returns a cursor that the service rejects with 409, as it does after a restore. */
const createForeignCursor = async (): Promise<string> => {
  const other = await createWorld()
  await other.callback({ CallbackCommand: 'Live.CallbackAfterDestroyRoom', RoomId: 'elsewhere' }).expect(200)
  const { cursor } = (await other.api('get', '/v1/events?after=start')).body
  await other.close()
  return cursor
}

describe('the warehouse guide of 0.3.0', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld({ PORT: String(await findFreePort()), LIVE_RECORD_ON_AIR: 'true' })))
  afterAll(() => world.close())
  const getEnv = () => ({ LEDGER_URL: world.url, API_KEY: world.secret })
  /** Names that are valid in JSON but may not be valid in a text column. */
  const unusualNames = ['a\u0000b', '\\u0041', "it's $1 \\. \t\n"]
  const sendCallback = (command: string, overrides: object) =>
    world.callback({ CallbackCommand: `Live.${command}`, Operator_Account: 'anna', EventTime: 1_774_546_156_000, ...overrides }).expect(200)
  /** Returns every event in the form that the table should contain. */
  const readExpectedRows = async (): Promise<readonly string[]> => {
    const events: { readonly id: string }[] = []
    for (let after = 'start'; ;) {
      const { body } = await world
        .api('get', `/v1/events?after=${after}&limit=500&types=${[...roomEventTypes, ...onAirEventTypes].join()}`)
        .expect(200)
      if (body.events.length === 0) {
        return normalizeEvents(events)
      }
      events.push(...body.events)
      after = body.cursor
    }
  }
  const normalizeEvents = (events: readonly { readonly id: string }[]) =>
    events
      .toSorted((a, b) => (a.id < b.id ? -1 : 1))
      .map((event) =>
        JSON.stringify(event, (_, value) => (typeof value === 'string' ? value.replaceAll('\u0000', '\ufffd') : sortKeys(value))),
      )
  /** Creates a room that is named after an account, and a room that the account handed over. */
  const recordRoomsForAccount = async (account: string) => {
    const [RoomId, EventTime] = [`live_${account}`, Date.now() - 60_000]
    await sendCallback('CallbackAfterCreateRoom', { RoomInfo: { RoomId, Owner_Account: account }, EventTime })
    await world.callback(buildSeatsCallback(RoomId, { 0: account }, EventTime)).expect(200)
    await sendCallback('CallbackAfterDestroyRoom', { RoomId, EventType: 'DestroyByUser', EventTime: EventTime + 1 })
    await sendCallback('CallbackAfterChangeOwner', { RoomId: 'given', OriginalOwner_Account: account, CurrentOwner_Account: 'ben' })
  }
  const erase = (account: string) => world.api('post', '/v1/erasures').send({ account, reason: 'Asked for' }).expect(202)
  /** Renames a room to each of the unusual names, and then changes its owner. */
  const recordUnusualFacts = async (RoomId: string) => {
    for (const RoomName of unusualNames) {
      await sendCallback('CallbackAfterUpdateRoomInfo', { RoomInfo: { RoomId, RoomName } })
    }
    await sendCallback('CallbackAfterChangeOwner', { RoomId, OriginalOwner_Account: 'anna', CurrentOwner_Account: 'ben' })
  }

  withRequiredPrograms(['curl', 'psql', 'initdb', 'postgres'], 'the program that loads PostgreSQL', () => {
    let postgres: Postgres
    beforeAll(async () => void (postgres = await startPostgres()))
    afterAll(() => postgres.close())
    const readLoadedIds = () => postgres.query("SELECT id FROM events WHERE to_regclass('events') IS NOT NULL ORDER BY place")

    it('has a loader that stores all events in order across kills and restarts', async () => {
      await recordUnusualFacts('odd')
      await verifyDocumentedConsumer(world, 'in-postgres', {
        page,
        file: 'load-postgres.sh',
        command: 'sh',
        env: { ...getEnv(), ...postgres.env },
        readHandledIds: () => (postgres.query("SELECT to_regclass('events')")[0] === 'events' ? readLoadedIds() : []),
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
      expect(names.map((name) => JSON.parse(name))).toEqual(['a\ufffdb', unusualNames[1], unusualNames[2]])
    })

    it('has a loader that applies erasures, including to tables filled by an earlier version of the loader', async () => {
      const directory = await mkdtemp(join(tmpdir(), 'room-ledger-postgres-'))
      await writeFile(join(directory, 'load-postgres.sh'), await readCodeBlock(page, 'load-postgres.sh:'))
      const start = () => startExternalProgram('sh', ['load-postgres.sh'], { cwd: directory, env: { ...getEnv(), ...postgres.env } })
      const tableMatchesFeed = async () => {
        const rows = normalizeEvents(postgres.query('SELECT event FROM events').map((event) => JSON.parse(event)))
        return JSON.stringify(rows) === JSON.stringify(await readExpectedRows())
      }
      await recordRoomsForAccount('carla')
      const first = start()
      await eventually(() => postgres.query("SELECT to_regclass('feed')")[0] === 'feed')
      await eventually(tableMatchesFeed)
      await erase('carla')
      await eventually(tableMatchesFeed)
      expect(postgres.query("SELECT count(*) FROM events WHERE event::text LIKE '%carla%'")).toEqual(['0'])
      await first.kill()
      postgres.query(`UPDATE feed SET one = 2; UPDATE events SET event = '{"id":"x"}'`)
      const second = start()
      await eventually(tableMatchesFeed)
      await second.kill()
      postgres.query(`UPDATE feed SET cursor = '${await createForeignCursor()}'`)
      const third = start()
      expect([await third.ended, third.output()]).toEqual([[1, null], expect.stringMatching(/HTTP 409.*"detail"/)])
      await rm(directory, { recursive: true })
    })
  })

  withRequiredPrograms(['curl', 'duckdb'], 'the program that loads DuckDB', () => {
    it('has a Parquet loader that stores each event once across reruns, even without its cursor', async () => {
      const directory = await mkdtemp(join(tmpdir(), 'room-ledger-duckdb-'))
      try {
        await writeFile(join(directory, 'load-duckdb.sh'), await readCodeBlock(page, 'load-duckdb.sh:'))
        const query = (sql: string) =>
          execFileSync('duckdb', ['-noheader', '-list', '-c', sql], { cwd: directory, encoding: 'utf8' }).trim()
        const load = async () => {
          const program = startExternalProgram('sh', ['load-duckdb.sh'], { cwd: directory, env: getEnv() })
          await program.ended
          const ids = query("SELECT id FROM 'events.parquet' ORDER BY id")
          return { said: program.output(), ids: ids.split('\n') }
        }
        const readStoredIds = async () =>
          [...(await world.store.events('room-')), ...(await world.store.events('onAir-'))].map(({ id }) => id).toSorted()

        await recordUnusualFacts('odd-too')
        expect(await load()).toEqual({ said: '', ids: await readStoredIds() })
        await sendCallback('CallbackAfterChangeOwner', { RoomId: 'odd-too', OriginalOwner_Account: 'ben', CurrentOwner_Account: 'carla' })
        expect(await load()).toEqual({ said: '', ids: await readStoredIds() })
        execFileSync('duckdb', ['warehouse.duckdb', 'DELETE FROM feed'], { cwd: directory })
        expect(await load()).toEqual({ said: '', ids: await readStoredIds() })

        await recordRoomsForAccount('dora')
        await load()
        await erase('dora')
        expect(await load()).toEqual({ said: '', ids: await readStoredIds() })
        const readRows = () =>
          normalizeEvents(
            query("SELECT event FROM 'events.parquet'")
              .split('\n')
              .map((event) => JSON.parse(event)),
          )
        expect(readRows()).toEqual(await readExpectedRows())
        execFileSync('duckdb', ['warehouse.duckdb', `UPDATE feed SET one = 2; UPDATE events SET event = '{"id":"x"}'`], { cwd: directory })
        await load()
        expect(readRows()).toEqual(await readExpectedRows())
        expect(query(await readCodeBlock(page, "FROM 'events.parquet' GROUP"))).toMatch(/^room-ledger\.OwnerChanged\|\d+$/m)
        execFileSync('duckdb', ['warehouse.duckdb', `UPDATE feed SET cursor = '${await createForeignCursor()}'`], { cwd: directory })
        expect((await load()).said).toMatch(/HTTP 409.*"detail"/)
      } finally {
        await rm(directory, { recursive: true, force: true })
      }
    })
  })
})
