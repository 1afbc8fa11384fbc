import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, it, vi } from 'vitest'
import { getInboxPath, Inbox, InboxInUseError, listDamagedInboxFiles, readInboxBacklog } from '#ledger/inbox'
import { findFilesContaining } from '../../../../test/support/checks/file-search.js'
import { buildCreateCallback } from '../../../../test/support/steps/on-air-steps.js'
import { collectMessages } from '../../../../test/support/service/test-logger.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { openInboxFile } from '../../src/inbox/inbox-file.js'
import { addUnevenEntries, findOldestTrace } from './inbox-traces.js'
import { createDataDir, openIntake } from './intake-fixture.js'

const count = 200
const create = (index: number) => buildCreateCallback(`live_host-${index}.`, `host-${index}.`, Date.now())

const fillInbox = async () => {
  const dataDir = createDataDir()
  const instance = openIntake(dataDir)
  await Promise.all(Array.from({ length: count }, (_, index) => instance.send(create(index), { request: { query: '', headers: {} } })))
  return { ...instance, dataDir, path: getInboxPath(dataDir) }
}

describe('the inbox file', () => {
  it("flushes through the drive's cache, which macOS does only on request", () => {
    using db = openInboxFile(getInboxPath(createDataDir()))

    expect(db.prepare('PRAGMA fullfsync').get()).toEqual({ fullfsync: 1 })
  })

  it('has no trace of a removed callback while others still wait', async () => {
    const { inbox, dataDir } = await fillInbox()
    for (let removed = 30; removed < count; removed += 30) {
      inbox.removeThrough(removed)

      expect(findOldestTrace(dataDir)).toBe(removed)
    }
    inbox.removeThrough(count)
    expect(findFilesContaining(dataDir, 'host-')).toEqual([])
  })

  it.each([38, 42, 47])('has no trace of a removed callback that SQLite had moved to another page (seed %i)', async (seed) => {
    const dataDir = createDataDir()
    const { inbox } = openIntake(dataDir)
    await addUnevenEntries(inbox, count, seed)

    for (const removed of [20, 40, 60]) {
      inbox.removeThrough(removed)

      expect(findOldestTrace(dataDir)).toBe(removed)
      expect(inbox.readOldest(count)).toHaveLength(count - removed)
    }
  })

  it('is still drained if the disk is too full to rewrite it', async () => {
    const { inbox, intake, start, messages } = await fillInbox()
    const store = createMemoryStore()
    using _fullDisk = vi.spyOn(DatabaseSync.prototype, 'exec').mockImplementation(function (this: DatabaseSync, sql) {
      if (sql === 'VACUUM') {
        throw new Error('database or disk is full')
      }
      this.prepare(sql).run()
    })
    expect(() => inbox.removeFragments()).toThrow('the inbox cannot be written')

    start(store)
    await intake.flush()

    expect(await Array.fromAsync(store.readAll())).toHaveLength(count)
    expect(messages.join()).toContain('Fragments of drained callbacks')
  })

  it('is closed with a warning if callbacks still wait', async () => {
    const { inbox, dataDir } = await fillInbox()
    await inbox.close()
    const messages: string[] = []

    await new Inbox({ dataDir, maxBytes: 0, logger: collectMessages(messages) }).close()

    expect(messages).toEqual([expect.stringContaining(`backlog in the inbox (callbacks waiting: ${count})`)])
  })

  it('can be counted, but not opened, while it is in use', async () => {
    const { dataDir } = await fillInbox()

    expect(readInboxBacklog(dataDir).waiting).toBe(count)
    expect(() => openIntake(dataDir)).toThrow(InboxInUseError)
  })

  it('is written again if it is deleted while in use', async () => {
    const { dataDir, path, send } = await fillInbox()

    rmSync(path)
    await send(create(count))

    expect(readInboxBacklog(dataDir).waiting).toBe(count + 1)
  })

  const findPage = (bytes: Buffer): number => bytes.indexOf('host-100.\\"') & ~4095
  it.each<[string, (bytes: Buffer) => Buffer, number]>([
    ['one byte changed', (bytes) => bytes.fill('X', bytes.indexOf('host-100.\\"'), bytes.indexOf('host-100.\\"') + 1), count - 1],
    ['one page overwritten', (bytes) => bytes.fill(255, findPage(bytes), findPage(bytes) + 4096), count - 10],
    ['its end cut off', (bytes) => bytes.subarray(0, findPage(bytes)), 90],
    ['its header overwritten', (bytes) => bytes.fill(255, 0, 100), 0],
  ])('is reported, salvaged, and kept with %s', async (_, damage, minSalvaged) => {
    const { dataDir, path, close } = await fillInbox()
    await close()
    writeFileSync(path, damage(readFileSync(path)))

    const store = createMemoryStore()
    const { send, start, intake, messages } = openIntake(dataDir)
    await send(create(count))
    start(store)
    await intake.flush()

    const owners = await Array.fromAsync(store.readAll(), ({ data }) => data['owner'])
    expect(owners.length).toBeGreaterThan(minSalvaged)
    expect(owners).not.toContain('host-100.')
    expect(owners.at(-1)).toBe(`host-${count}.`)
    const [damagedFile] = listDamagedInboxFiles(dataDir)
    expect(messages.join()).toContain(`moved to ${join(dataDir, damagedFile!)}`)
  })

  it('is reported if it was emptied', async () => {
    const { dataDir, path, close } = await fillInbox()
    await close()
    writeFileSync(path, '')

    expect(openIntake(dataDir).messages.join()).toContain('has 0 bytes')
  })
})
