import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'

/** Returns the path of a derived file. All of them are in one directory, which is safe to delete while the service is stopped. */
export const derivedFilePath = (dataDir: string, name: string): string => join(dataDir, 'derived', `${name}.db`)

/** Moves derived files from next to the ledger, where earlier releases stored them, into the `derived` directory. */
export const moveLegacyDerivedFiles = (dataDir: string, names: readonly string[]): void => {
  for (const name of names) {
    const legacyPath = join(dataDir, `${name}.db`)
    if (!existsSync(legacyPath)) {
      continue
    }
    const shouldMove = !existsSync(derivedFilePath(dataDir, name))
    mkdirSync(join(dataDir, 'derived'), { recursive: true })
    for (const suffix of ['-seal', '-wal', '-shm', '']) {
      if (shouldMove && existsSync(legacyPath + suffix)) {
        renameSync(legacyPath + suffix, derivedFilePath(dataDir, name) + suffix)
      } else {
        rmSync(legacyPath + suffix, { force: true })
      }
    }
  }
}

/** Deletes a derived file and its companion files from both the current and the legacy location. */
export const removeDerivedFile = (dataDir: string, name: string): void => {
  for (const path of [join(dataDir, `${name}.db`), derivedFilePath(dataDir, name)]) {
    for (const suffix of ['-seal', '-wal', '-shm', '-lock', '']) {
      rmSync(path + suffix, { force: true })
    }
  }
}
