import { existsSync, lchownSync, readdirSync, statSync, type Stats } from 'node:fs'
import { join } from 'node:path'
import { createDirectoryDurably, writeFileDurably } from '#files'
import { backupStoreName } from '#store/sqlite'
import { syncOwnership } from '../common/file-ownership.js'
import { getErrorCode, UserError } from '../common/run-command.js'

/** Returns the paths of the files in a backup. The names do not depend on the settings, so a backup can be restored anywhere. */
export const getBackupFiles = (directory: string) => ({ ledger: join(directory, backupStoreName), key: join(directory, 'audit-key.pem') })

/** @throws UserError if the path exists and is not an empty directory */
export const assertUnusedDirectory = (directory: string): void => {
  if (existsSync(directory) && (!statSync(directory).isDirectory() || readdirSync(directory).length > 0)) {
    throw new UserError(`${directory} already exists. Choose a new directory, so that nothing is overwritten.`)
  }
}

/**
 * Creates a directory for a copy of the ledger and its private key. The directory is accessible only to its owner, and is ignored by Git.
 * @param markerName the name of an empty file to create before any other
 * @throws UserError
 */
export const createPrivateDirectory = (directory: string, markerName?: string): void => {
  assertUnusedDirectory(directory)
  try {
    // Create parent directories with the default permissions. If root creates them, the ledger's owner must still be able to reach the new
    // directory.
    createDirectoryDurably(join(directory, '..'))
    createDirectoryDurably(directory, 0o700)
    if (markerName !== undefined) {
      writeFileDurably(join(directory, markerName), '', 'wx')
    }
    writeFileDurably(join(directory, '.gitignore'), '*\n', 'wx')
  } catch (error) {
    throw new UserError(`${directory} cannot be written (${getErrorCode(error)}). Choose another directory.`, { cause: error })
  }
}

/** Recursively transfers ownership of a new directory to the user who owns the ledger. Does nothing unless this process runs as root. */
export const transferDirectoryOwnership = (directory: string, { uid, gid }: Stats): void => {
  if (process.geteuid?.() !== 0) {
    return
  }
  try {
    for (const name of [...readdirSync(directory, { recursive: true, encoding: 'utf8' }), '.']) {
      lchownSync(join(directory, name), uid, gid)
      syncOwnership(join(directory, name))
    }
  } catch (error) {
    // Some volumes, such as FAT drives and network shares, do not support file ownership.
    if (!['EPERM', 'ENOTSUP'].includes(getErrorCode(error))) {
      throw error
    }
  }
}
