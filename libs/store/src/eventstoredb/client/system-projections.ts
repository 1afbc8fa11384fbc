import type { ProjectionStatus } from '#store/projections'
import type { EsdbConnection } from './connection.js'
import { createJitteredBackoff, withRetry } from './retry.js'
import { isProjectionRejection, createProjectionsDisabledError } from './projection-errors.js'
import type { ProjectionAdminClient } from './projection-admin-client.js'
import { parseProjectionStatus } from './projection-status.js'

const categoryProjection = '$by_category'
/** A server that has just started needs some time to create its system projections. */
const startupTimeoutMs = 8_000

/**
 * Enables the `$by_category` system projection if needed, and waits until it is running. The ledger's projections read only its output, so
 * without it they would silently never advance.
 *
 * @throws ProjectionRequestRejectedError with a message that says how to fix the server
 */
export const ensureCategoryProjectionRunning = async (admin: ProjectionAdminClient, connection: EsdbConnection): Promise<void> => {
  const startedAt = performance.now()
  const backoff = createJitteredBackoff(connection.closing)
  let hasSentEnable = false
  for (;;) {
    const status = await getCategoryProjectionStatus(admin)
    if (status === 'Running') {
      return
    }
    if (performance.now() - startedAt > startupTimeoutMs) {
      throw createProjectionsDisabledError(
        status ? `the projection ${categoryProjection} is ${status}` : `the server has no projection ${categoryProjection}`,
      )
    }
    if (status && !hasSentEnable) {
      await withRetry(connection, startupTimeoutMs, () => admin.enable(categoryProjection))
      hasSentEnable = true
    }
    await backoff.wait()
  }
}

/** Explains why the ledger's projections are receiving no events, or returns undefined if `$by_category` is running. */
export const diagnoseCategoryProjection = async (admin: ProjectionAdminClient): Promise<string | undefined> => {
  const status = await getCategoryProjectionStatus(admin)
  return status === 'Running' ? undefined : `it depends on the system projection ${categoryProjection}, which is ${status ?? 'missing'}`
}

/** How far `$by_category` has come in the log. A position is -1n if the server reports none. */
export interface CategoryProgress {
  readonly readUpTo: bigint
  /** All links to the events up to this position have been written. */
  readonly linkedUpTo: bigint
}

/** The commit and prepare positions differ before the first event, and inside an explicit transaction. */
const parseLogPosition = (text: string): bigint => BigInt(/^C:(\d+)\/P:\1$/.exec(text)?.[1] ?? -1)

export const fetchCategoryProgress = async (admin: ProjectionAdminClient): Promise<CategoryProgress> => {
  const { status, position, lastCheckpoint, ...details } = await admin.status(categoryProjection)
  const pendingWrites = details.writesInProgress + details.writePendingEventsBeforeCheckpoint + details.writePendingEventsAfterCheckpoint
  const readUpTo = parseLogPosition(position)
  // The server saves a checkpoint every 4,000 events, so on a quiet log, it can be far behind the position for days.
  const isIdle = status === 'Running' && pendingWrites === 0 && readUpTo >= 0n
  return { readUpTo, linkedUpTo: isIdle ? readUpTo : parseLogPosition(lastCheckpoint) }
}

/** Returns undefined if the server does not have the projection. */
const getCategoryProjectionStatus = async (admin: ProjectionAdminClient): Promise<ProjectionStatus['status'] | undefined> => {
  try {
    return parseProjectionStatus((await admin.status(categoryProjection)).status)
  } catch (error) {
    if (isProjectionRejection(error, 'NotFound')) {
      return undefined
    }
    throw error
  }
}
