import { realpathSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { createCompactedCopy } from '#store/sqlite-file'
import { readLastPositionFile } from './detect-loss.js'
import { createDamagedFileError } from './errors.js'
import { readStoreFormat } from './inspect-file.js'
import { checkIntegrity } from './integrity.js'
import { initialFormatVersion } from './schema.js'
import { assertStoreNotSplit } from './split-store.js'

/**
 * Copies a snapshot of a store into a single file, and checks every event in the copy. Another process may write to the store in the
 * meantime.
 *
 * @returns The number of events in the copy.
 * @throws UnusableStoreFileError if the source is not an intact store. The incomplete copy is left for the caller to delete.
 */
export const createVerifiedCopy = (from: string, to: string): Promise<number> =>
  verify(from, async () => {
    await createCompactedCopy(from, to, new AbortController().signal)
    return to
  })

/** Makes the same checks as `createVerifiedCopy`, without a copy. */
export const verifyStoreFile = (path: string): Promise<number> => verify(path, async () => path)

const verify = async (from: string, takeSnapshot: () => Promise<string>): Promise<number> => {
  const format = readStoreFormat(from)
  if (format === 'absent') {
    throw createDamagedFileError(from, 'it is missing or empty')
  }
  assertStoreNotSplit(realpathSync(from))
  // Read the last acknowledged position before copying, so that a complete copy is guaranteed to include that event.
  const head = readLastPositionFile(from)
  const path = await takeSnapshot()
  const corruption = checkIntegrity({ path, lacksChecksums: format < initialFormatVersion })
  if (corruption !== undefined) {
    throw createDamagedFileError(from, corruption)
  }
  using db = new DatabaseSync(path, { readOnly: true })
  const count = Number(db.prepare('SELECT coalesce(max(position), 0) AS count FROM events').get()?.['count'])
  if (typeof head === 'object' && count < head.position) {
    throw createDamagedFileError(from, `it ends at position ${count}, but events up to ${head.position} were acknowledged`)
  }
  return count
}
