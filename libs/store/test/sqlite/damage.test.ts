import { copyFileSync, existsSync, readFileSync, rmSync, statSync, truncateSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, it, onTestFinished } from 'vitest'
import { appendOk, collect, numberedEvent, numberedEvents } from '../store-fixture.js'
import { openStoreFile } from '../../src/sqlite/open-file.js'
import { openSqliteEventLog, openSqliteEventStore } from '../../src/sqlite/index.js'
import { createSqliteEventStore } from '../../src/sqlite/sqlite-event-store.js'
import { createFilledStore } from './filled-store.js'
import { createDirectoryForTest } from './temporary-directory.js'
import { collectMessages } from '../../../../test/support/test-logger.js'

const alter = (path: string, sql: string) => {
  using db = new DatabaseSync(path)
  // What damage does knows no rules.
  db.exec(`PRAGMA ignore_check_constraints = ON; ${sql}`)
}
const contents = (path: string) =>
  ['', '-wal', '-head'].map((suffix) => (existsSync(path + suffix) ? readFileSync(path + suffix).toString('base64') : ''))

const wounds: readonly { name: string; hurt: (path: string) => void; says: RegExp }[] = [
  {
    name: 'an altered event',
    hurt: (path) => alter(path, `UPDATE events SET data = replace(data, '7', '8') WHERE position = 8`),
    says: /the event at position 8 is not as it was written/,
  },
  { name: 'an event that is gone', hurt: (path) => alter(path, 'DELETE FROM events WHERE position = 8'), says: /position 8 is missing/ },
  {
    name: 'a missing end',
    hurt: (path) => alter(path, 'DELETE FROM events WHERE position > 30'),
    says: /it ends at position 30, but events up to 40 were acknowledged/,
  },
  { name: 'a file of nothing', hurt: (path) => truncateSync(path), says: /nothing in it, but .*store\.db-head counts 40 events/ },
  { name: 'a file that is gone', hurt: (path) => rmSync(path), says: /nothing in it, but .*store\.db-head counts 40 events/ },
  { name: 'a file cut in its middle', hurt: (path) => truncateSync(path, 8192), says: /is damaged/ },
  {
    name: 'a head that makes no sense',
    hurt: (path) => writeFileSync(`${path}-head`, '41 7\n'),
    says: /does not say how far .*store\.db has/,
  },
]

describe('a damaged file', () => {
  it.each(wounds)('$name: refused with the remedy, and left as it is', async ({ hurt, says }) => {
    const path = await createFilledStore()
    hurt(path)
    const before = contents(path)
    for (const _ of [1, 2]) {
      await expect(openSqliteEventStore(path)).rejects.toMatchObject({
        name: 'StoreFileRefused',
        reason: 'damaged',
        message: expect.stringMatching(new RegExp(`${path}.*${says.source}.*backup`)),
      })
    }
    expect(contents(path)).toEqual(before)
  })

  it('an end that only the write-ahead log had, and has no more: refused, and the log is left as it is', async () => {
    const path = join(createDirectoryForTest(), 'store.db')
    const store = await openSqliteEventStore(path)
    onTestFinished(() => store.close())
    await appendOk(store, 'room-1', numberedEvents(20))
    const copy = `${path}-copy.db`
    for (const suffix of ['', '-wal', '-head']) {
      copyFileSync(path + suffix, copy + suffix)
    }
    const log = readFileSync(`${copy}-wal`)
    log[log.length - 100]! ^= 4
    writeFileSync(`${copy}-wal`, log)
    await expect(openSqliteEventStore(copy)).rejects.toMatchObject({
      reason: 'damaged',
      message: expect.stringMatching(/but events up to 20 were acknowledged/),
    })
    expect(readFileSync(`${copy}-wal`).equals(log)).toBe(true)
  })

  it('the head of another ledger beside it: refused', async () => {
    const [path, other] = [await createFilledStore(), await createFilledStore()]
    copyFileSync(`${other}-head`, `${path}-head`)
    await expect(openSqliteEventStore(path)).rejects.toMatchObject({
      message: expect.stringMatching(/position 40 is not the one that was acknowledged/),
    })
  })

  it('a copy without its head is opened, and gets one', async () => {
    const path = await createFilledStore()
    rmSync(`${path}-head`)
    await (await openSqliteEventStore(path)).close()
    alter(path, 'DELETE FROM events WHERE position > 30')
    await expect(openSqliteEventStore(path)).rejects.toMatchObject({ reason: 'damaged' })
  })
})

describe('a file that was closed in good order', () => {
  const loseABit = (path: string) => {
    const { mtime } = statSync(path)
    alter(path, `UPDATE events SET type = 'Other' WHERE position = 8`)
    // A disk that loses something does not say when.
    utimesSync(path, mtime, mtime)
  }

  it('is opened without looking through it; what its disk has lost is found later, ends the store, and is refused from then on', async () => {
    const path = await createFilledStore()
    loseABit(path)
    const logged: string[] = []
    const patience = { maxInlineBytes: Infinity, waitMs: 0 }
    const store = await openSqliteEventStore({ path, patience, logger: collectMessages(logged) })
    await expect.poll(() => logged).toEqual([expect.stringMatching(/position 8 is not as it was written/)])
    await store.close()
    await expect(openSqliteEventStore(path)).rejects.toMatchObject({ reason: 'damaged' })
  })

  it('is looked through at once when another file has taken its place', async () => {
    const [path, other] = [await createFilledStore(), await createFilledStore()]
    alter(other, `UPDATE events SET type = 'Other' WHERE position = 8`)
    for (const suffix of ['', '-head']) {
      copyFileSync(other + suffix, path + suffix)
    }
    await expect(openSqliteEventStore(path)).rejects.toMatchObject({ reason: 'damaged' })
  })
})

describe('a large file', () => {
  it('is looked through in a thread, and refused as a small one', async () => {
    const patience = { maxInlineBytes: 0, waitMs: 30_000 }
    const path = await createFilledStore({ patience })
    await (await openSqliteEventStore({ path, patience })).close()
    alter(path, 'UPDATE events SET metadata = data WHERE position = 8')
    await expect(openSqliteEventStore({ path, patience })).rejects.toMatchObject({
      reason: 'damaged',
      message: expect.stringMatching(/position 8 is not as/),
    })
  })

  it('whose search takes long is opened meanwhile; what is found ends the store and is logged', async () => {
    const path = await createFilledStore()
    alter(path, `UPDATE events SET type = 'Other' WHERE position = 8`)
    const logged: string[] = []
    const store = await openSqliteEventStore({ path, patience: { maxInlineBytes: 0, waitMs: 0 }, logger: collectMessages(logged) })
    onTestFinished(() => store.close())
    await expect.poll(() => logged).toEqual([expect.stringMatching(/position 8 is not as it was written.*docs\/how-to/)])
    const away = { name: 'StoreUnavailable', message: expect.stringMatching(/damaged/) }
    await expect(store.head()).rejects.toMatchObject(away)
    await expect(store.append('room-1', [numberedEvent()], 'any')).rejects.toMatchObject(away)
  })
})

describe('damage that comes while the store is at work', () => {
  it.each([
    ['an event read in its stream', (path: string) => alter(path, `UPDATE events SET id = 'x' WHERE position = 8`), 'stream'],
    ['an event read in the log', (path: string) => alter(path, `UPDATE events SET stream = 'room-9' WHERE position = 8`), 'log'],
    ['an event that is gone', (path: string) => alter(path, 'DELETE FROM events WHERE position = 8'), 'stream'],
    ['an event that is gone from the log', (path: string) => alter(path, 'DELETE FROM events WHERE position = 8'), 'log'],
  ])('%s: no answer rather than a wrong one', async (_, hurt, where) => {
    const path = await createFilledStore()
    const logged: string[] = []
    const store = createSqliteEventStore(await openStoreFile(path), { logger: collectMessages(logged) })
    onTestFinished(() => store.close())
    hurt(path)
    const reading = collect(where === 'log' ? store.readAll() : store.readStream('room-1'))
    await expect(reading).rejects.toMatchObject({ message: expect.stringMatching(/position (8|9)/) })
    await expect(reading).rejects.toHaveProperty('name', 'StoreUnavailable')
    expect(logged).toHaveLength(1)
  })
})

describe('damage that another thread finds', () => {
  it('given a log that is read beside the store, when the damage shows there, then the store answers no more either', async () => {
    const path = await createFilledStore()
    const logged: string[] = []
    const store = createSqliteEventStore(await openStoreFile(path), { logger: collectMessages(logged) })
    onTestFinished(() => store.close())
    const log = openSqliteEventLog(path)
    onTestFinished(() => log.close())
    alter(path, 'DELETE FROM events WHERE position = 8')
    await expect(collect(log.readAll())).rejects.toThrow(/position 9/)
    await expect.poll(() => logged).toEqual([expect.stringMatching(/position 9/)])
    await expect(store.append('room-1', [numberedEvent()], 'any')).rejects.toHaveProperty('name', 'StoreUnavailable')
  })
})

describe('a file of format 1', () => {
  const asFormat1 = (path: string) => {
    alter(path, 'ALTER TABLE events DROP COLUMN checksum; PRAGMA user_version = 1')
    rmSync(`${path}-head`)
  }

  it('is brought up to date, with every event as it was, and protected from then on', async () => {
    const path = await createFilledStore()
    const before = await openSqliteEventStore(path)
    const events = await collect(before.readAll())
    await before.close()
    asFormat1(path)
    const store = await openSqliteEventStore(path)
    expect(await collect(store.readAll())).toEqual(events)
    await appendOk(store, 'room-1', [numberedEvent(99)])
    await store.close()
    alter(path, `UPDATE events SET type = 'Other' WHERE position = 8`)
    await expect(openSqliteEventStore(path)).rejects.toMatchObject({
      reason: 'damaged',
      message: expect.stringMatching(/position 8 is not as it was written/),
    })
  })

  it.each([
    ['a hole', 'DELETE FROM events WHERE position = 8'],
    ['JSON that is none', `UPDATE events SET data = '{' WHERE position = 8`],
  ])('with %s is refused, not blessed', async (_, sql) => {
    const path = await createFilledStore()
    asFormat1(path)
    alter(path, sql)
    await expect(openSqliteEventStore(path)).rejects.toMatchObject({ reason: 'damaged', message: expect.stringMatching(/position 8/) })
  })
})
