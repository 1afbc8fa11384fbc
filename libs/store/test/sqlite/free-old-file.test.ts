import { linkSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect, it, onTestFinished } from 'vitest'
import { openSqliteEventStore } from '../../src/sqlite/index.js'
import { appendOk, collect, numberedEvent } from '../support/store-fixture.js'
import { createDirectoryForTest } from './temporary-directory.js'

/** The tests find the unlinked file among the open descriptors. On macOS, `stat` fails for some entries of /dev/fd. */
const isLinux = process.platform === 'linux'
const eventCount = 100
const eventBytes = 400_000

const openLargeStore = async () => {
  const path = join(createDirectoryForTest(), 'store.db')
  const store = await openSqliteEventStore(path)
  onTestFinished(() => store.close())
  for (let n = 0; n < eventCount; n += 1) {
    await appendOk(store, 'room-a', [numberedEvent(n, { data: { text: 'x'.repeat(eventBytes) } })], 'any')
  }
  const { dev, ino } = statSync(path)
  /** Returns the size of the original file once for each descriptor that this process has for it. */
  const listOpenSizes = () =>
    readdirSync('/dev/fd')
      .map((fd) => statSync(`/dev/fd/${fd}`, { throwIfNoEntry: false }))
      .flatMap((file) => (file?.dev === dev && file.ino === ino ? file.size : []))
  return { path, store, listOpenSizes }
}

it.runIf(isLinux)(
  'frees a large replaced file that another connection keeps open, and still tells that connection to reopen it',
  async () => {
    const { path, store, listOpenSizes } = await openLargeStore()
    const other = new DatabaseSync(path, { readOnly: true })
    const count = () => other.prepare('SELECT count(*) AS count FROM events').get().count
    expect(count()).toBe(eventCount)

    await store.compact()

    await expect.poll(() => Math.max(...listOpenSizes())).toBe(16 * 1024 * 1024)
    expect(count).toThrow('so reopen it')
    other.close()
    await expect.poll(listOpenSizes).toEqual([])
    expect((await collect(store.readAll())).length).toBe(eventCount)
  },
)

it.runIf(isLinux)('does not shrink a replaced file that has another hard link', async () => {
  const { path, store, listOpenSizes } = await openLargeStore()
  linkSync(path, `${path}.kept`)

  await store.compact()

  await expect.poll(listOpenSizes).toEqual([])
  expect(statSync(`${path}.kept`).size).toBeGreaterThan(eventCount * eventBytes)
})
