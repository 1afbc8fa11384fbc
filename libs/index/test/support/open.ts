import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import type { EventStore } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { openRoomIndex, type RoomIndex, type PageResult } from '../../src/index.js'
import type { RoomIndexOptions } from '../../src/open-room-index.js'
import { collectMessages } from '../../../../test/support/test-logger.js'

/** A folder that goes when the test is over. */
export const createTempDirectory = (): string => {
  const folder = mkdtempSync(join(tmpdir(), 'room-ledger-directory-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

export const openTempStore = async (path = join(createTempDirectory(), 'store.db')): Promise<EventStore> => {
  const store = await openSqliteEventStore(path)
  onTestFinished(() => store.close())
  return store
}

/** An index that follows the store; it stops when the test is over. */
export const startTestIndex = async (
  store: EventStore,
  options: Partial<RoomIndexOptions> = {},
): Promise<RoomIndex & { readonly messages: readonly string[] }> => {
  const messages: string[] = []
  const file = options.file ?? join(createTempDirectory(), 'directory.db')
  const directory = await openRoomIndex({ store, file, logger: collectMessages(messages), ...options })
  onTestFinished(() => directory.stop())
  await directory.start()
  return { ...directory, messages }
}

/** Insists that the index has everything. */
export const waitUntilCaughtUp = async (directory: RoomIndex): Promise<void> => expect(await directory.catchUp(50_000)).toBe(true)

export const itemsOf = <T>(page: PageResult<T>): readonly T[] => {
  if ('refused' in page) {
    throw new Error(page.refused)
  }
  return page.items
}

/** Turns all pages. */
export const readAllPages = <T>(ask: (cursor: string | undefined) => PageResult<T>): T[] => {
  const items: T[] = []
  let cursor: string | undefined
  do {
    const page = ask(cursor)
    items.push(...itemsOf(page))
    cursor = ('nextCursor' in page && page.nextCursor) || undefined
  } while (cursor !== undefined)
  return items
}
