import { existsSync, readdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { isSqliteEventStore, openSqliteEventLog } from '#store/sqlite'
import { readLedgerIdentity } from '#ledger'
import { describeEventStore, validateLedgerApp, type SettingProblem, type Settings } from '#platform/settings'

type Place = Pick<Settings, 'dataDir' | 'eventStore' | 'live' | 'sandbox'>

/** Release 9db1f1e kept the ledger here, whatever `DATA_DIR` said. */
const earlierPlace = 'data/room-ledger.db'

/**
 * Looks for a ledger that the same settings may mean, before an empty one begins beside it: at an earlier place, under another name,
 * or, as the other files in `DATA_DIR` show, where it cannot be found.
 * @returns the problem with its remedy; undefined when a new ledger may begin
 */
export const findOtherLedger = async (settings: Place): Promise<SettingProblem | undefined> => {
  const { dataDir, eventStore } = settings
  const inFolder = (existsSync(dataDir) ? readdirSync(dataDir) : []).map((name) => resolve(dataDir, name)).filter(isSqliteEventStore)
  for (const path of new Set([...inFolder, resolve(earlierPlace)])) {
    const begun = isSqliteEventStore(path) ? await beginningOf(path, settings) : undefined
    // A sandbox elsewhere was tried out, and its rooms are made up.
    if (!begun || validateLedgerApp(begun, settings) || (begun.isSandbox && !inFolder.includes(path))) {
      continue
    }
    const remedy =
      eventStore.kind === 'sqlite' ? `set EVENT_STORE_URL=sqlite:${path}` : `copy it with room-ledger migrate --from sqlite:${path}`
    return problem(eventStore, `there is one at ${path}: ${remedy}. To begin another one, move that file away`)
  }
  const wasUsed = ['derived/directory.db', 'directory.db'].some((name) => existsSync(join(dataDir, name)))
  if (inFolder.length > 0 || !wasUsed) {
    return undefined
  }
  const remedy = `name it, such as ${earlierPlace} in the folder where the service was started before`
  return problem(eventStore, `the files in ${resolve(dataDir)} belong to one: ${remedy}. To begin another one, set another DATA_DIR`)
}

const problem = (eventStore: Settings['eventStore'], message: string): SettingProblem => ({
  variable: 'EVENT_STORE_URL',
  message: `names no ledger yet (${describeEventStore(eventStore)}), but ${message}`,
})

/** An unreadable ledger, as in a read-only folder, may be the intended one. */
const beginningOf = async (path: string, { live }: Place) => {
  try {
    const log = openSqliteEventLog(path)
    return await readLedgerIdentity(log).finally(log.close)
  } catch {
    return { sdkAppId: live.sdkAppId, isSandbox: undefined }
  }
}
