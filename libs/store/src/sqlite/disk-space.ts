import { rm, writeFile } from 'node:fs/promises'
import { StoreUnavailableError } from '#store'

/** The content of the test file. It is larger than one page, because some disk limits still allow a file's first page to be written. */
const probeContent = Buffer.alloc(64 * 1024)

const reasonsByErrorCode: Readonly<Record<string, string>> = {
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk quota is exceeded',
  EFBIG: 'the file size limit is exceeded',
  EROFS: 'the file system is read-only',
}

/**
 * Writes a small file next to the database, then deletes it. An append alone would not reveal a full disk, because the write-ahead log
 * can reuse its existing space for a while.
 *
 * @throws StoreUnavailableError
 */
export const assertDiskHasSpace = async (path: string): Promise<void> => {
  const probePath = `${path}-probe`
  try {
    await writeFile(probePath, probeContent, { mode: 0o600 })
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException
    throw new StoreUnavailableError(`SQLite store: ${reasonsByErrorCode[code] ?? message}`, { cause: error })
  } finally {
    await rm(probePath, { force: true }).catch(() => undefined)
  }
}
