import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { sqliteContentSuffixes, sqliteFileSuffixes } from '#formats'

/** Returns the path of a read-model database. They all share one directory, which is safe to delete while the service is stopped. */
export const getReadModelFilePath = (dataDir: string, name: string): string => join(dataDir, 'derived', `${name}.db`)

/** Moves read-model databases into the `derived` directory. Earlier releases stored them directly in the data directory. */
export const moveLegacyReadModelFiles = (dataDir: string, names: readonly string[]): void => {
  for (const name of names) {
    const legacyPath = join(dataDir, `${name}.db`)
    if (!existsSync(legacyPath)) {
      continue
    }
    const shouldMove = !existsSync(getReadModelFilePath(dataDir, name))
    mkdirSync(join(dataDir, 'derived'), { recursive: true })
    // The database moves last, because its presence makes the next start repeat an interrupted move.
    for (const suffix of sqliteContentSuffixes.toReversed()) {
      if (shouldMove && existsSync(legacyPath + suffix)) {
        renameSync(legacyPath + suffix, getReadModelFilePath(dataDir, name) + suffix)
      } else {
        rmSync(legacyPath + suffix, { force: true })
      }
    }
  }
}

/** Deletes a read-model database and its companion files from both the current and the legacy location. */
export const removeReadModelFile = (dataDir: string, name: string): void => {
  for (const path of [join(dataDir, `${name}.db`), getReadModelFilePath(dataDir, name)]) {
    for (const suffix of sqliteFileSuffixes) {
      rmSync(path + suffix, { force: true })
    }
  }
}
