import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import type { EventStore } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { openRoomIndex, type RoomIndex, type PageResult } from '../../src/index.js'
import type { RoomIndexOptions } from '../../src/open-room-index.js'
import { collectMessages } from '../../../../test/support/service/test-logger.js'

/** Creates a directory that is deleted when the test ends. */
export const createTempDirectory = (): string => {
  const tempDir = mkdtempSync(join(tmpdir(), 'room-ledger-directory-'))
  onTestFinished(() => rmSync(tempDir, { recursive: true, force: true }))
  return tempDir
}

export const openTempStore = async (path = join(createTempDirectory(), 'store.db')): Promise<EventStore> => {
  const store = await openSqliteEventStore(path)
  onTestFinished(() => store.close())
  return store
}

/** Starts an index that follows the store and is stopped when the test ends. */
export const startTestIndex = async (
  store: EventStore,
  options: Partial<RoomIndexOptions> = {},
): Promise<RoomIndex & { readonly messages: readonly string[] }> => {
  const messages: string[] = []
  const file = options.file ?? join(createTempDirectory(), 'directory.db')
  const roomIndex = await openRoomIndex({ store, file, logger: collectMessages(messages), ...options })
  onTestFinished(() => roomIndex.stop())
  await roomIndex.start()
  return { ...roomIndex, messages }
}

/** Waits for the index to catch up, and fails the test if it does not. */
export const waitUntilCaughtUp = async (roomIndex: RoomIndex): Promise<void> => expect(await roomIndex.catchUp(50_000)).toBe(true)

export const getPageItems = <T>(page: PageResult<T>): readonly T[] => {
  if ('refused' in page) {
    throw new Error(page.refused)
  }
  return page.items
}

/** Returns the items of all pages. */
export const readAllPages = <T>(readPage: (cursor: string | undefined) => PageResult<T>): T[] => {
  const items: T[] = []
  let cursor: string | undefined
  do {
    const page = readPage(cursor)
    items.push(...getPageItems(page))
    cursor = ('nextCursor' in page && page.nextCursor) || undefined
  } while (cursor !== undefined)
  return items
}
