import { accessSync, constants, existsSync, lstatSync, mkdtempSync, readdirSync, rmdirSync, statfsSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'

const getErrorCode = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? 'unknown reason'

/**
 * Suggests a fix for a file system error caused by ownership, permissions, a file attribute, or the mount. Returns '' for other errors.
 * @param fixTarget The path or glob to use in the suggested command, if related files probably need the same fix.
 */
const suggestFix = (path: string, code: string, fixTarget = resolve(path)): string => {
  if (code === 'EROFS') {
    return ': the file system is read-only. Mount it read-write, or use a different path'
  }
  if (code === 'ENOSPC' || code === 'EDQUOT') {
    return ': the disk is full. Free some space'
  }
  if (code === 'EPERM') {
    return ': a file attribute prevents changes (see lsattr). Remove the attribute, or use a different path'
  }
  if (code !== 'EACCES') {
    return ''
  }
  let blockingPath = resolve(path)
  while (!existsSync(blockingPath)) {
    blockingPath = dirname(blockingPath)
  }
  const target = blockingPath === resolve(path) ? fixTarget : blockingPath
  const user = process.geteuid?.()
  const owner = statSync(blockingPath).uid
  if (user === owner) {
    return `: its permissions do not allow it. Run chmod -R u+rwX ${target}`
  }
  return `: ${blockingPath} belongs to user ${owner}, but the service runs as user ${user}. Run chown -R ${user} ${target}, or use a different path`
}

/**
 * Checks whether this process can access a file.
 * @param mode The access that the process needs, as for `fs.access`. Default: read and write.
 * @param fixTarget The path or glob to use in the suggested command, if related files probably need the same fix.
 * @returns why the file is inaccessible and how to fix it, or undefined if the file is accessible or does not exist.
 */
export const checkFileAccess = (path: string, mode = constants.R_OK | constants.W_OK, fixTarget?: string): string | undefined => {
  try {
    accessSync(path, mode)
    return undefined
  } catch (error) {
    const code = getErrorCode(error)
    if (code === 'ENOENT' || code === 'ENOTDIR') {
      return undefined
    }
    return `${path} cannot be ${mode & constants.W_OK ? 'read and written' : 'read'} (${code})${suggestFix(path, code, fixTarget)}`
  }
}

const createAndRemoveSubdirectory = (directory: string): void => rmdirSync(mkdtempSync(join(directory, '.room-ledger-')))

/**
 * Checks that a directory is writable by creating and removing a subdirectory. If the directory does not exist, its nearest existing
 * ancestor is tested. Checking permissions is not enough, because root appears to have write access even to `/proc`. Nothing can be created
 * there, and Node's recursive `mkdir` would hang.
 * @param probe Tests the nearest existing directory, and throws if it is not writable.
 * @returns a description of the problem and its fix, or undefined if the directory is writable.
 */
export const checkDirectoryWritable = (directory: string, probe = createAndRemoveSubdirectory): string | undefined => {
  let existingPath = resolve(directory)
  let missingPath: string | undefined
  while (!existsSync(existingPath) && dirname(existingPath) !== existingPath) {
    missingPath = existingPath
    existingPath = dirname(existingPath)
  }
  try {
    if (!statSync(existingPath).isDirectory()) {
      return `${existingPath} is not a directory`
    }
    if (missingPath !== undefined && lstatSync(missingPath, { throwIfNoEntry: false })) {
      return `${missingPath} is a broken symbolic link`
    }
    probe(existingPath)
    return undefined
  } catch (error) {
    const code = getErrorCode(error)
    return `${existingPath} is not writable (${code})${suggestFix(existingPath, code)}`
  }
}

/** /proc and /sys (see statfs(2)), which appear writable to root although they accept no files. */
const kernelFileSystemTypes = [0x9fa0, 0x62656572]

/** Checks that a checkpoint sink accepts files, if it is a directory. It may be append-only, so a test file could not be removed. */
export const checkSinkDirectory = (sink: string): string | undefined => {
  if (/^(https|s3):\/\//i.test(sink)) {
    return undefined
  }
  return checkDirectoryWritable(sink, (existingPath) => {
    accessSync(existingPath, constants.W_OK | constants.X_OK)
    if (kernelFileSystemTypes.includes(statfsSync(existingPath).type)) {
      createAndRemoveSubdirectory(existingPath)
    }
  })
}

/** Checks whether a problem's message has the code of a fault that can pass without a change to the settings, such as a full disk. */
export const isTemporaryProblem = (message: string): boolean =>
  /\((ENOSPC|EDQUOT|EIO|ESTALE|ENOTCONN|ETIMEDOUT|EMFILE|ENFILE|ENOMEM|EADDRNOTAVAIL|EAI_AGAIN)\)/.test(message)

/** Matches the service's files in the data directory, except the ledger and the key. This includes read models from earlier releases. */
const serviceFileNames = /^(directory|audit|projections|inbox)\.db|^sandbox/
/** The service compares the store with these files. It replaces them instead of writing to them, so they need only be readable. */
const stateFileNames = ['instance.json', 'ledger.json', 'event-store-prefix']

/** Checks the data directory and the service's files in it. Returns the first problem, or undefined if there is none. */
export const checkDataDirectory = (dataDir: string): string | undefined => {
  const derivedDir = join(dataDir, 'derived')
  const directoryProblem = checkDirectoryWritable(dataDir) ?? checkDirectoryWritable(derivedDir)
  if (directoryProblem !== undefined || !existsSync(dataDir)) {
    return directoryProblem
  }
  const serviceFiles = readdirSync(dataDir).filter((name) => serviceFileNames.test(name))
  const derivedFiles = existsSync(derivedDir) ? readdirSync(derivedDir) : []
  return [
    ...serviceFiles.map((name) => checkFileAccess(join(dataDir, name))),
    ...stateFileNames.map((name) => checkFileAccess(join(dataDir, name), constants.R_OK)),
    ...derivedFiles.map((name) => checkFileAccess(join(derivedDir, name), undefined, resolve(derivedDir))),
  ].find((problem) => problem !== undefined)
}
