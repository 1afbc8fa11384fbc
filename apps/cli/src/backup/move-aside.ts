import { closeSync, cpSync, existsSync, fsyncSync, openSync, readdirSync, realpathSync, renameSync, rmSync, statSync } from 'node:fs'
import { basename, dirname, join, resolve, sep } from 'node:path'
import { syncDirectory } from '#files'
import { sqliteContentSuffixes } from '#formats'
import { checkDirectoryWritable, type Settings } from '#platform/settings'
import { getErrorCode, UserError } from '../run-command.js'
import { assertUnusedDirectory, createPrivateDirectory, getBackupFiles, transferDirectoryOwnership } from './backup-directory.js'
import { assertSpaceForCopy } from './copy-space.js'
import { copySigningKey } from './signing-key.js'

/** Matches the read-model directory, and the read-model files that earlier releases stored directly in `DATA_DIR`. */
const derivedNames = /^derived$|^(directory|audit|projections)\.db/

/** Lists the ledger and read-model files that a restore replaces. Other files in `DATA_DIR`, such as the API keys file, are left alone. */
const listExistingData = (dataDir: string, ledgerFile: string) => ({
  suffixes: sqliteContentSuffixes.filter((suffix) => existsSync(ledgerFile + suffix)),
  derived: readdirSync(dataDir).filter((name) => derivedNames.test(name) && !name.startsWith(basename(ledgerFile))),
})

/** Returns true for a mounted volume. In a container, files in the volume's parent directory may be lost when the container is removed. */
const isMountPoint = (directory: string): boolean => statSync(directory).dev !== statSync(dirname(directory)).dev

/**
 * Chooses the directory to which a restore moves the existing data. Later erasures will not remove personal data from that directory, so
 * it must be outside `DATA_DIR`.
 * @param requested the value of `--move-to`
 * @throws UserError
 */
export const chooseOldDataDestination = (
  dataDir: string,
  backupDirectory: string,
  requested: string | undefined,
  isVolume = isMountPoint,
): string => {
  const dataPath = realpathSync(dataDir)
  const isNextToBackup = isVolume(dataPath) || checkDirectoryWritable(dirname(dataPath)) !== undefined
  if (requested === undefined && isNextToBackup && isVolume(backupDirectory)) {
    throw new UserError(
      'The existing data cannot be moved, because there is no safe location next to DATA_DIR or the backup. Use --move-to to name a new directory on a volume.',
    )
  }
  const parent = dirname(isNextToBackup ? backupDirectory : dataPath)
  const timestamp = new Date().toISOString().replaceAll(/[-:.]/g, '')
  const destination = resolve(requested ?? join(parent, `${basename(dataPath)}-before-restore-${timestamp}`))
  if ([dataPath, resolve(dataDir)].some((path) => (destination + sep).startsWith(path + sep))) {
    throw new UserError(`The existing data cannot be moved to ${destination}. Use --move-to to name a new directory outside DATA_DIR.`)
  }
  assertUnusedDirectory(destination)
  const problem = checkDirectoryWritable(destination)
  if (problem !== undefined) {
    throw new UserError(`The existing data cannot be moved: ${problem}. Use --move-to to name another directory.`)
  }
  return destination
}

/**
 * Moves the ledger and its read models to a new directory, and adds a copy of the signing key. The new directory can be used as a backup.
 * @param getDestination returns the new directory. It is called only if there is something to move.
 * @param isKeyReplaced true if the restore will overwrite the key file. The old key is then saved even if there is no ledger.
 * @returns the directory, or undefined if there was nothing to move
 */
export const moveDataAside = (
  { dataDir, audit, eventStore }: Settings,
  ledgerFile: string,
  getDestination: () => string,
  isKeyReplaced: boolean,
): string | undefined => {
  const { suffixes, derived } = listExistingData(dataDir, ledgerFile)
  if (suffixes.length + derived.length === 0 && !(isKeyReplaced && existsSync(audit.signingKeyFile))) {
    return undefined
  }
  const destination = getDestination()
  const files = getBackupFiles(destination)
  const owner = statSync(existsSync(ledgerFile) ? ledgerFile : dataDir)
  createPrivateDirectory(destination)
  const moves = [
    ...suffixes.map((suffix) => ({ from: ledgerFile + suffix, to: files.ledger + suffix })),
    ...derived.map((name) => ({ from: join(dataDir, name), to: join(destination, name) })),
  ]
  const copiedPaths = moves.map(({ from }) => from).filter((path) => statSync(path).dev !== statSync(destination).dev)
  try {
    assertSpaceForCopy(destination, measurePaths(copiedPaths), { dataDir, eventStore })
  } catch (error) {
    rmSync(join(destination, '.gitignore'))
    throw new UserError(`The existing data cannot be moved. ${(error as Error).message} Use --move-to to name another directory.`, {
      cause: error,
    })
  }
  copySigningKey(audit.signingKeyFile, files.key)
  moveAll(moves)
  syncDirectory(destination)
  transferDirectoryOwnership(destination, owner)
  return destination
}

/** Returns the total size of files and directories, in bytes. */
const measurePaths = (paths: readonly string[]): number =>
  paths.reduce((total, path) => {
    const stats = statSync(path)
    return total + (stats.isDirectory() ? measurePaths(readdirSync(path).map((name) => join(path, name))) : stats.size)
  }, 0)

/**
 * Moves files and directories, and puts them back if any move fails. When moving to another file system, the originals are deleted only
 * after everything has been copied.
 */
const moveAll = (moves: readonly { readonly from: string; readonly to: string }[]): void => {
  const renamed: (typeof moves)[number][] = []
  try {
    for (const move of moves) {
      if (renameOrCopy(move.from, move.to) === 'renamed') {
        renamed.push(move)
      }
    }
  } catch (error) {
    for (const { from, to } of renamed) {
      renameSync(to, from)
    }
    throw new UserError(`The existing data could not be moved (${getErrorCode(error)}). Use --move-to to name another directory.`, {
      cause: error,
    })
  }
  for (const { from } of moves) {
    rmSync(from, { recursive: true, force: true })
  }
}

const renameOrCopy = (from: string, to: string): 'renamed' | 'copied' => {
  try {
    renameSync(from, to)
    return 'renamed'
  } catch (error) {
    if (getErrorCode(error) !== 'EXDEV') {
      throw error
    }
  }
  cpSync(from, to, { recursive: true, preserveTimestamps: true })
  if (statSync(to).isFile()) {
    const descriptor = openSync(to, 'r+')
    fsyncSync(descriptor)
    closeSync(descriptor)
  }
  syncDirectory(dirname(to))
  return 'copied'
}
