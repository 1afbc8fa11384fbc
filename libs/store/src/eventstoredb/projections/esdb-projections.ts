import type { Logger } from 'pino'
import { StoreUnavailableError, hangingProjectionRemedy, missingProjectionReason, type RawEventStore } from '#store'
import type { ProjectionDefinition, ServerProjections, ProjectionStatus } from '#store/projections'
import { createCategoryReader } from '../reading/categories.js'
import type { EsdbConnection } from '../client/connection.js'
import { isTransient } from '../client/client-errors.js'
import { withRetry } from '../client/retry.js'
import { deployProjection, withDeploymentLease, findNextDeploymentStep } from './deploy.js'
import { createDeploymentCache } from './deployment-cache.js'
import { chooseDeploymentTarget, type DeploymentTarget } from './plan.js'
import { addPrefixToSource } from './prefixed-source.js'
import { readEmitted, readEmittedFor } from './read-emitted.js'
import { isProjectionRejection } from '../client/projection-errors.js'
import { createProjectionAdminClient } from '../client/projection-admin-client.js'
import { fetchProjectionState, waitForRebuild } from '../client/projection-status.js'
import { ensureCategoryProjectionRunning, diagnoseCategoryProjection } from '../client/system-projections.js'

export interface EsdbProjectionsOptions {
  /**
   * Validates a projection before it is sent, because broken source code stops the server from listing any projections. Returns the
   * category and the event types that the projection handles. Pass `validateProjection` from `#store/projections`.
   */
  readonly check: (definition: ProjectionDefinition) => {
    readonly category: string
    readonly types: ReadonlySet<string> | undefined
  }
  readonly logger?: Logger | undefined
}

/** Status requests have a shorter retry timeout than deployments, because a delayed status is not useful. */
const retryStatusForMs = 1_500
const retryDeploymentForMs = 8_000

/**
 * Manages projections that run on the server. `start` deploys them, and `stop` leaves them running for other instances.
 *
 * An event reaches a projection in two stages. First, the server's built-in `$by_category` projection appends a link to it, which is a
 * pointer, to the stream of its category: an event of `room-42` is linked in `$ce-room`. Then our projection reads that stream.
 *
 * A reset makes a projection start again from the first event. The server calls each such pass an epoch.
 */
export const createEsdbProjections = (
  connection: EsdbConnection,
  store: RawEventStore,
  definitions: readonly ProjectionDefinition[],
  { check, logger, namePrefix = '' }: EsdbProjectionsOptions & { readonly namePrefix?: string },
): ServerProjections => {
  const projections = new Map(
    definitions.map((definition) => [
      definition.name,
      { definition: { ...definition, source: addPrefixToSource(definition.source, namePrefix) }, ...check(definition) },
    ]),
  )
  if (projections.size !== definitions.length) {
    throw new Error('Two projections have the same name')
  }
  const names = [...projections.keys()]
  const admin = createProjectionAdminClient(connection, retryDeploymentForMs, namePrefix)
  const statusAdmin = createProjectionAdminClient(connection, retryStatusForMs, namePrefix)
  // The status is polled, so long scans would pile up on the server.
  const categoryReader = createCategoryReader(connection, retryStatusForMs, { waitsForScans: false })
  const deployments = createDeploymentCache(statusAdmin, names)

  const requireProjection = (name: string) => {
    const projection = projections.get(name)
    if (!projection) {
      throw new Error(`Unknown projection: ${name}`)
    }
    return projection
  }

  const fetchStatus = async (name: string): Promise<ProjectionStatus> => {
    const { category, types, definition } = requireProjection(name)
    // Query the stages in the order that an event passes them, so that an event that advances between two queries is not missed.
    const awaitingLinkCount = await categoryReader.countUnlinked(namePrefix + category)
    const lastLinkedEntry = await categoryReader.lastEntry(namePrefix + category, types)
    const [{ lastHandledEntry, ...state }, deployment, inputProblem] = await Promise.all([
      fetchProjectionState(statusAdmin, name),
      deployments.find(name),
      diagnoseCategoryProjection(statusAdmin),
    ])
    const isBlocked = state.status === 'Running' && inputProblem !== undefined
    return {
      name,
      ...state,
      ...(isBlocked && { status: 'Stopped', stateReason: inputProblem }),
      position: BigInt(lastHandledEntry),
      head: BigInt(Math.max(lastHandledEntry, lastLinkedEntry) + awaitingLinkCount),
      caughtUp: lastHandledEntry >= lastLinkedEntry && awaitingLinkCount === 0,
      epoch: deployment?.epochCount ?? 0,
      version: deployment?.version ?? definition.version,
    }
  }

  /** A server that is too slow to deploy a projection may not report its state either, but its streams show that it is missing. */
  const getStatus = async (name: string): Promise<ProjectionStatus> => {
    const deployment = await deployments.find(name)
    try {
      return await fetchStatus(name)
    } catch (error) {
      if (deployment || !(error instanceof StoreUnavailableError)) {
        throw error
      }
      const progress = { position: -1n, head: 0n, caughtUp: false, epoch: 0, eventsProcessed: 0 }
      return {
        name,
        status: 'Stopped',
        stateReason: missingProjectionReason,
        ...progress,
        version: requireProjection(name).definition.version,
      }
    }
  }

  const sendCommand = async (command: 'enable' | 'disable' | 'reset', name: string): Promise<void> => {
    requireProjection(name)
    const isRetryable = (error: unknown): boolean => isTransient(error) || isProjectionRejection(error, 'OperationFailed')
    await withRetry(connection, retryDeploymentForMs, () => admin[command](name), isRetryable)
  }

  const findTarget = async (name: string): Promise<DeploymentTarget> =>
    chooseDeploymentTarget(await admin.records(name), requireProjection(name).definition)

  const deployAll = async (): Promise<void> => {
    for (const name of names) {
      await deployProjection(admin, connection, name, await findTarget(name), logger)
    }
  }

  /**
   * Resumes a projection, resetting it first if it cannot recover otherwise. When a projection resumes, the server compares the events
   * emitted since the last checkpoint with the output streams. If an output stream was deleted, this comparison fails on every attempt
   * until the projection is reset.
   */
  const resume = async (name: string): Promise<void> => {
    const { stateReason } = await fetchProjectionState(statusAdmin, name)
    if (stateReason?.includes('emitted in recovery')) {
      logger?.warn({ projection: name }, `Rebuilding the projection ${name}, because it cannot resume: ${stateReason}`)
      await reset(name)
    }
    await sendCommand('enable', name)
  }

  const reset = async (name: string): Promise<void> => {
    await sendCommand('disable', name)
    await sendCommand('reset', name)
    deployments.clear()
  }

  /** Restarts a faulted projection at startup, because the cause of the fault may have been fixed. */
  const enableIfFaulted = async (name: string): Promise<void> => {
    const { status, stateReason } = await fetchProjectionState(statusAdmin, name)
    if (status !== 'Faulted') {
      return
    }
    logger?.warn({ projection: name }, `Restarting the faulted projection ${name}: ${stateReason}`)
    await resume(name)
  }

  /** An output stream can still have entries from before the last reset. This skips them. */
  const readCurrentEpoch: ServerProjections['readEmitted'] = (stream, options) => readEmitted(store, deployments.getEpoch, stream, options)
  return {
    start: async () => {
      try {
        await ensureCategoryProjectionRunning(admin, connection)
        const steps = await Promise.all(names.map(async (name) => findNextDeploymentStep(admin, name, await findTarget(name))))
        if (steps.some((step) => step !== 'leave')) {
          await withDeploymentLease(store, deployAll)
        }
        for (const name of names) {
          await enableIfFaulted(name)
        }
      } finally {
        deployments.clear()
      }
    },
    stop: async () => undefined,
    readEmitted: readCurrentEpoch,
    readEmittedFor: (stream, events) => readEmittedFor(readCurrentEpoch, stream, events),
    status: () => Promise.all(names.map(getStatus)),
    areRunning: async () => {
      const [inputProblem, ...states] = await Promise.all([
        diagnoseCategoryProjection(statusAdmin),
        ...names.map((name) => fetchProjectionState(statusAdmin, name)),
      ])
      return inputProblem === undefined && states.every(({ status }) => status === 'Running')
    },
    enable: async (name) => {
      requireProjection(name)
      await ensureCategoryProjectionRunning(admin, connection)
      await resume(name)
    },
    restartAll: admin.restartAll,
    rebuild: async (name) => {
      requireProjection(name)
      // The server would not respond to the commands.
      if (await admin.isStopping(name)) {
        throw new Error(`Projection ${name} was not rebuilt, because it is still stopping. If that lasts, ${hangingProjectionRemedy}`)
      }
      await reset(name)
      await sendCommand('enable', name)
      await waitForRebuild(() => getStatus(name), connection.closing)
    },
  }
}
