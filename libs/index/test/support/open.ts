import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import type { EventStore } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { openDirectory, type Directory, type Listed } from '../../src/index.js'
import type { DirectoryOptions } from '../../src/open-directory.js'
import { collectMessages } from '../../../../test/support/test-logger.js'

/** A folder that goes when the test is over. */
export const folderForTest = (): string => {
  const folder = mkdtempSync(join(tmpdir(), 'room-ledger-directory-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

export const storeForTest = async (path = join(folderForTest(), 'store.db')): Promise<EventStore> => {
  const store = await openSqliteEventStore(path)
  onTestFinished(() => store.close())
  return store
}

/** An index that follows the store; it stops when the test is over. */
export const following = async (
  store: EventStore,
  options: Partial<DirectoryOptions> = {},
): Promise<Directory & { readonly messages: readonly string[] }> => {
  const messages: string[] = []
  const file = options.file ?? join(folderForTest(), 'directory.db')
  const directory = await openDirectory({ store, file, logger: collectMessages(messages), ...options })
  onTestFinished(() => directory.stop())
  await directory.start()
  return { ...directory, messages }
}

/** Insists that the index has everything. */
export const caughtUp = async (directory: Directory): Promise<void> => expect(await directory.catchUp(50_000)).toBe(true)

export const itemsOf = <T>(page: Listed<T>): readonly T[] => {
  if ('refused' in page) throw new Error(page.refused)
  return page.items
}

/** Turns all pages. */
export const everyPage = <T>(ask: (cursor: string | undefined) => Listed<T>): T[] => {
  const items: T[] = []
  let cursor: string | undefined
  do {
    const page = ask(cursor)
    items.push(...itemsOf(page))
    cursor = ('nextCursor' in page && page.nextCursor) || undefined
  } while (cursor !== undefined)
  return items
}
