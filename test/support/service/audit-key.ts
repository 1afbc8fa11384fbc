import { existsSync } from 'node:fs'
import { createKeyFile } from '#audit'
import { getReusedPath } from '../runner/reused-path.js'

/** The ledger origin that all tests use, whatever their application ID, because the origin is part of the key's identity. */
export const testLedgerOrigin = 'room-ledger.local/tests'

/**
 * Returns the path of the checkpoint signing key, and creates the key if needed. All tests use the same key, because tests that
 * share a real server act as instances of one ledger. The file is kept after the run, because the server may be reused too.
 */
export const ensureTestSigningKey = (): string => {
  const file = getReusedPath('audit-key.pem')
  try {
    if (!existsSync(file)) {
      createKeyFile(file)
    }
  } catch (error) {
    // EEXIST means that another test created the key first.
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') {
      throw error
    }
  }
  return file
}
