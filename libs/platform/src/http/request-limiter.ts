import { ConcurrencyLimiter } from '#async'
import type { AuthenticatedRequest } from '../routes/decorators.js'
import { Problem } from '../problems/problem.js'
import { toRateLimitKey } from './ip-addresses.js'

/** The time budget for starting new requests in each iteration of the event loop. */
const defaultRoundMs = 2
const maxBatchSize = 32

/**
 * Starts a small batch of requests in each iteration of the event loop, serving clients in round-robin order. A client that sends a
 * thousand requests at once therefore delays only itself. Vendor callbacks and health checks run between the batches.
 *
 * Each batch is sized to fit into `roundMs`, based on how long the previous batch took. Batching takes a third less time than starting
 * the requests one by one.
 *
 * @returns a function that resolves when the client's request may start.
 */
export const createFairScheduler = (roundMs = defaultRoundMs): ((client: string) => Promise<void>) => {
  const queuesByClient = new Map<string, (() => void)[]>()
  let batchSize = 1
  const startNext = (): void => {
    const [client, queue] = queuesByClient.entries().next().value!
    queue.shift()!()
    // Move the client to the back of the rotation.
    queuesByClient.delete(client)
    if (queue.length > 0) {
      queuesByClient.set(client, queue)
    }
  }
  const scheduleRound = (): void => {
    let startedCount = 0
    let startedAt = 0
    setImmediate(() => {
      startedAt = performance.now()
      for (; startedCount < batchSize && queuesByClient.size > 0; startedCount += 1) {
        startNext()
      }
      if (queuesByClient.size > 0) {
        scheduleRound()
      }
    })
    // This callback runs in the same event loop iteration, after the batch of requests has finished its synchronous work.
    setImmediate(() => {
      const fittingCount = Math.floor((startedCount * roundMs) / (performance.now() - startedAt))
      batchSize = Math.min(fittingCount || 1, Math.max(batchSize, 2 * startedCount), maxBatchSize)
    })
  }
  return (client) =>
    new Promise((resolve) => {
      if (queuesByClient.size === 0) {
        scheduleRound()
      }
      const queue = queuesByClient.get(client)
      if (queue) {
        queue.push(resolve)
      } else {
        queuesByClient.set(client, [resolve])
      }
    })
}

export interface RequestLimits {
  /** The maximum number of concurrent requests per client. Clients are identified by credential, or else by IP address. Default: 2,000. */
  readonly perClient?: number
  /**
   * The maximum number of concurrent requests overall. Anonymous requests are counted separately, so they cannot lock out authenticated
   * clients. Default: 8,000.
   */
  readonly all?: number
}

/**
 * Limits concurrent requests, including streams and long polls. A request counts from when its headers arrive until its response ends.
 *
 * @returns a function to await before handling a request. It throws a 429 or 503 `Problem` if a limit is reached.
 */
export const createRequestLimiter = ({ perClient = 2_000, all = 8_000 }: RequestLimits = {}) => {
  const limits = { maxTotal: all, maxPerKey: perClient }
  const authenticatedLimiter = new ConcurrencyLimiter(limits)
  const anonymousLimiter = new ConcurrencyLimiter(limits)
  const waitForRound = createFairScheduler()

  return ({ identified, ip }: AuthenticatedRequest, { raw: response }: { readonly raw: NodeJS.EventEmitter }): Promise<void> => {
    const client = identified ? `${identified.kind} ${identified.id}` : toRateLimitKey(ip)
    const limiter = identified ? authenticatedLimiter : anonymousLimiter
    const slot = limiter.tryAcquire({ key: client })
    if (!slot.acquired) {
      if (slot.limit === 'maxPerKey') {
        throw new Problem({ type: 'too-many-requests', detail: `Too many concurrent requests from this client (limit: ${perClient}).` })
      }
      throw new Problem({ type: 'overloaded', detail: `Too many concurrent requests (limit: ${all}). Retry shortly.` })
    }
    response.once('close', slot.release)
    return waitForRound(client)
  }
}
