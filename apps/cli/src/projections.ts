import { openStore } from '#ledger/open'
import { readSettings } from '#platform/settings'
import type { EventStore } from '#store'
import { projectionDefinitions, type Projections, type ProjectionStatus } from '#store/projections'
import { logger } from './common/logger.js'
import { print, UserError, formatTable } from './common/run-command.js'
import { readEnv } from './common/settings.js'
import { createStoreErrorHandler, checkStoreExists } from './common/stores.js'

const projectionNames = projectionDefinitions.map(({ name }) => name)

/** Prints the names of all projections, without opening the store. */
export const listProjections = (): void => print(`${projectionNames.join('\n')}\n`)

/** Prints each projection's status. Returns exit code 0 if all are running, and 1 if any is faulted or stopped. */
export const showProjectionStatus = async ({ json = false }: { readonly json?: boolean }): Promise<number> => {
  const states = await withProjections((projections) => projections.status())
  print(json ? formatJson(states) : formatTable(headings, states.map(toTableRow)))
  return states.every(({ status }) => status === 'Running') ? 0 : 1
}

/** Rebuilds a projection and waits until it has processed the whole log, or has stalled. */
export const rebuildProjection = async (name: string): Promise<void> => {
  if (!projectionNames.includes(name)) {
    throw new UserError(`Unknown projection "${name}". Available projections: ${projectionNames.join(', ')}`)
  }
  await withProjections(async (projections, { isShared }) => {
    const where = isShared ? 'on the server' : 'locally'
    print(`Rebuilding ${name} ${where}: its old output is discarded, and the log is read from the beginning.\n`)
    const startedAt = performance.now()
    await projections.rebuild(name)
    print(`Done: ${name} has caught up with the log after ${((performance.now() - startedAt) / 1000).toFixed(1)} s.\n`)
  })
}

const headings = ['name', 'status', 'version', 'epoch', 'position', 'head', 'lag', 'reason'] as const

/**
 * Returns the number of events that the projection has yet to process. On EventStoreDB, only events in the streams it reads are counted.
 */
const getLag = ({ position, head, caughtUp }: ProjectionStatus): bigint => (caughtUp || position >= head ? 0n : head - position)

const toTableRow = (state: ProjectionStatus): readonly string[] => {
  const { name, status, version, epoch, position, head, stateReason } = state
  // Show a dash for a negative position, which means that no event has been stored or processed yet.
  return [name, status, version, epoch, position < 0n ? '-' : position, head < 0n ? '-' : head, getLag(state), stateReason ?? ''].map(
    String,
  )
}

/** Formats the statuses as JSON. Positions are strings, because they may exceed the safe integer range. */
const formatJson = (states: readonly ProjectionStatus[]): string => {
  const items = states.map((state) => ({
    ...state,
    position: String(state.position),
    head: String(state.head),
    lag: Number(getLag(state)),
  }))
  return `${JSON.stringify(items, undefined, 2)}\n`
}

const inUseHint = 'While the service is running, call GET /v1/projections instead. To use this command, stop the service.'

/**
 * Opens the projections, runs `work`, and closes them. On EventStoreDB, this uses the projections that are already deployed. On SQLite,
 * the service must be stopped. Only `EVENT_STORE_URL` and `DATA_DIR` need to be set.
 * @throws UserError
 */
const withProjections = async <Result>(work: (projections: Projections, store: EventStore) => Promise<Result>): Promise<Result> => {
  const { settings, problems } = readSettings(readEnv())
  const problem = problems.find(({ variable }) => /^(EVENT_STORE_URL|DATA_DIR)/.test(variable))
  if (problem) {
    throw new UserError(`${problem.variable} ${problem.message}`)
  }
  const { eventStore } = settings
  const storeProblem = checkStoreExists(eventStore)
  if (storeProblem !== undefined) {
    throw new UserError(`EVENT_STORE_URL: ${storeProblem}`)
  }

  const { store, projections: createProjections } = await openStore(eventStore, { logger }).catch(
    createStoreErrorHandler(inUseHint, 'EVENT_STORE_URL'),
  )
  try {
    const projections = createProjections(logger)
    if (!store.isShared) {
      await projections.start().catch(createStoreErrorHandler(inUseHint, 'DATA_DIR'))
    }
    return await work(projections, store).finally(() => projections.stop())
  } finally {
    await store.close()
  }
}
