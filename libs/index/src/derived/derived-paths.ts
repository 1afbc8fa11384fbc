import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'

/** Where a derived file lies: in the one folder that may be deleted at any time while the service is stopped. */
export const derivedFilePath = (dataDir: string, name: string): string => join(dataDir, 'derived', `${name}.db`)

/** Moves derived files of an earlier release, which lay beside the ledger. */
export const moveLegacyDerivedFiles = (dataDir: string, names: readonly string[]): void => {
  for (const name of names) {
    const before = join(dataDir, `${name}.db`)
    if (!existsSync(before)) {
      continue
    }
    const isNew = !existsSync(derivedFilePath(dataDir, name))
    mkdirSync(join(dataDir, 'derived'), { recursive: true })
    for (const suffix of ['-seal', '-wal', '-shm', '']) {
      if (isNew && existsSync(before + suffix)) {
        renameSync(before + suffix, derivedFilePath(dataDir, name) + suffix)
      } else {
        rmSync(before + suffix, { force: true })
      }
    }
  }
}

/** Removes what earlier releases derived, and this one does not. */
export const removeDerivedFile = (dataDir: string, name: string): void => {
  for (const path of [join(dataDir, `${name}.db`), derivedFilePath(dataDir, name)]) {
    for (const suffix of ['-seal', '-wal', '-shm', '-lock', '']) {
      rmSync(path + suffix, { force: true })
    }
  }
}
