import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type { Logger } from 'pino'
import type { EventStore } from '#store'
import type { EsdbConnection } from '../connection.js'
import { isTransient } from '../client-errors.js'
import { withRetry } from '../retry.js'
import { planDeploymentStep, type DeploymentStep, type DeploymentTarget } from './plan.js'
import { isProjectionRejection, ProjectionRequestRejected, type ProjectionErrorReason } from './errors.js'
import type { ProjectionAdminClient } from './admin-client.js'

/** Milliseconds for one projection to be as it is wanted. */
const maxMs = 10_000

/** Answers that only say that another instance was faster, or that the server is still at it. */
const passing: readonly ProjectionErrorReason[] = ['Conflict', 'NotFound', 'OperationFailed']

/** The next step. The server's status overrides its records, which a deletion may not have reached. */
export const findNextDeploymentStep = async (
  server: ProjectionAdminClient,
  name: string,
  wanted: DeploymentTarget,
  refused?: ProjectionErrorReason,
): Promise<DeploymentStep> => {
  if (refused === 'NotFound') {
    return 'create'
  }
  const step = planDeploymentStep(await server.records(name), wanted)
  // The server died between taking the name and writing down the text.
  if (step === 'create' && refused === 'Conflict') {
    return 'update'
  }
  if (step !== 'leave') {
    return step
  }
  const gone = await server.status(name).then(
    () => false,
    (error: unknown) => isProjectionRejection(error, 'NotFound'),
  )
  return gone ? 'create' : 'leave'
}

/**
 * Goes one step after another, and looks again before each. So several instances may deploy at once, and it does not
 * matter at which step one of them dies. An answer that does not come is looked for in what the server has written down:
 * it answers only the last one of those who change the same projection at the same time.
 *
 * @throws ProjectionsRefused
 * @throws StoreUnavailable
 */
export const deployProjection = async (
  server: ProjectionAdminClient,
  connection: EsdbConnection,
  name: string,
  wanted: DeploymentTarget,
  logger: Logger | undefined,
): Promise<void> => {
  let refused: ProjectionErrorReason | undefined
  const passes = (error: unknown): boolean => {
    refused = error instanceof ProjectionRequestRejected ? error.reason : undefined
    return refused ? passing.includes(refused) : isTransient(error)
  }
  const go = async (): Promise<void> => {
    for (;;) {
      const step = await findNextDeploymentStep(server, name, wanted, refused)
      if (step === 'leave') {
        return
      }
      await server[step](name, wanted.query, wanted.emits)
      logger?.info({ projection: name, step }, `Deploying projection ${name}: completed the ${step} step`)
      refused = undefined
    }
  }
  await withRetry(connection, maxMs, go, passes)
}

const turnsStream = 'projectionDeployments'
/** Milliseconds after which a turn is over, also when its holder died. */
const maxTurn = 5_000
const pollEvery = 50

/**
 * Waits for its turn among all instances on one store, works, and hands the turn on. A turn is taken by an append at the
 * revision that was read. Since it ends by the clock, the work must stand another instance that does the same.
 */
export const withDeploymentLease = async (store: EventStore, work: () => Promise<void>): Promise<void> => {
  const holder = randomUUID()
  /** @param ends Unix milliseconds @returns the revision of what was written; undefined where another was faster */
  const write = async (type: string, ends: number, after: number | undefined): Promise<number | undefined> => {
    const event = { id: randomUUID(), type, data: { holder, ends }, metadata: {} }
    const result = await store.append(turnsStream, [event], after ?? 'noStream')
    return result.ok ? result.revision : undefined
  }

  const until = performance.now() + 2 * maxTurn
  let taken: number | undefined
  while (taken === undefined && performance.now() < until) {
    const [last] = await Array.fromAsync(store.readStream(turnsStream, { direction: 'backwards', limit: 1 }))
    if (last && Number(last.data['ends']) > Date.now()) {
      await delay(pollEvery)
    } else {
      taken = await write('TurnTaken', Date.now() + maxTurn, last?.revision)
    }
  }
  try {
    await work()
  } finally {
    // If this fails, others find the turn over by the clock.
    if (taken !== undefined) {
      await write('TurnEnded', 0, taken).catch(() => undefined)
    }
  }
}
