import { setTimeout as delay } from 'node:timers/promises'
import type { Logger } from 'pino'
import type { EventStore } from '#store'
import type { ProjectionDefinition, Projections, ProjectionStatus } from '#store/projections'
import { createCategoryReader } from '../categories.js'
import type { EsdbConnection } from '../connection.js'
import { isTransient } from '../client-errors.js'
import type { EsdbReader } from '../read.js'
import { withRetry } from '../retry.js'
import { deployProjection, withDeploymentLease, findNextDeploymentStep } from './deploy.js'
import { createDeploymentCache } from './deployment-cache.js'
import { toDeployedSource } from './plan.js'
import { readEmitted, readEmittedFor } from './read-emitted.js'
import { isProjectionRejection } from './errors.js'
import { createProjectionAdminClient } from './admin-client.js'
import { fetchProjectionState } from './status.js'
import { ensureCategoryProjectionRuns, diagnoseCategoryProjection } from './system-projections.js'

export interface EsdbProjectionsOptions {
  /**
   * Looks at a text before it is sent: a broken one blinds the server's list of projections. `checkDefinition` of
   * `#store/projections`, which also says what the text handles: the one category that it reads, and types of events.
   */
  readonly check: (definition: ProjectionDefinition) => {
    readonly category: string
    readonly types: ReadonlySet<string> | undefined
  }
  readonly logger?: Logger | undefined
}

/** Milliseconds: a status that comes late is of no use to anybody. */
const statusPatience = 1_500
const deployPatience = 8_000
/** Between two polls of a rebuild. */
const pollEvery = 100

/** Projections that the server runs. `start` deploys them; `stop` leaves them running for other instances. */
export const createEsdbProjections = (
  connection: EsdbConnection,
  reader: EsdbReader,
  store: EventStore,
  definitions: readonly ProjectionDefinition[],
  { check, logger }: EsdbProjectionsOptions,
): Projections => {
  const checked = new Map(definitions.map((one) => [one.name, { wanted: { ...one, query: toDeployedSource(one) }, ...check(one) }]))
  if (checked.size !== definitions.length) {
    throw new Error('two projections of the same name')
  }
  const server = createProjectionAdminClient(connection, deployPatience)
  const quick = createProjectionAdminClient(connection, statusPatience)
  const categories = createCategoryReader(connection, statusPatience)
  const deployments = createDeploymentCache(quick, [...checked.keys()])

  const named = (name: string) => {
    const found = checked.get(name)
    if (!found) {
      throw new Error(`no projection is called ${name}`)
    }
    return found
  }

  const status = async (name: string): Promise<ProjectionStatus> => {
    const { category, types, wanted } = named(name)
    // In this order, so that events which are linked and handled meanwhile count.
    const unlinked = await categories.countUnlinked(category)
    const last = await categories.lastEntry(category, types)
    const [{ handled, ...shown }, deployed, unfed] = await Promise.all([
      fetchProjectionState(quick, name),
      deployments.find(name),
      diagnoseCategoryProjection(quick),
    ])
    return {
      name,
      ...shown,
      ...(shown.status === 'Running' && unfed !== undefined && { status: 'Stopped', stateReason: unfed }),
      position: BigInt(handled),
      head: BigInt(Math.max(handled, last) + unlinked),
      caughtUp: handled >= last && unlinked === 0,
      epoch: deployed?.epochs ?? 0,
      version: deployed?.version ?? wanted.version,
    }
  }

  const change = async (how: 'enable' | 'disable' | 'reset', name: string): Promise<void> => {
    named(name)
    const passes = (error: unknown) => isTransient(error) || isProjectionRejection(error, 'OperationFailed')
    await withRetry(connection, deployPatience, () => server[how](name), passes)
  }

  const deployAll = async (): Promise<void> => {
    for (const [name, { wanted }] of checked) {
      await deployProjection(server, connection, name, wanted, logger)
    }
  }

  /** The cause of the fault may be over. */
  const reviveFaulted = async (name: string): Promise<void> => {
    const { status, stateReason } = await fetchProjectionState(quick, name)
    if (status !== 'Faulted') {
      return
    }
    logger?.warn({ projection: name }, `Restarting the faulted projection ${name}: ${stateReason}`)
    await change('enable', name)
  }

  const read: Projections['readEmitted'] = (stream, options) => readEmitted(reader, deployments.epochOf, stream, options)
  return {
    start: async () => {
      try {
        await ensureCategoryProjectionRuns(server, connection)
        const steps = await Promise.all([...checked].map(([name, { wanted }]) => findNextDeploymentStep(server, name, wanted)))
        if (steps.some((step) => step !== 'leave')) {
          await withDeploymentLease(store, deployAll)
        }
        for (const name of checked.keys()) {
          await reviveFaulted(name)
        }
      } finally {
        deployments.forget()
      }
    },
    stop: async () => undefined,
    readEmitted: read,
    readEmittedFor: (stream, events) => readEmittedFor(read, stream, events),
    status: () => Promise.all([...checked.keys()].map(status)),
    areRunning: async () => {
      const [unfed, ...states] = await Promise.all([
        diagnoseCategoryProjection(quick),
        ...[...checked.keys()].map((name) => fetchProjectionState(quick, name)),
      ])
      return unfed === undefined && states.every(({ status }) => status === 'Running')
    },
    enable: async (name) => {
      named(name)
      await ensureCategoryProjectionRuns(server, connection)
      await change('enable', name)
    },
    rebuild: async (name) => {
      await change('disable', name)
      await change('reset', name)
      deployments.forget()
      await change('enable', name)
      for (;;) {
        const now = await status(name)
        if (now.status !== 'Running') {
          throw new Error(`projection ${name} was not rebuilt: ${now.stateReason}`)
        }
        if (now.caughtUp) {
          return
        }
        await delay(pollEvery, undefined, { signal: connection.closing })
      }
    },
  }
}
