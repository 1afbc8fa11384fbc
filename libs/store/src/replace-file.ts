import { rename, rm, writeFile } from 'node:fs/promises'

/** Writes a file that only its owner can access. Readers see either the old content or the new content, even after a crash. */
export const replaceFileAtomically = async (path: string, text: string): Promise<void> => {
  const tempPath = `${path}.${process.pid}.new`
  try {
    await writeFile(tempPath, text, { mode: 0o600, flush: true })
    await rename(tempPath, path)
  } catch (error) {
    await rm(tempPath, { force: true })
    throw error
  }
}
