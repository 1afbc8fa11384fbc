import { rename, rm, writeFile } from 'node:fs/promises'

/** Writes a file for its owner alone. Readers see the old text or the new one, also after a crash. */
export const replaceFileAtomically = async (path: string, text: string): Promise<void> => {
  const draft = `${path}.${process.pid}.new`
  try {
    await writeFile(draft, text, { mode: 0o600, flush: true })
    await rename(draft, path)
  } catch (error) {
    await rm(draft, { force: true })
    throw error
  }
}
