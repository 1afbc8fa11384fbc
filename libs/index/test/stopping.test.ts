import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, it, vi } from 'vitest'
import { openRoomIndex } from '../src/index.js'
import { createTempDirectory, startTestIndex, openTempStore } from './support/open.js'

const anHour = 3_600_000

describe('stopping', () => {
  it('given somebody who waits for what will not come, when the index stops, then the wait is over at once', async () => {
    const store = await openTempStore()
    const directory = await startTestIndex(store)
    const waiting = directory.waitFor((await store.head()) + 9n, anHour)
    await directory.stop()
    expect(await waiting).toBe(false)
  })

  it('given a stopped index, when it is waited for, then the answer comes at once', async () => {
    const store = await openTempStore()
    const directory = await startTestIndex(store)
    await directory.stop()
    expect(await directory.waitFor((await store.head()) + 9n, anHour)).toBe(false)
  })

  it('given a batch that hangs at the store, when the index stops, then those who wait are free before it ends', async () => {
    const store = await openTempStore()
    let letGo = (): void => {}
    const hanging = new Promise<readonly never[]>((resolve) => (letGo = () => resolve([])))
    const directory = await startTestIndex({
      ...store,
      async *follow() {
        yield* await hanging
      },
    })
    const waiting = directory.waitFor(9n, anHour)
    const stopped = directory.stop()
    expect(await waiting).toBe(false)
    letGo()
    await stopped
  })

  it('given a rebuild that could not make the file, when the index stops, then it stops', async () => {
    const store = await openTempStore()
    const file = join(createTempDirectory(), 'directory.db')
    const directory = await openRoomIndex({ store, file })
    rmSync(file)
    mkdirSync(file)
    await expect(directory.rebuild()).rejects.toThrow()
    await directory.stop()
    await expect(directory.stop()).resolves.toBeUndefined()
  })

  it('given tables that cannot be made, when the index is opened, then it fails and leaves no file open', async () => {
    const store = await openTempStore()
    const opened: DatabaseSync[] = []
    const exec = vi.spyOn(DatabaseSync.prototype, 'exec').mockImplementation(function (this: DatabaseSync, sql: string) {
      opened.push(this)
      if (sql.startsWith('BEGIN')) {
        throw new Error('the disk is full')
      }
    })
    try {
      await expect(openRoomIndex({ store, file: join(createTempDirectory(), 'directory.db') })).rejects.toThrow('the disk is full')
    } finally {
      exec.mockRestore()
    }
    expect(opened.length).toBeGreaterThan(0)
    expect(opened.filter(({ isOpen }) => isOpen)).toEqual([])
  })
})
