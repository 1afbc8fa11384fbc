import type { Connection } from '../connection.js'
import { createPauses, insist } from '../retry.js'
import { isRefusal, projectionsOff } from './refusal.js'
import type { ProjectionServer } from './server.js'
import { statusOf } from './status.js'

const byCategory = '$by_category'
/** Milliseconds. A server that was just started makes its own projections first. */
const maxMs = 8_000

/**
 * Makes sure that the server sorts events by category: our projections read nothing else, and would silently stand still.
 *
 * @throws ProjectionsRefused with the remedy
 */
export const requireByCategory = async (server: ProjectionServer, connection: Connection): Promise<void> => {
  const since = performance.now()
  const pauses = createPauses(connection.closing)
  for (let enabled = false; ; await pauses.next()) {
    const status = await statusOfSystem(server)
    if (status === 'Running') return
    if (performance.now() - since > maxMs)
      throw projectionsOff(status ? `the projection ${byCategory} is ${status}` : `the server has no projection ${byCategory}`)
    if (status && !enabled) await insist(connection, maxMs, () => server.enable(byCategory))
    enabled ||= status !== undefined
  }
}

/** The reason why our projections get no events at the moment; undefined if they do. */
export const checkSystemProjections = async (server: ProjectionServer): Promise<string | undefined> => {
  const status = await statusOfSystem(server)
  return status === 'Running' ? undefined : `the server's projection ${byCategory}, which it reads, is ${status ?? 'not there'}`
}

/** @returns undefined where the server has none */
const statusOfSystem = async (server: ProjectionServer) => {
  try {
    return statusOf((await server.status(byCategory)).status)
  } catch (error) {
    if (isRefusal(error, 'NotFound')) return undefined
    throw error
  }
}
