import { randomUUID } from 'node:crypto'
import { statSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout as delay } from 'node:timers/promises'
import { afterEach, beforeEach, expect, it } from 'vitest'
import type { EventStore } from '#store'
import { openEsdbStoreWithoutProjections } from '#store/eventstoredb'
import { openSqliteEventStore } from '#store/sqlite'
import { startDouble } from '../double/index.js'
import { fillLedger, readLogWithoutPositions, runMigration } from '../support/fixtures/migration.js'

import { engineUnderTest, realServerUrl } from '../support/service/test-store.js'

/** For a full-size run, use `MIGRATE_EVENTS=100000 TEST_EVENTSTORE_URL=esdb://… npx vitest run test/chaos/migrate`. */
const eventCount = Number(process.env['MIGRATE_EVENTS'] ?? 3_000)
const minuteMs = 60_000
const timeout = 5 * minuteMs + (eventCount / 100) * 1_000

let directory: string
beforeEach(async () => void (directory = await mkdtemp(join(tmpdir(), 'room-ledger-migrate-'))))
afterEach(() => rm(directory, { recursive: true, force: true }))

interface Target {
  readonly name: string
  readonly url: string
  readonly kind: string
  open(): Promise<EventStore>
  /** Checks whether the target has an event, even while the migration is writing to it. */
  has(stream: string, revision: number): Promise<boolean>
  close(): Promise<void>
}

const createSqliteTarget = (): Target => {
  const file = join(directory, 'target', 'copy.db')
  let database: DatabaseSync | undefined
  return {
    name: 'SQLite',
    url: `sqlite:${file}`,
    kind: 'room',
    open: () => openSqliteEventStore(file),
    has: async (stream, revision) => {
      // Opening the database while the migration is still creating it would make the creation fail.
      if (!statSync(`${file}-wal`, { throwIfNoEntry: false })?.size) {
        return false
      }
      database ??= new DatabaseSync(file, { readOnly: true })
      return database.prepare('SELECT 1 FROM events WHERE stream = ? AND revision = ?').get(stream, revision) !== undefined
    },
    close: async () => database?.close(),
  }
}

const openEsdbTarget = async (name: string, url: string, kind: string, close: () => Promise<void>): Promise<Target> => {
  const store = await openEsdbStoreWithoutProjections({ connectionString: url })
  await store.append(`unrelated${randomUUID()}`, [{ id: randomUUID(), type: 'Noted', data: {}, metadata: {} }], 'noStream')
  return {
    name,
    url,
    kind,
    open: async () => store,
    has: async (stream, from) => {
      for await (const _ of store.readStream(stream, { from, limit: 1 })) {
        return true
      }
      return false
    },
    close,
  }
}

const openTarget = async (): Promise<Target> => {
  if (engineUnderTest === 'sqlite') {
    return createSqliteTarget()
  }
  // Other tests store rooms on the same server.
  if (realServerUrl) {
    return openEsdbTarget('EventStoreDB', realServerUrl, `migrated${randomUUID().replaceAll('-', '')}`, async () => undefined)
  }
  const double = await startDouble()
  return openEsdbTarget('a protocol double of EventStoreDB', double.url, 'room', () => double.close())
}

it(
  'a migration that was killed twice completes and passes verification on the third run',
  async () => {
    const target = await openTarget()
    const file = await fillLedger(directory, eventCount, target.kind)
    const source = await openSqliteEventStore(file)
    const log = await readLogWithoutPositions(source, target.kind)
    await source.close()
    expect(log).toHaveLength(eventCount)

    const startTime = performance.now()
    for (const fraction of [0.2, 0.5]) {
      const { stream, revision } = log[Math.floor(eventCount * fraction)]!
      const run = runMigration(`sqlite:${file}`, target.url)
      // On a busy machine, a small migration could otherwise finish before the test checks its progress.
      if (eventCount < 10_000) {
        run.lowerPriority()
      }
      while (!run.hasEnded() && !(await target.has(stream, revision))) {
        await delay(10)
      }
      run.kill()
      expect(await run.ended).toEqual({
        code: null,
        stdout: '',
        stderr: expect.stringMatching(/^(?:(?:Counting|Comparing the target with the source|Copying): \d+ .*events, \d+\/s\n)+$/),
      })
    }
    const { code, stdout, stderr } = await runMigration(`sqlite:${file}`, target.url).ended
    const seconds = (performance.now() - startTime) / 1_000

    const [alreadyPresent, copied] = [/(\d+) already present/, /(\d+) events? copied/].map((pattern) => Number(pattern.exec(stdout)?.[1]))
    expect({ code, stderr, total: alreadyPresent! + copied! }).toMatchObject({ code: 0, total: eventCount })
    expect(alreadyPresent).toBeGreaterThan(eventCount * 0.5)
    expect(copied).toBeGreaterThan(0)
    expect(stdout).toMatch(new RegExp(`${eventCount} events  sha256 ([0-9a-f]{64})\\n.*${eventCount} events  sha256 \\1\\nVerified`))
    const store = await target.open()
    expect(await readLogWithoutPositions(store, target.kind)).toEqual(log)
    await store.close()
    await target.close()
    console.log(`migrate: ${eventCount} events to ${target.name} in three runs, killed twice: ${seconds.toFixed(1)} s\n${stderr}${stdout}`)
  },
  timeout,
)

it('the migration exits with an error that names the invalid option', async () => {
  const runFailingMigration = async (from: string, to: string, env?: Record<string, string>) => {
    const { code, stdout, stderr } = await runMigration(from, to, env).ended
    expect({ code, stdout }).toEqual({ code: 1, stdout: '' })
    expect(stderr).not.toMatch(/^\s+at /m)
    expect(stderr).not.toContain('hidden')
    return stderr
  }
  expect(await runFailingMigration(`sqlite:${directory}/none.db`, `sqlite:${directory}/b.db`)).toMatch(/--from .*no such file/)
  expect(await runFailingMigration('postgres://u:hidden@host', `sqlite:${directory}/b.db`)).toMatch(/^--from must be sqlite:PATH/)
  expect(await runFailingMigration(`sqlite:${directory}/none.db`, '')).toMatch(/--to/)
  expect(await runFailingMigration(`sqlite:${directory}/none.db`, '', { EVENT_STORE_URL: `sqlite:${directory}/none.db` })).toMatch(
    /same store/,
  )
})
