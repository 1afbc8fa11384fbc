import type { EsdbConnection } from '../connection.js'
import { createJitteredBackoff, withRetry } from '../retry.js'
import { isProjectionRejection, createProjectionsDisabledError } from './errors.js'
import type { ProjectionAdminClient } from './admin-client.js'
import { parseProjectionStatus } from './status.js'

const byCategory = '$by_category'
/** Milliseconds. A server that was just started makes its own projections first. */
const maxMs = 8_000

/**
 * Makes sure that the server sorts events by category: our projections read nothing else, and would silently stand still.
 *
 * @throws ProjectionsRefused with the remedy
 */
export const ensureCategoryProjectionRuns = async (server: ProjectionAdminClient, connection: EsdbConnection): Promise<void> => {
  const since = performance.now()
  const pauses = createJitteredBackoff(connection.closing)
  for (let enabled = false; ; await pauses.next()) {
    const status = await statusOfSystem(server)
    if (status === 'Running') {
      return
    }
    if (performance.now() - since > maxMs) {
      throw createProjectionsDisabledError(
        status ? `the projection ${byCategory} is ${status}` : `the server has no projection ${byCategory}`,
      )
    }
    if (status && !enabled) {
      await withRetry(connection, maxMs, () => server.enable(byCategory))
    }
    enabled ||= status !== undefined
  }
}

/** The reason why our projections get no events at the moment; undefined if they do. */
export const diagnoseCategoryProjection = async (server: ProjectionAdminClient): Promise<string | undefined> => {
  const status = await statusOfSystem(server)
  return status === 'Running' ? undefined : `the server's projection ${byCategory}, which it reads, is ${status ?? 'not there'}`
}

/** @returns undefined where the server has none */
const statusOfSystem = async (server: ProjectionAdminClient) => {
  try {
    return parseProjectionStatus((await server.status(byCategory)).status)
  } catch (error) {
    if (isProjectionRejection(error, 'NotFound')) {
      return undefined
    }
    throw error
  }
}
