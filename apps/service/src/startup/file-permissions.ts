import { chmodSync } from 'node:fs'
import type { Logger } from '#platform/logging'
import { findExposedFiles, type Settings } from '#platform/settings'

/** Restricts files that other users can access, because the ledger contains personal data and the key signs checkpoints. */
export const restrictFilePermissions = (settings: Settings, logger: Logger): void => {
  for (const { path, mode, wanted } of findExposedFiles(settings)) {
    const finding = `${path} was accessible to other users (mode ${mode.toString(8)})`
    try {
      chmodSync(path, wanted)
      logger.warn({ path }, `${finding}. Its mode is now ${wanted.toString(8)}.`)
    } catch (err) {
      logger.warn({ path, err }, `${finding}, and its mode could not be changed. Run: chmod ${wanted.toString(8)} ${path}`)
    }
  }
}
