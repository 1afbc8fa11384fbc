import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import type { EventStore } from '#store'
import { describeEventStore, parseEventStoreUrl, invalidEventStoreUrlMessage, type EventStoreSettings } from '#platform/settings'
import { openStore } from '#ledger/open'
import { createProgressReporter } from '../progress.js'
import { logger } from '../logger.js'
import { print, UserError, withResumeHint } from '../run-command.js'
import { checkStoreExists } from '../stores.js'
import { migrateLog } from './migrate-log.js'

/** The command. Exit code 0 only when both logs were read again and found the same. */
export const migrateStore = async (options: { readonly from: string; readonly to: string }): Promise<number> => {
  const [from, to] = [parseStoreOption('--from', options.from), parseStoreOption('--to', options.to)]
  const { found, copied, source, target, difference } = await withStores(from, to, (source, target) =>
    withResumeHint(migrateLog(source, target, createProgressReporter(process.stderr))),
  )
  const width = Math.max(describeEventStore(from).length, describeEventStore(to).length)
  print(`${copied} events copied, ${found} were there before.\n`)
  print(`from  ${describeEventStore(from).padEnd(width)}  ${source.count} events  sha256 ${source.sha256}\n`)
  print(`to    ${describeEventStore(to).padEnd(width)}  ${target.count} events  sha256 ${target.sha256}\n`)
  if (difference === undefined) {
    print('Verified: the same events in the same order.\n')
  } else {
    print(`NOT VERIFIED: the two logs differ. ${difference} Stop whatever writes to either of them, and run the same command again.\n`)
  }
  return difference === undefined ? 0 : 1
}

type StoreOption = '--from' | '--to'

/** The store that an option names. @throws Refused */
export const parseStoreOption = (option: StoreOption, address: string): EventStoreSettings => {
  const store = parseEventStoreUrl(address)
  if (!store) {
    throw new UserError(`${option} ${invalidEventStoreUrlMessage}`)
  }
  return store
}

/**
 * Opens both stores, and closes them after the work. A SQLite file is locked meanwhile, so that no service writes to it; as the
 * source it has to exist, as the target it is made where there is none.
 *
 * @throws Refused naming the option; within 15 s where no server answers
 */
export const withStores = async <Result>(
  from: EventStoreSettings,
  to: EventStoreSettings,
  work: (source: EventStore, target: EventStore) => Promise<Result>,
): Promise<Result> => {
  if (isSame(from, to)) {
    throw new UserError(`--from and --to name the same store: ${describeEventStore(to)}`)
  }
  const flaw = checkStoreExists(from)
  if (flaw !== undefined) {
    throw new UserError(`--from ${flaw}`)
  }
  const source = await open('--from', from)
  try {
    const target = await open('--to', to)
    return await work(source, target).finally(() => target.close())
  } finally {
    await source.close()
  }
}

const patienceUnderWayMs = 60_000

const open = async (option: StoreOption, settings: EventStoreSettings): Promise<EventStore> => {
  try {
    // A fault at the beginning is reported soon. Once the copy runs, perhaps alone at night, it waits for a restart of the server.
    if (settings.kind === 'eventstoredb') {
      await (await openStore(settings, { logger })).store.close()
    }
    return (await openStore(settings, { logger, retryForMs: patienceUnderWayMs })).store
  } catch (error) {
    throw new UserError(`${option} ${describeEventStore(settings)}: ${(error as Error).message}`, { cause: error })
  }
}

const isSame = (from: EventStoreSettings, to: EventStoreSettings): boolean => {
  if (from.kind === 'eventstoredb') {
    return to.kind === 'eventstoredb' && from.connectionString === to.connectionString
  }
  if (to.kind === 'eventstoredb') {
    return false
  }
  const [one, other] = [from.path, to.path].map((path) => statSync(path, { throwIfNoEntry: false, bigint: true }))
  // Two names for one file are the same store too.
  return one && other ? one.dev === other.dev && one.ino === other.ino : resolve(from.path) === resolve(to.path)
}
