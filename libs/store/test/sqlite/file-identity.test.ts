import { execFileSync } from 'node:child_process'
import { copyFileSync, readdirSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { StoreUnavailable } from '#store'
import { appendOk, collect, numberedEvent } from '../store-fixture.js'
import { openSqliteEventStore } from '../../src/sqlite/index.js'
import { createDirectoryForTest } from './temporary-directory.js'
import { collectMessages } from '../../../../test/support/test-logger.js'

/** A file that is lost is noticed after 200 ms at the latest. */
const aMoment = 250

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

describe('a file that is lost while it is open', () => {
  it.each<{ name: string; lose: (path: string, link: string) => void; says: RegExp; linked?: boolean }>([
    { name: 'deleted', lose: (path) => rmSync(path), says: /store\.db was deleted, .*see docs\/how-to/ },
    { name: 'moved', lose: (path) => renameSync(path, `${path}.old`), says: /store\.db was deleted, moved/ },
    {
      name: 'replaced by a copy',
      lose: (path) => {
        copyFileSync(path, `${path}.copy`)
        renameSync(`${path}.copy`, path)
      },
      says: /store\.db was deleted, moved or replaced/,
    },
    { name: 'without its write-ahead log', lose: (path) => rmSync(`${path}-wal`), says: /-wal was deleted, .*Stop the service/ },
    { name: 'behind a link that leads elsewhere', lose: (_, link) => rmSync(link), says: /link\.db was deleted/, linked: true },
  ])('given one that is $name, then nothing is promised any more, reads go on, and it is reported once', async ({ lose, says, linked }) => {
    const { path, link, store, logged } = await openForTest(linked)
    lose(path, link)
    await sleep(aMoment)
    const attempts = [
      store.append('room-1', [numberedEvent(2)], 'any'),
      store.append('room-1', [numberedEvent(3)], 0),
      store.assertWritable(),
    ]
    for (const outcome of await Promise.allSettled(attempts)) {
      expect(outcome).toMatchObject({ status: 'rejected', reason: expect.any(StoreUnavailable) })
    }
    expect((await collect(store.readAll())).map(({ data }) => data['n'])).toEqual([1])
    expect(logged).toEqual([expect.stringMatching(says)])
  })

  it('given one that is put back, then it goes on with what it had', async () => {
    const { path, store } = await openForTest()
    renameSync(path, `${path}.away`)
    await sleep(aMoment)
    await expect(store.append('room-1', [numberedEvent(2)], 'any')).rejects.toThrow(StoreUnavailable)
    renameSync(`${path}.away`, path)
    await appendOk(store, 'room-1', [numberedEvent(3)], 0)
    await store.assertWritable()
  })

  it.runIf(process.platform === 'linux')(
    'given one that is deleted with all beside it, when it is copied out of the process as documented, then nothing is missing',
    async () => {
      const { directory, path, store } = await openForTest()
      for (const end of ['', '-wal', '-shm', '-head', '-lock']) {
        rmSync(`${path}${end}`)
      }
      const page = readFileSync('docs/how-to/repair-a-damaged-store.md', 'utf8')
      const commands = /```sh\n( *mkdir rescued.*?)```/s.exec(page)![1]!
      execFileSync('sh', ['-c', commands.replace('PID', String(process.pid)).replaceAll('room-ledger.db', 'store.db')], { cwd: directory })
      const rescued = await openSqliteEventStore(join(directory, 'rescued', 'store.db'))
      onTestFinished(() => rescued.close())
      expect((await collect(rescued.readAll())).map(({ data }) => data['n'])).toEqual([1])
      await store.close()
    },
  )

  it('given a write-ahead log that is deleted, when the store is closed and opened again, then nothing is missing', async () => {
    const { path, store } = await openForTest()
    rmSync(`${path}-wal`)
    await store.close()
    const again = await openSqliteEventStore(path)
    onTestFinished(() => again.close())
    expect((await collect(again.readAll())).map(({ data }) => data['n'])).toEqual([1])
  })
})

describe('a write that is tried', () => {
  it('given a store that nothing was written to of late, then it leaves the log and the folder as they were', async () => {
    const { directory, store } = await openForTest()
    const before = readdirSync(directory)
    await sleep(2_100)
    await store.assertWritable()
    expect(readdirSync(directory)).toEqual(before)
    expect(await store.head()).toBe(1n)
  })
})
