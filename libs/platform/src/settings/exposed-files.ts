import { existsSync, readdirSync, statSync, type Stats } from 'node:fs'
import { join, resolve } from 'node:path'
import { sqliteFileSuffixes } from '#formats'
import type { Settings } from './load-settings.js'

/** Matches the service's own files in the data directory. All other files there belong to the user. */
const serviceFileNames = /\.db($|-)|\.pem($|\.)|^sandbox/

/** Returns true if other users may need access to a directory, because it has unrelated subdirectories, as /etc does. */
const isSharedDirectory = (directory: string, ownSubdirectories: readonly (string | undefined)[]): boolean =>
  existsSync(directory) &&
  readdirSync(directory, { withFileTypes: true }).some(
    (entry) => entry.isDirectory() && !ownSubdirectories.includes(resolve(directory, entry.name)),
  )

const listFiles = (directory: string, namePattern: RegExp): string[] =>
  (existsSync(directory) ? readdirSync(directory) : []).filter((name) => namePattern.test(name)).map((name) => join(directory, name))

/**
 * Checks whether a file is accessible to anyone other than root and this process's user. There is one exception: a root-owned file that is
 * read-only for the process's group counts as private. Kubernetes mounts secrets that way for unprivileged containers.
 */
export const isAccessibleToOthers = ({ mode, uid, gid }: Pick<Stats, 'mode' | 'uid' | 'gid'>): boolean => {
  const sharedBits = mode & 0o077
  const isMountedSecret = sharedBits === 0o040 && uid === 0 && gid !== 0 && gid === process.getegid?.()
  return process.platform !== 'win32' && sharedBits !== 0 && !isMountedSecret
}

/**
 * Lists the service's files that other users can access. It checks the data directory, the ledger, the keys, and the read-model databases.
 * Each result includes the current and the recommended file mode.
 */
export const findExposedFiles = ({ dataDir, eventStore, audit }: Pick<Settings, 'dataDir' | 'eventStore' | 'audit'>) => {
  if (process.platform === 'win32') {
    return []
  }
  const storeFiles = eventStore.kind === 'sqlite' ? sqliteFileSuffixes.map((suffix) => eventStore.path + suffix) : []
  const derivedDir = join(dataDir, 'derived')
  const sinkDir = audit.checkpointSink && resolve(audit.checkpointSink)
  // Ignore `lost+found` when checking whether the directory is shared, because the root of a mounted volume always contains it.
  const isShared = isSharedDirectory(dataDir, [resolve(derivedDir), resolve(dataDir, 'lost+found'), sinkDir])
  const dataPaths = isShared ? [] : [dataDir, ...listFiles(dataDir, serviceFileNames)]
  const paths = [...dataPaths, derivedDir, ...listFiles(derivedDir, /./), ...storeFiles, audit.signingKeyFile]
  return [...new Set(paths.map((path) => resolve(path)))].flatMap((path) => {
    const stats = statSync(path, { throwIfNoEntry: false })
    // A directory with the sticky bit, such as /tmp, is meant to be shared.
    if (!stats || !isAccessibleToOthers(stats) || stats.mode & 0o1000) {
      return []
    }
    return [{ path, mode: stats.mode & 0o777, wanted: stats.isDirectory() ? 0o700 : 0o600 }]
  })
}
