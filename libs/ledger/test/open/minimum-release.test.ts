import { randomUUID } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { pino } from 'pino'
import { describe, expect, it, onTestFinished } from 'vitest'
import { openLedger } from '#ledger/open'
import { loadSettings } from '#platform/settings'
import { minimumReleaseStream, raiseMinimumRelease } from '#store'
import { buildTestSettings } from '../../../../test/support/service/test-settings.js'
import { openTestStore } from '../../../../test/support/service/test-store.js'

const legalHolds = { release: '0.3.0', feature: 'legal holds' }
const future = { release: '0.100.0', feature: 'time travel' }

const createLedger = async (engine: 'sqlite' | 'eventstoredb') => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-'))
  const testStore = await openTestStore(directory, engine)
  onTestFinished(async () => {
    await testStore.close()
    await rm(directory, { recursive: true })
  })
  // These tests make the ledger require a future release. All tests share a real server, so this ledger needs its own stream prefix.
  const prefix = engine === 'eventstoredb' && { EVENT_STORE_PREFIX: `mark${randomUUID().slice(0, 8)}` }
  const settings = loadSettings({ ...buildTestSettings(directory), ...testStore.env, ...prefix })
  return {
    open: async () => {
      const { store } = await openLedger(settings, pino({ enabled: false }))
      onTestFinished(() => store.close())
      return store
    },
    readFormat: () => {
      using db = new DatabaseSync(join(directory, 'room-ledger.db'), { readOnly: true })
      return db.prepare('PRAGMA user_version').get()!['user_version']
    },
  }
}

describe('the minimum-release mark', () => {
  it.each(['sqlite', 'eventstoredb'] as const)('only rises, and locks out older releases on %s', async (engine) => {
    const { open } = await createLedger(engine)
    for (const marks of [
      [legalHolds, legalHolds],
      [future, legalHolds],
    ]) {
      const store = await open()
      for (const mark of marks) {
        await raiseMinimumRelease(store, mark)
      }
      expect((await Array.fromAsync(store.readStream(minimumReleaseStream))).at(-1)!.data).toEqual(marks[0])
      await store.close()
    }
    await expect(open()).rejects.toMatchObject({ name: 'SettingsError', message: expect.stringMatching(/time travel.*0\.100\.0 or later/) })
  })

  it('makes a running instance unready, and stops its rewrites', async () => {
    const { open } = await createLedger('eventstoredb')
    const older = await open()
    await older.assertWritable()
    await raiseMinimumRelease(await open(), future)
    await expect(older.assertWritable()).rejects.toThrow('0.100.0 or later')
    await expect(older.rewrite([])).rejects.toThrow('0.100.0 or later')
  })

  it('moves a SQLite file to format 3, which survives a compaction and a write check', async () => {
    const { open, readFormat } = await createLedger('sqlite')
    await (await open()).close()
    const store = await open()
    await store.assertWritable()
    expect(readFormat()).toBe(2)
    await Promise.all([store.compact(), raiseMinimumRelease(store, legalHolds)])
    await store.close()
    await (await open()).assertWritable()
    expect(readFormat()).toBe(3)
  })
})
