import { openStore } from '#ledger/open'
import { readSettings } from '#platform/settings'
import type { EventStore } from '#store'
import { projectionDefinitions, type Projections, type ProjectionStatus } from '#store/projections'
import { logger } from './logger.js'
import { print, UserError, formatTable } from './run-command.js'
import { readEnv } from './settings.js'
import { createStoreErrorHandler, checkStoreExists } from './stores.js'

const names = projectionDefinitions.map(({ name }) => name)

/** Prints the names of the projections that this version has; needs no store. */
export const listProjections = (): void => print(`${names.join('\n')}\n`)

/** Exit code 0 when all run, 1 when one is faulted or stopped. */
export const showProjectionStatus = async ({ json = false }: { readonly json?: boolean }): Promise<number> => {
  const states = await withProjections((projections) => projections.status())
  print(json ? jsonOf(states) : formatTable(headings, states.map(cellsOf)))
  return states.every(({ status }) => status === 'Running') ? 0 : 1
}

/** Resolves when the projection has read the log from the beginning, however long that takes. */
export const rebuildProjection = async (name: string): Promise<void> => {
  if (!names.includes(name)) {
    throw new UserError(`There is no projection "${name}". There are: ${names.join(', ')}`)
  }
  await withProjections(async (projections, { engine }) => {
    const where = engine === 'sqlite' ? 'here' : 'at the server'
    print(`Rebuilding ${name} ${where}: its old output is discarded, and the log is read from the beginning.\n`)
    const began = performance.now()
    await projections.rebuild(name)
    print(`Done: ${name} has caught up with the log, after ${((performance.now() - began) / 1000).toFixed(1)} s.\n`)
  })
}

const headings = ['name', 'status', 'version', 'epoch', 'position', 'head', 'lag', 'reason'] as const

/** How many events are still to be read; 0 = none. (EventStoreDB counts the entries of the category that is read.) */
const lagOf = ({ position, head, caughtUp }: ProjectionStatus): bigint => (caughtUp || position >= head ? 0n : head - position)

const cellsOf = (state: ProjectionStatus): readonly string[] => {
  const { name, status, version, epoch, position, head, stateReason } = state
  // Before the first event there is no position.
  return [name, status, version, epoch, position < 0n ? '-' : position, head < 0n ? '-' : head, lagOf(state), stateReason ?? ''].map(String)
}

/** The same for programs: positions as text, since they may not fit into a number. */
const jsonOf = (states: readonly ProjectionStatus[]): string => {
  const items = states.map((state) => ({ ...state, position: String(state.position), head: String(state.head), lag: Number(lagOf(state)) }))
  return `${JSON.stringify(items, undefined, 2)}\n`
}

const instead = 'runs the projections itself: ask it with GET /v1/projections, or stop it first.'

/**
 * Opens the projections where they run, and closes them after the work: at EventStoreDB's server, where this deploys nothing, or
 * over a SQLite file that no service has open. Of the settings only `EVENT_STORE_URL` and `DATA_DIR` count: neither vendor nor
 * keys are needed.
 * @throws Refused
 */
const withProjections = async <Result>(work: (projections: Projections, store: EventStore) => Promise<Result>): Promise<Result> => {
  const { settings, problems } = readSettings(readEnv())
  const problem = problems.find(({ variable }) => variable === 'EVENT_STORE_URL')
  if (problem) {
    throw new UserError(`${problem.variable} ${problem.message}`)
  }
  const { eventStore } = settings
  const flaw = checkStoreExists(eventStore)
  if (flaw !== undefined) {
    throw new UserError(`EVENT_STORE_URL: ${flaw}`)
  }

  const { store, projections: at } = await openStore(eventStore, { logger }).catch(createStoreErrorHandler(instead, 'EVENT_STORE_URL'))
  try {
    const projections = at(logger)
    if (store.engine === 'sqlite') {
      await projections.start().catch(createStoreErrorHandler(instead, 'DATA_DIR'))
    }
    return await work(projections, store).finally(() => projections.stop())
  } finally {
    await store.close()
  }
}
