import { execFileSync } from 'node:child_process'
import { copyFileSync, readdirSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { StoreUnavailableError } from '#store'
import { appendOk, collect, numberedEvent } from '../support/store-fixture.js'
import { openSqliteEventStore } from '../../src/sqlite/index.js'
import { createDirectoryForTest } from './temporary-directory.js'
import { collectMessages } from '../../../../test/support/service/test-logger.js'

/** The store notices a lost file within 200 ms. */
const detectionDelayMs = 250

const openForTest = async (makeLink = false) => {
  const directory = createDirectoryForTest()
  const path = join(directory, 'store.db')
  const link = join(directory, 'link.db')
  if (makeLink) {
    symlinkSync(path, link)
  }
  const logged: string[] = []
  const store = await openSqliteEventStore({ path: makeLink ? link : path, logger: collectMessages(logged) })
  onTestFinished(() => store.close())
  await appendOk(store, 'room-1', [numberedEvent(1)])
  return { directory, path, link, logged, store }
}

describe('the store, when its database file is deleted or moved while open', () => {
  it.each<{ name: string; lose: (path: string, link: string) => void; expectedMessage: RegExp; linked?: boolean }>([
    { name: 'deleted', lose: (path) => rmSync(path), expectedMessage: /store\.db was deleted, .*See docs\/how-to/ },
    { name: 'moved', lose: (path) => renameSync(path, `${path}.old`), expectedMessage: /store\.db was deleted, moved/ },
    {
      name: 'replaced by a copy',
      lose: (path) => {
        copyFileSync(path, `${path}.copy`)
        renameSync(`${path}.copy`, path)
      },
      expectedMessage: /store\.db was deleted, moved or replaced/,
    },
    { name: 'missing its write-ahead log', lose: (path) => rmSync(`${path}-wal`), expectedMessage: /-wal was deleted, .*Stop the service/ },
    {
      name: 'no longer reachable through its symbolic link',
      lose: (_, link) => rmSync(link),
      expectedMessage: /link\.db was deleted/,
      linked: true,
    },
  ])('rejects writes, allows reads, and logs one error when the file is $name', async ({ lose, expectedMessage, linked }) => {
    const { path, link, store, logged } = await openForTest(linked)
    lose(path, link)
    await sleep(detectionDelayMs)
    const attempts = [
      store.append('room-1', [numberedEvent(2)], 'any'),
      store.append('room-1', [numberedEvent(3)], 0),
      store.assertWritable(),
    ]
    for (const outcome of await Promise.allSettled(attempts)) {
      expect(outcome).toMatchObject({ status: 'rejected', reason: expect.any(StoreUnavailableError) })
    }
    expect((await collect(store.readAll())).map(({ data }) => data['n'])).toEqual([1])
    expect(logged).toEqual([expect.stringMatching(expectedMessage)])
  })

  it('accepts writes again when the file is moved back', async () => {
    const { path, store } = await openForTest()
    renameSync(path, `${path}.away`)
    await sleep(detectionDelayMs)
    await expect(store.append('room-1', [numberedEvent(2)], 'any')).rejects.toThrow(StoreUnavailableError)
    renameSync(`${path}.away`, path)
    await appendOk(store, 'room-1', [numberedEvent(3)], 0)
    await store.assertWritable()
  })

  it.runIf(process.platform === 'linux')(
    'can be recovered from the running process with the documented commands, even if all its files were deleted',
    async () => {
      const { directory, path, store } = await openForTest()
      for (const suffix of ['', '-wal', '-shm', '-head', '-lock']) {
        rmSync(`${path}${suffix}`)
      }
      const page = readFileSync('docs/how-to/repair-a-damaged-store.md', 'utf8')
      const commands = /```sh\n( *mkdir rescued.*?)```/s.exec(page)![1]!
      const script = `systemctl() { echo ${process.pid}; }\n${commands.replaceAll('room-ledger.db', 'store.db')}`
      execFileSync('sh', ['-c', script], { cwd: directory })
      const rescuedStore = await openSqliteEventStore(join(directory, 'rescued', 'store.db'))
      onTestFinished(() => rescuedStore.close())
      expect((await collect(rescuedStore.readAll())).map(({ data }) => data['n'])).toEqual([1])
      await store.close()
    },
  )

  it('loses no events if the write-ahead log is deleted and the store is then closed and reopened', async () => {
    const { path, store } = await openForTest()
    rmSync(`${path}-wal`)
    await store.close()
    const reopenedStore = await openSqliteEventStore(path)
    onTestFinished(() => reopenedStore.close())
    expect((await collect(reopenedStore.readAll())).map(({ data }) => data['n'])).toEqual([1])
  })
})

describe('assertWritable', () => {
  it('leaves no event or file behind when it makes a test write', async () => {
    const { directory, store } = await openForTest()
    const before = readdirSync(directory)
    await sleep(2_100)
    await store.assertWritable()
    expect(readdirSync(directory)).toEqual(before)
    expect(await store.head()).toBe(1n)
  })
})
