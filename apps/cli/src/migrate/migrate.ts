import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import type { EventStore } from '#store'
import {
  createSettingsReader,
  SettingsError,
  describeEventStore,
  findPrefixProblem,
  parseEventStoreUrl,
  invalidEventStoreUrlMessage,
  type EventStoreSettings,
} from '#platform/settings'
import { withPreservedFileOwnership } from '../common/file-ownership.js'
import { createProgressReporter } from '../common/progress.js'
import { formatCount, print, UserError, withResumeHint } from '../common/run-command.js'
import { checkStoreExists, openSourceForCopy, openStoreForCopy } from '../common/stores.js'
import { migrateLog } from './migrate-log.js'
import { selectStreamsToCopy } from './select-streams.js'

interface MigrateOptions {
  readonly from: string
  readonly to?: string
  readonly fromPrefix?: string
  readonly toPrefix?: string
}

/** Runs `room-ledger migrate`. Returns exit code 0 only if the source and target contain identical events after the copy. */
export const migrateStore = async (options: MigrateOptions): Promise<number> => {
  const from = parseStoreOption('--from', options.from, options.fromPrefix)
  const { url, prefix } = options.to === undefined ? readConfiguredStore() : { url: options.to, prefix: undefined }
  const to = parseStoreOption('--to', url, options.toPrefix ?? prefix)
  const sqliteFiles = [from, to].flatMap((store) => (store.kind === 'sqlite' ? [store.path] : []))
  const copyEvents = () =>
    withStores(from, to, (source, target) =>
      withResumeHint(migrateLog(source, target, createProgressReporter(process.stderr), selectStreamsToCopy(from, to))),
    )
  const { found, copied, remaining, source, target, difference } = await withPreservedFileOwnership(copyEvents, sqliteFiles)
  if (from.kind === 'eventstoredb' && source.count === 0) {
    throw new UserError(`--from ${describeEventStore(from)} contains no ledger. Check the URL and --from-prefix.`)
  }
  const width = Math.max(describeEventStore(from).length, describeEventStore(to).length)
  print(`${formatCount(copied, 'event')} copied, ${found} already present.\n`)
  print(`from  ${describeEventStore(from).padEnd(width)}  ${source.count} events  sha256 ${source.sha256}\n`)
  print(`to    ${describeEventStore(to).padEnd(width)}  ${target.count} events  sha256 ${target.sha256}\n`)
  if (difference !== undefined) {
    print(`NOT VERIFIED: the two logs differ. ${difference} Stop all writes to both stores and run the same command again.\n`)
    return 1
  }
  if (remaining > 0) {
    print(
      `NOT FINISHED: the copy matches so far, but the source has received ${formatCount(remaining, 'more event')}. Stop every instance, or restart it with --inbox-only, and run the same command again.\n`,
    )
    return 1
  }
  print('Verified: the same events in the same order.\n')
  print('The source is still a usable ledger, and whatever is recorded there from now on will be missing from the target.\n')
  print('To switch, change EVENT_STORE_URL and EVENT_STORE_PREFIX for every instance and for the scheduled backup.\n')
  if (from.kind === 'eventstoredb') {
    print('Stop the old server before you start the instances, unless the target or another application is on it.\n')
  }
  return 0
}

/**
 * Reads the target store from `EVENT_STORE_URL` and `EVENT_STORE_PREFIX` in the process environment. `.env` is ignored, because it usually
 * still points to the source store.
 */
const readConfiguredStore = (): { readonly url: string; readonly prefix: string | undefined } => {
  const { secret, string, problems } = createSettingsReader(process.env)
  const url = secret('EVENT_STORE_URL')
  const prefix = string('EVENT_STORE_PREFIX')
  if (problems.length > 0) {
    throw new SettingsError(problems)
  }
  if (url === undefined) {
    throw new UserError('Specify the target store with --to or EVENT_STORE_URL.')
  }
  return { url, prefix }
}

type StoreOption = '--from' | '--to'

/**
 * Parses the store URL of `--from` or `--to`.
 * @throws UserError
 */
export const parseStoreOption = (option: StoreOption, url: string, prefix?: string): EventStoreSettings => {
  const store = parseEventStoreUrl(url)
  if (!store) {
    throw new UserError(`${option} ${invalidEventStoreUrlMessage}`)
  }
  const prefixProblem = prefix === undefined ? undefined : findPrefixProblem(store, prefix)
  if (prefixProblem !== undefined) {
    throw new UserError(`${option}-prefix ${prefixProblem}`)
  }
  if (store.kind === 'eventstoredb') {
    return prefix === undefined ? store : { ...store, prefix }
  }
  // A shell does not expand the ~ in `sqlite:~/ledger.db`.
  const { resolvePath, problems } = createSettingsReader({})
  const path = resolvePath(option, store.path)
  if (path === undefined) {
    throw new UserError(`${option} ${problems[0]?.message}`)
  }
  return { kind: 'sqlite', path }
}

/**
 * Opens the source and target stores, runs `work`, and closes them. SQLite files stay locked in the meantime, so that no service can write
 * to them. A SQLite source must already exist, and a SQLite target is created if needed.
 * @throws UserError if a store cannot be opened, naming the option at fault. An unresponsive server is reported within 15 seconds.
 */
export const withStores = async <Result>(
  from: EventStoreSettings,
  to: EventStoreSettings,
  work: (source: EventStore, target: EventStore) => Promise<Result>,
): Promise<Result> => {
  if (isSameStore(from, to)) {
    throw new UserError(`--from and --to refer to the same store: ${describeEventStore(to)}`)
  }
  const problem = checkStoreExists(from)
  if (problem !== undefined) {
    throw new UserError(`--from ${problem}`)
  }
  const source = await openSourceForCopy('--from', from, { allowedMark: 'replaced' })
  try {
    const target = await openStoreForCopy('--to', to)
    return await work(source, target).finally(() => target.close())
  } finally {
    await source.close()
  }
}

const isSameStore = (from: EventStoreSettings, to: EventStoreSettings): boolean => {
  if (from.kind === 'eventstoredb') {
    return to.kind === 'eventstoredb' && from.connectionString === to.connectionString && from.prefix === to.prefix
  }
  if (to.kind === 'eventstoredb') {
    return false
  }
  const [fromStats, toStats] = [from.path, to.path].map((path) => statSync(path, { throwIfNoEntry: false, bigint: true }))
  // Compare inodes, because two different paths can refer to the same file through a link.
  return fromStats && toStats ? fromStats.dev === toStats.dev && fromStats.ino === toStats.ino : resolve(from.path) === resolve(to.path)
}
