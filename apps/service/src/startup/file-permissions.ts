import { chmodSync } from 'node:fs'
import { findExposedFiles, type Settings } from '#platform/settings'

interface PermissionWarning {
  readonly path: string
  readonly message: string
  readonly err?: unknown
}

/**
 * Tightens the permissions of files that other users can access, because they contain personal data or the signing key.
 * @returns a warning for each such file, for the caller to log.
 */
export const restrictFilePermissions = (settings: Settings): PermissionWarning[] =>
  findExposedFiles(settings).map(({ path, mode, wanted }) => {
    const finding = `${path} was accessible to other users (mode ${mode.toString(8)})`
    try {
      chmodSync(path, wanted)
      return { path, message: `${finding}. Its mode is now ${wanted.toString(8)}.` }
    } catch (err) {
      return { path, err, message: `${finding}, and its mode could not be changed. Run: chmod ${wanted.toString(8)} ${path}` }
    }
  })
