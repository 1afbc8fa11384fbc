import {
  closeSync,
  cpSync,
  existsSync,
  fsyncSync,
  openSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
} from 'node:fs'
import { basename, dirname, join, resolve, sep } from 'node:path'
import { syncDirectory } from '#files'
import { sqliteContentSuffixes } from '#formats'
import { movedDataInfix } from '#ledger/restore'
import { checkDirectoryWritable, type Settings } from '#platform/settings'
import { getErrorCode, UserError } from '../common/run-command.js'
import { assertUnusedDirectory, createPrivateDirectory, getBackupFiles, transferDirectoryOwnership } from '../backup/backup-directory.js'
import { assertSpaceForCopy } from '../backup/copy-space.js'
import { copySigningKey } from '../backup/signing-key.js'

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
  const destination = resolve(requested ?? join(parent, `${basename(dataPath)}${movedDataInfix}${timestamp}`))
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

/** Marks a directory that a restore is still filling. A later run never continues or empties a directory without it. */
const unfinishedMarker = 'unfinished-restore'

export const isUnfinishedDestination = (directory: string): boolean => existsSync(join(directory, unfinishedMarker))

export const finishDestination = (directory: string): void => {
  if (isUnfinishedDestination(directory)) {
    rmSync(join(directory, unfinishedMarker))
    syncDirectory(directory)
  }
}

/** Deletes what a restore has put in an unfinished directory. Call it only while the ledger itself has not been moved. */
export const discardDestination = (directory: string): void => {
  if (!isUnfinishedDestination(directory)) {
    return
  }
  const ownFiles = [...Object.values(getBackupFiles(directory)), join(directory, '.gitignore')]
  for (const name of readdirSync(directory)) {
    const path = join(directory, name)
    if (derivedNames.test(name) || ownFiles.some((file) => path.startsWith(file))) {
      rmSync(path, { recursive: true })
    }
  }
  finishDestination(directory)
  try {
    rmdirSync(directory)
  } catch {
    // The directory is a volume, or someone has added a file to it.
  }
}

/** @param isKeyReplaced true if the restore will overwrite the key file. The old key is then saved even if there is no ledger. */
export const hasDataToMove = ({ dataDir, audit }: Settings, ledgerFile: string, isKeyReplaced: boolean): boolean => {
  const { suffixes, derived } = listExistingData(dataDir, ledgerFile)
  return suffixes.length + derived.length > 0 || (isKeyReplaced && existsSync(audit.signingKeyFile))
}

/**
 * Moves the ledger and its read models to a new or unfinished directory, and adds a copy of the signing key. That directory can be used as a
 * backup. The ledger's main file is the first to leave, so the ledger is complete for as long as that file is in place.
 * @throws UserError
 */
export const moveDataAside = ({ dataDir, audit, eventStore }: Settings, ledgerFile: string, destination: string): void => {
  const files = getBackupFiles(destination)
  // After an interrupted run, a reader of the main file may have left an empty write-ahead log, which must not replace the moved one.
  if (!existsSync(ledgerFile) && statSync(`${ledgerFile}-wal`, { throwIfNoEntry: false })?.size === 0) {
    rmSync(`${ledgerFile}-wal`)
  }
  const { suffixes, derived } = listExistingData(dataDir, ledgerFile)
  const owner = statSync(existsSync(ledgerFile) ? ledgerFile : dataDir)
  if (!isUnfinishedDestination(destination)) {
    createPrivateDirectory(destination, unfinishedMarker)
  }
  // An interrupted run may have copied the read models already, and a directory cannot be renamed over its copy.
  for (const name of derived) {
    rmSync(join(destination, name), { recursive: true, force: true })
  }
  const moves = [
    ...suffixes.map((suffix) => ({ from: ledgerFile + suffix, to: files.ledger + suffix })),
    ...derived.map((name) => ({ from: join(dataDir, name), to: join(destination, name) })),
  ]
  const copiedPaths = moves.map(({ from }) => from).filter((path) => statSync(path).dev !== statSync(destination).dev)
  try {
    assertSpaceForCopy(destination, measurePaths(copiedPaths), { dataDir, eventStore })
  } catch (error) {
    throw new UserError(`The existing data cannot be moved. ${(error as Error).message} Use --move-to to name another directory.`, {
      cause: error,
    })
  }
  copySigningKey(audit.signingKeyFile, files.key)
  moveAll(moves)
  transferDirectoryOwnership(destination, owner)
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
        syncDirectory(dirname(move.from))
      }
      syncDirectory(dirname(move.to))
    }
  } catch (error) {
    for (const { from, to } of renamed.toReversed()) {
      renameSync(to, from)
    }
    throw new UserError(`The existing data could not be moved (${getErrorCode(error)}). Use --move-to to name another directory.`, {
      cause: error,
    })
  }
  for (const { from } of moves) {
    rmSync(from, { recursive: true, force: true })
    syncDirectory(dirname(from))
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
  return 'copied'
}
