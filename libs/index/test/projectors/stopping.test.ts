import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, it, vi } from 'vitest'
import { openRoomIndex } from '../../src/index.js'
import { createTempDirectory, startTestIndex, openTempStore } from '../support/open.js'

const oneHourMs = 3_600_000

describe('stopping the index', () => {
  it('immediately resolves pending waitFor calls to false', async () => {
    const store = await openTempStore()
    const roomIndex = await startTestIndex(store)
    const pendingWait = roomIndex.waitFor((await store.head()) + 9n, oneHourMs)
    await roomIndex.stop()
    expect(await pendingWait).toBe(false)
  })

  it('immediately resolves later waitFor calls to false', async () => {
    const store = await openTempStore()
    const roomIndex = await startTestIndex(store)
    await roomIndex.stop()
    expect(await roomIndex.waitFor((await store.head()) + 9n, oneHourMs)).toBe(false)
  })

  it('resolves pending waitFor calls even if a read from the event store hangs', async () => {
    const store = await openTempStore()
    let release = (): void => {}
    const hangingRead = new Promise<readonly never[]>((resolve) => (release = () => resolve([])))
    const roomIndex = await startTestIndex({
      ...store,
      async *follow() {
        yield* await hangingRead
      },
    })
    const pendingWait = roomIndex.waitFor(9n, oneHourMs)
    const stopped = roomIndex.stop()
    expect(await pendingWait).toBe(false)
    release()
    await stopped
  })

  it('stops cleanly after a rebuild fails to create the file', async () => {
    const store = await openTempStore()
    const file = join(createTempDirectory(), 'directory.db')
    const roomIndex = await openRoomIndex({ store, file })
    rmSync(file)
    mkdirSync(file)
    await expect(roomIndex.rebuild()).rejects.toThrow()
    await roomIndex.stop()
    await expect(roomIndex.stop()).resolves.toBeUndefined()
  })

  it('leaves no database open when the tables cannot be created', async () => {
    const store = await openTempStore()
    const databases: DatabaseSync[] = []
    const exec = vi.spyOn(DatabaseSync.prototype, 'exec').mockImplementation(function (this: DatabaseSync, sql: string) {
      databases.push(this)
      if (sql.startsWith('BEGIN')) {
        throw new Error('the disk is full')
      }
    })
    try {
      await expect(openRoomIndex({ store, file: join(createTempDirectory(), 'directory.db') })).rejects.toThrow('the disk is full')
    } finally {
      exec.mockRestore()
    }
    expect(databases.length).toBeGreaterThan(0)
    expect(databases.filter(({ isOpen }) => isOpen)).toEqual([])
  })
})
