import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type { Logger } from 'pino'
import type { RawEventStore } from '#store'
import type { EsdbConnection } from '../client/connection.js'
import { isTransient } from '../client/client-errors.js'
import { withRetry } from '../client/retry.js'
import { planDeploymentStep, type DeploymentStep, type DeploymentTarget } from './plan.js'
import { isProjectionRejection, ProjectionRequestRejectedError, type ProjectionErrorReason } from '../client/projection-errors.js'
import type { ProjectionAdminClient } from '../client/projection-admin-client.js'

/** How long the deployment of one projection is retried. */
const retryForMs = 10_000

/** These errors are retryable. They mean that another instance made the change first, or that the server is still applying a change. */
const retryableReasons: readonly ProjectionErrorReason[] = ['Conflict', 'NotFound', 'OperationFailed']

/**
 * Determines the next deployment step. The projection's live status takes precedence over its stored definition history, which may not
 * show a recent deletion yet.
 *
 * @param lastRejection Why the server rejected the previous step, if it did.
 */
export const findNextDeploymentStep = async (
  admin: ProjectionAdminClient,
  name: string,
  target: DeploymentTarget,
  lastRejection?: ProjectionErrorReason,
): Promise<DeploymentStep> => {
  if (lastRejection === 'NotFound') {
    return 'create'
  }
  const step = planDeploymentStep(await admin.records(name), target)
  // If creating the projection conflicted although it has no stored definition, the server crashed after reserving the name. Send the
  // source again as an update.
  if (step === 'create' && lastRejection === 'Conflict') {
    return 'update'
  }
  if (step !== 'leave') {
    return step
  }
  const isDeleted = await admin.status(name).then(
    () => false,
    (error: unknown) => isProjectionRejection(error, 'NotFound'),
  )
  return isDeleted ? 'create' : 'leave'
}

/**
 * Deploys a projection step by step, and reads the server's state again before each step. Several instances can therefore deploy at the
 * same time, and any of them can crash at any step.
 *
 * When several changes to a projection are concurrent, the server responds only to the last one. If no response arrives, the projection's
 * stored definition shows whether the step succeeded.
 *
 * @throws ProjectionRequestRejectedError
 * @throws StoreUnavailableError
 */
export const deployProjection = async (
  admin: ProjectionAdminClient,
  connection: EsdbConnection,
  name: string,
  target: DeploymentTarget,
  logger: Logger | undefined,
): Promise<void> => {
  let lastRejection: ProjectionErrorReason | undefined
  const isRetryable = (error: unknown): boolean => {
    lastRejection = error instanceof ProjectionRequestRejectedError ? error.reason : undefined
    return lastRejection ? retryableReasons.includes(lastRejection) : isTransient(error)
  }
  const runSteps = async (): Promise<void> => {
    for (;;) {
      const step = await findNextDeploymentStep(admin, name, target, lastRejection)
      if (step === 'leave') {
        return
      }
      await admin[step](name, target.query, target.emits)
      logger?.info({ projection: name, step }, `Deploying projection ${name}: completed the ${step} step`)
      lastRejection = undefined
    }
  }
  await withRetry(connection, retryForMs, runSteps, isRetryable)
}

const leaseStream = 'projectionDeployments'
/** A lease expires after this time, even if its holder has crashed. */
const leaseDurationMs = 5_000
const leasePollIntervalMs = 50

/**
 * Runs `work` while holding a lease that is shared by all instances on the same store. The lease is acquired by an append with optimistic
 * concurrency. A lease can expire, and waiting for it can time out, so `work` must be safe to run in two instances at once.
 */
export const withDeploymentLease = async (store: RawEventStore, work: () => Promise<void>): Promise<void> => {
  const holder = randomUUID()
  /**
   * Appends an event to the lease stream.
   *
   * @param ends The time at which the lease expires, in Unix milliseconds.
   * @returns The revision of the new event, or undefined if another instance appended first.
   */
  const appendLeaseEvent = async (type: string, ends: number, lastRevision: number | undefined): Promise<number | undefined> => {
    const event = { id: randomUUID(), type, data: { holder, ends }, metadata: {} }
    const result = await store.append(leaseStream, [event], lastRevision ?? 'noStream')
    return result.ok ? result.revision : undefined
  }

  const deadline = performance.now() + 2 * leaseDurationMs
  let leaseRevision: number | undefined
  while (leaseRevision === undefined && performance.now() < deadline) {
    const [last] = await Array.fromAsync(store.readStream(leaseStream, { direction: 'backwards', limit: 1 }))
    if (last?.type === 'TurnTaken' && Number(last.data['ends']) > Date.now()) {
      await delay(leasePollIntervalMs)
    } else {
      leaseRevision = await appendLeaseEvent('TurnTaken', Date.now() + leaseDurationMs, last?.revision)
    }
  }
  try {
    await work()
  } finally {
    if (leaseRevision !== undefined) {
      // Ignore a failure to release the lease, because it expires on its own.
      await appendLeaseEvent('TurnEnded', 0, leaseRevision).catch(() => undefined)
    }
  }
}
