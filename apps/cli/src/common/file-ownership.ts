import { chmodSync, lchownSync, lstatSync, readdirSync, statSync, type Stats } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { syncDirectory, syncFile } from '#files'
import { readSettings, type Settings } from '#platform/settings'
import { getErrorCode, printError } from './run-command.js'
import { readEnv } from './settings.js'

const rootUserId = 0
const stickyBit = 0o1000
const interruptSignals = ['SIGINT', 'SIGTERM'] as const

const isRoot = (): boolean => process.geteuid?.() === rootUserId

/**
 * Runs a command and preserves the ownership of the service's files. Files that root creates or replaces would be inaccessible to the
 * service, so they are transferred to the service's user afterward. This happens even if the command fails or is interrupted.
 * @param otherFiles additional files that the command writes, besides the files in the settings
 * @param keepsFilesOpen true if the command returns while its SQLite files are open, as `serve` does
 */
export const withPreservedFileOwnership = async <Result>(
  command: () => Promise<Result>,
  otherFiles: readonly string[] = [],
  { keepsFilesOpen = false } = {},
): Promise<Result> => {
  if (!isRoot()) {
    return command()
  }
  const restoreOwnership = snapshotFileOwnership(otherFiles)
  const onSignal = (signal: NodeJS.Signals): void => {
    restoreOwnership()
    // Adding a listener stops the signal from ending the process. Send the signal again, unless another listener handles it.
    if (process.listenerCount(signal) === 0) {
      process.kill(process.pid, signal)
    }
  }
  interruptSignals.forEach((signal) => process.once(signal, onSignal))
  try {
    return await command()
  } finally {
    interruptSignals.forEach((signal) => process.off(signal, onSignal))
    const changedPaths = restoreOwnership()
    if (keepsFilesOpen) {
      syncOwnershipOfOpenFiles(changedPaths)
    } else {
      changedPaths.forEach(syncOwnership)
    }
  }
}

/**
 * Flushing a SQLite file would release this process's locks on it, so the files wait until the process exits. Their directories are flushed
 * at once, which on a journaling file system usually commits the new owners too.
 */
const syncOwnershipOfOpenFiles = (paths: readonly string[]): void => {
  new Set(paths.map((path) => dirname(path))).forEach(syncDirectory)
  process.once('exit', () => paths.forEach(syncOwnership))
}

/** Flushes a change of owner or mode. Otherwise, a power failure could give the file back to root. See `syncFile` about SQLite files. */
export const syncOwnership = (path: string): void => {
  try {
    const stats = lstatSync(path)
    if (stats.isDirectory()) {
      syncDirectory(path)
    } else if (stats.isFile()) {
      syncFile(path)
    }
  } catch (error) {
    // A running service may have removed the file.
    if (getErrorCode(error) !== 'ENOENT') {
      throw error
    }
  }
}

/**
 * Records the owner and mode of the service's files, if this process runs as root.
 * @returns a function that restores the owner and mode of replaced files, and transfers new files to the ledger's owner. It returns
 *   all paths that it has changed so far.
 */
export const snapshotFileOwnership = (otherFiles: readonly string[] = []): (() => readonly string[]) => {
  const settings = isRoot() ? tryReadSettings() : undefined
  if (!settings) {
    return () => []
  }
  const { dataDir, eventStore, audit, apiKeysFile } = settings
  const ledgerFile = eventStore.kind === 'sqlite' ? eventStore.path : undefined
  const sinkFile = audit.checkpointSink && join(audit.checkpointSink, 'latest.txt')
  const mainFiles = [...otherFiles, ledgerFile, audit.signingKeyFile, apiKeysFile, sinkFile].filter((file) => file !== undefined)
  const listPaths = (): string[] => [...listDataDirectory(dataDir), ...mainFiles.flatMap(listWithCompanions)].map((path) => resolve(path))

  const snapshot = new Map(listPaths().map((path) => [path, tryStat(path, lstatSync)]))
  const serviceOwner = findNonRootOwner([...otherFiles, ledgerFile, dataDir])
  const changedPaths = new Set<string>()
  return () => {
    for (const path of new Set(listPaths())) {
      const previous = snapshot.get(path)
      try {
        if (restoreFile(path, previous, previous ?? serviceOwner ?? findNonRootOwner([dirname(path)]))) {
          changedPaths.add(path)
        }
      } catch (error) {
        printError(`Could not restore the owner of ${path} (${getErrorCode(error)}). Use chown to give it to the service's user.`)
      }
    }
    return [...changedPaths]
  }
}

/** Invalid settings are ignored here. The commands that need settings report the problems themselves. */
const tryReadSettings = (): Settings | undefined => {
  try {
    return readSettings(readEnv()).settings
  } catch {
    return undefined
  }
}

/** Returns true if the owner or the mode had to be changed. */
const restoreFile = (path: string, previous: Stats | undefined, owner: Stats | undefined): boolean => {
  const current = tryStat(path, lstatSync)
  // Skip symbolic and hard links, because they may point to files that do not belong to the service.
  const isOwnFile = current !== undefined && (current.isDirectory() || (current.isFile() && current.nlink === 1))
  if (!owner || !isOwnFile || current.uid !== rootUserId) {
    return false
  }
  const hasOtherOwner = current.uid !== owner.uid || current.gid !== owner.gid
  if (hasOtherOwner) {
    lchownSync(path, owner.uid, owner.gid)
  }
  const isReplaced = previous?.isFile() && (previous.ino !== current.ino || previous.birthtimeMs !== current.birthtimeMs)
  if (previous && isReplaced && previous.mode !== current.mode) {
    chmodSync(path, previous.mode)
    return true
  }
  return hasOtherOwner
}

const findNonRootOwner = (paths: readonly (string | undefined)[]): Stats | undefined =>
  paths.map((path) => (path === undefined ? undefined : tryStat(path, statSync))).find((stats) => stats && stats.uid !== rootUserId)

/**
 * Lists the service's files in the data directory. If the directory has the sticky bit, like /tmp, other programs use it too. In that
 * case, only the `derived` subdirectory is searched.
 */
const listDataDirectory = (dataDir: string): string[] => {
  const derivedDir = join(dataDir, 'derived')
  const isShared = Boolean((tryStat(dataDir, statSync)?.mode ?? 0) & stickyBit)
  const derivedFiles = tryStat(derivedDir, lstatSync)?.isDirectory() ? listDirectory(derivedDir) : []
  return [dataDir, ...(isShared ? [derivedDir] : listDirectory(dataDir)), ...derivedFiles]
}

/** Lists a file, its directory, and its companion files. A companion's name starts with the file's name, as in `room-ledger.db-lock`. */
const listWithCompanions = (file: string): string[] => [
  dirname(file),
  ...listDirectory(dirname(file)).filter((path) => basename(path).startsWith(basename(file))),
]

const listDirectory = (directory: string): string[] => {
  try {
    return readdirSync(directory).map((name) => join(directory, name))
  } catch {
    return []
  }
}

const tryStat = (path: string, stat: (path: string) => Stats): Stats | undefined => {
  try {
    return stat(path)
  } catch {
    return undefined
  }
}
