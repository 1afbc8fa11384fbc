import { existsSync, mkdirSync, realpathSync, renameSync, writeFileSync } from 'node:fs'
import { rename, rm, writeFile } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { syncDirectory, syncDirectoryAsync } from './sync.js'

const privateAndFlushed = { mode: 0o600, flush: true }

/**
 * Durably writes a file that only its owner can access. Readers see either the old content or the new content, even after a power failure.
 */
export const replaceFileAtomically = async (path: string, text: string): Promise<void> => {
  const tempPath = `${path}.${process.pid}.new`
  try {
    await writeFile(tempPath, text, privateAndFlushed)
    await rename(tempPath, path)
  } catch (error) {
    await rm(tempPath, { force: true })
    throw error
  }
  await syncDirectoryAsync(dirname(path))
}

/** Like `replaceFileAtomically`, for a file that only one process writes. The next write reuses a temporary file that a crash has left. */
export const replaceFileAtomicallySync = (path: string, text: string): void => {
  const tempPath = `${path}.new`
  writeFileSync(tempPath, text, privateAndFlushed)
  renameSync(tempPath, path)
  syncDirectory(dirname(path))
}

/**
 * Writes a file in place, so an interruption can leave it incomplete. Only its owner can access a new file.
 * @param flag `wx` fails if the file exists, `w` overwrites it, and `a` appends to it.
 */
export const writeFileDurably = (path: string, content: string | Buffer, flag: 'wx' | 'w' | 'a'): void => {
  writeFileSync(path, content, { ...privateAndFlushed, flag })
  syncDirectory(dirname(realpathSync(path)))
}

/**
 * Creates a directory and its missing parents.
 * @returns false if the directory already existed
 */
export const createDirectoryDurably = (path: string, mode = 0o777): boolean => {
  const changedParents: string[] = []
  for (let directory = resolve(path); !existsSync(directory) && dirname(directory) !== directory; directory = dirname(directory)) {
    changedParents.push(dirname(directory))
  }
  const isCreated = mkdirSync(path, { recursive: true, mode }) !== undefined
  changedParents.forEach(syncDirectory)
  return isCreated
}
