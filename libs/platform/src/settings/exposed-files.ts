import { existsSync, readdirSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Settings } from './load-settings.js'

/** Files of the service in its folder; all others belong to the user. */
const kept = /\.db($|-)|\.pem($|\.)|^sandbox/

/** True for folders such as /etc or a home: they hold folders of others, who may need access. A volume has `lost+found`. */
const isShared = (folder: string, own: readonly (string | undefined)[]): boolean =>
  existsSync(folder) &&
  readdirSync(folder, { withFileTypes: true }).some((entry) => entry.isDirectory() && !own.includes(resolve(folder, entry.name)))

/** Lists files of the service that other users can access: its folder, ledger, keys, and derived files. Modes are those of chmod. */
export const findExposedFiles = ({ dataDir, eventStore, audit }: Pick<Settings, 'dataDir' | 'eventStore' | 'audit'>) => {
  if (process.platform === 'win32') {
    return []
  }
  const keptIn = (folder: string, names = kept): string[] =>
    (existsSync(folder) ? readdirSync(folder) : []).filter((name) => names.test(name)).map((name) => join(folder, name))
  const store = eventStore.kind === 'sqlite' ? ['', '-wal', '-shm', '-lock', '-head'].map((suffix) => eventStore.path + suffix) : []
  const derived = join(dataDir, 'derived')
  const sink = audit.checkpointSink && resolve(audit.checkpointSink)
  const own = isShared(dataDir, [resolve(derived), resolve(dataDir, 'lost+found'), sink]) ? [] : [dataDir, ...keptIn(dataDir)]
  const paths = [...own, derived, ...keptIn(derived, /./), ...store, audit.signingKeyFile]
  return [...new Set(paths.map((path) => resolve(path)))].flatMap((path) => {
    const found = statSync(path, { throwIfNoEntry: false })
    // A folder like /tmp (sticky) is meant for all.
    if (!found || !(found.mode & 0o077) || found.mode & 0o1000) {
      return []
    }
    return [{ path, mode: found.mode & 0o777, wanted: found.isDirectory() ? 0o700 : 0o600 }]
  })
}
