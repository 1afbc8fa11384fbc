import { rm, writeFile } from 'node:fs/promises'
import { StoreUnavailable } from '#store'

/** More than a page: some limits let the first one through. */
const bytes = Buffer.alloc(64 * 1024)

const reasons: Readonly<Record<string, string>> = {
  ENOSPC: 'the disk is full',
  EDQUOT: 'the quota of the disk is used up',
  EFBIG: 'the limit for the size of files is reached',
  EROFS: 'the file system is read-only',
}

/**
 * Writes a small file beside the ledger and removes it. An append alone would not show that the disk is full: the write-ahead
 * log reuses its space for a while.
 * @throws StoreUnavailable
 */
export const assertDiskHasSpace = async (path: string): Promise<void> => {
  const file = `${path}-probe`
  try {
    await writeFile(file, bytes, { mode: 0o600 })
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException
    throw new StoreUnavailable(`SQLite store: ${reasons[code] ?? message}`, { cause: error })
  } finally {
    await rm(file, { force: true }).catch(() => undefined)
  }
}
