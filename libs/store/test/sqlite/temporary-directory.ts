import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'

/** Returns a path without symbolic links, as the store's messages do. */
export const createTemporaryDirectory = (): string => mkdtempSync(join(realpathSync(tmpdir()), 'room-ledger-sqlite-'))

export const removeDirectory = (path: string): void => rmSync(path, { recursive: true, force: true })

/** Creates a directory that is deleted when the test finishes. */
export const createDirectoryForTest = (): string => {
  const path = createTemporaryDirectory()
  onTestFinished(() => removeDirectory(path))
  return path
}
