// A restore keeps the ledger that it replaces. Erasures do not reach that ledger, so they name it for as long as it may exist.
import { existsSync, globSync, realpathSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { replaceFileAtomicallySync } from '#files'
import type { EventLog } from '#store'
import { StateFile } from '../common/state-file.js'
import { hasReplacedAnotherLedger } from '../continuity/restore-progress.js'

/** Follows the name of `DATA_DIR` in the name of the directory to which a restore moves the existing data by default. */
export const movedDataInfix = '-before-restore-'

const getListPath = (dataDir: string): string => resolve(dataDir, 'replaced-ledgers.json')

const readList = (dataDir: string): readonly string[] => {
  const directories: unknown = new StateFile(getListPath(dataDir)).tryRead(JSON.parse)
  return Array.isArray(directories) ? directories.map(String) : []
}

/** Remembers the directory to which a restore moves the existing data. */
export const noteReplacedLedger = (dataDir: string, directory: string): void =>
  replaceFileAtomicallySync(getListPath(dataDir), `${JSON.stringify([...new Set([...readList(dataDir), directory])])}\n`)

/** Releases up to 0.14.0 kept no list. */
const findBesideDataDirectory = (dataDir: string): readonly string[] => {
  const dataPath = existsSync(dataDir) ? realpathSync(dataDir) : dataDir
  return globSync(`*${movedDataInfix}*`, { cwd: dirname(dataPath) })
    .filter((name) => name.startsWith(basename(dataPath) + movedDataInfix))
    .map((name) => join(dirname(dataPath), name))
}

/** A directory is known to be gone only if its parent is visible. The restore may have run in another container. */
const mayExist = (directory: string): boolean => existsSync(directory) || !existsSync(dirname(directory))

/**
 * Describes the replaced ledgers that may still have an erased account, one sentence each.
 * @throws StoreUnavailableError
 */
export const describeReplacedLedgers = async (log: EventLog, dataDir: string): Promise<readonly string[]> => {
  const directories = new Set([...readList(dataDir).filter(mayExist), ...findBesideDataDirectory(dataDir)])
  const sentences = Array.from(
    directories,
    (directory) => `A restore moved the replaced ledger aside to ${directory}, which erasures do not reach. Delete that directory.`,
  )
  if (await hasReplacedAnotherLedger(log)) {
    sentences.push(
      'A restore left the replaced ledger on its EventStoreDB server or prefix, which erasures do not reach. Delete it, unless you have already.',
    )
  }
  return sentences
}
