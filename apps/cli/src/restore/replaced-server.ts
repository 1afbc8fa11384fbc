import { readLedgerIdentity } from '#ledger'
import { Continuity, createDataDirWitness, isLoss } from '#ledger/continuity'
import { isBackedUpStream, markLedgerReplaced, readReplacement, RestoreMarkError, type Replacement } from '#ledger/open'
import { findRunningInstances, readLatestRuns } from '#ledger/restore'
import type { Settings } from '#platform/settings'
import type { EventStore } from '#store'
import { print, printError, UserError } from '../common/run-command.js'
import { openSourceForCopy } from '../common/stores.js'
import { downloadLedger } from '../backup/download-ledger.js'

/** The state in which a restore has read the configured ledger on EventStoreDB. */
export interface ReplacedState {
  readonly position: bigint
  /** The ID of each instance's last run. */
  readonly runIds: readonly string[]
  /** True if the server lacks an event that `DATA_DIR` has seen. The copy cannot tell, because its positions differ. */
  readonly hasLoss: boolean
}

const retirementNotice =
  'This restore retires the configured ledger: the service will refuse to use it afterward. To test a backup, use --dry-run, or restore it with its own EVENT_STORE_URL and DATA_DIR.'

/** An interrupted restore may have marked the ledger already. */
const openReplacedServer = ({ eventStore }: Settings): Promise<EventStore> =>
  openSourceForCopy('EVENT_STORE_URL', eventStore, { allowedMark: 'replaced' })

/**
 * Copies the configured ledger to a SQLite file, from which its decisions are carried over.
 * @returns undefined, without a file, if the ledger cannot be opened or does not exist
 * @throws UserError
 */
export const downloadReplacedLedger = async (settings: Settings, path: string): Promise<ReplacedState | undefined> => {
  const server = await openReplacedServer(settings).catch((error: Error) => {
    printError(`Warning: no decisions can be carried over from ${error.message}`)
    return undefined
  })
  if (!server) {
    return undefined
  }
  await using _connection = { [Symbol.asyncDispose]: () => server.close() }
  const replacement = await readReplacement(server)
  // Its decisions are outdated, and the ledger that has replaced it would stay in use.
  if (replacement?.isFinal) {
    const cause = new RestoreMarkError(replacement)
    throw new UserError(`Nothing was restored. ${cause.message}.`, { cause })
  }
  await assertNotInUse(server)
  try {
    if (!(await readLedgerIdentity(server))) {
      return undefined
    }
    print(`${retirementNotice}\n`)
    const hasLoss = isLoss(await Continuity.readOnly(server, [createDataDirWitness(server, settings.dataDir)]).askWitnesses())
    return { position: await downloadLedger(server, path, settings), runIds: (await readLatestRuns(server)).map(({ id }) => id), hasLoss }
  } catch (error) {
    throw new UserError(
      `Nothing was restored, because the configured ledger could not be copied: ${(error as Error).message}\nTo restore without its decisions, set EVENT_STORE_URL and EVENT_STORE_PREFIX to the target. The configured ledger is then not marked as replaced, so change every instance and backup job.`,
      { cause: error },
    )
  }
}

const assertNotInUse = async (server: EventStore): Promise<void> => {
  // A server that accepts no writes, as on a full disk, cannot pass on the request for reports. No instance can record on it either.
  const running = await findRunningInstances(server).catch(() => [])
  if (running.length > 0) {
    const names = running.map(({ instance, host }) => `instance ${instance} on ${host}`).join(' and ')
    throw new UserError(
      `Nothing was restored, because the ledger is in use by ${names}.\n${retirementNotice}\nStop every instance, or restart it with --inbox-only, and run this command again if you do want to replace the ledger.`,
    )
  }
}

/**
 * The server has no lock, so an instance or a command may have made a decision since the ledger was read.
 * @throws UserError
 */
export const assertReplacedLedgerUnchanged = async (settings: Settings, { position }: ReplacedState): Promise<void> => {
  const server = await openReplacedServer(settings)
  await using _connection = { [Symbol.asyncDispose]: () => server.close() }
  for await (const { stream } of server.readAll({ after: position })) {
    if (isBackedUpStream(stream)) {
      throw new UserError(
        'The restore was not finished, because the configured ledger was in use meanwhile. Stop every instance, and restore to another empty prefix or server.',
      )
    }
  }
}

/** Returns false, with a warning, if the server does not take the mark. A server that accepts no writes is one reason for a restore. */
export const markReplacedLedger = async (settings: Settings, replacement: Replacement): Promise<boolean> => {
  try {
    const server = await openReplacedServer(settings)
    await markLedgerReplaced(server, replacement).finally(() => server.close())
    return true
  } catch (error) {
    printError(`Warning: the configured ledger could not be marked as replaced: ${(error as Error).message}`)
    return false
  }
}
