import { ConcurrencyLimiter } from '#async'
import type { AuthenticatedRequest } from '../auth/decorators.js'
import { Problem } from '../problems/problem.js'
import { toClientNetwork } from './ip-addresses.js'

/** Milliseconds of a round of the event loop that are meant for requests. */
const usualRoundMs = 2
const maxTogether = 32

/**
 * Lets a few requests begin in each round of the event loop, clients in turn: a client that asks for a thousand things at once waits for
 * itself, and callbacks and health checks come in between. As many begin as would have fitted into the round before. They begin
 * together, which takes a third less time than one after another.
 * @returns resolves when it is the client's turn
 */
export const createFairScheduler = (roundMs = usualRoundMs): ((client: string) => Promise<void>) => {
  const waiting = new Map<string, (() => void)[]>()
  let together = 1
  const beginNext = (): void => {
    const [client, queue] = waiting.entries().next().value!
    queue.shift()!()
    // Behind all others.
    waiting.delete(client)
    if (queue.length > 0) {
      waiting.set(client, queue)
    }
  }
  const planRound = (): void => {
    let begun = 0
    let begunAt = 0
    setImmediate(() => {
      begunAt = performance.now()
      for (; begun < together && waiting.size > 0; begun += 1) {
        beginNext()
      }
      if (waiting.size > 0) {
        planRound()
      }
    })
    // Node calls this in the same round, when they have done all that they do without waiting.
    setImmediate(() => {
      const fitting = Math.floor((begun * roundMs) / (performance.now() - begunAt))
      together = Math.min(fitting || 1, Math.max(together, 2 * begun), maxTogether)
    })
  }
  return (client) =>
    new Promise((resolve) => {
      if (waiting.size === 0) {
        planRound()
      }
      const queue = waiting.get(client)
      if (queue) {
        queue.push(resolve)
      } else {
        waiting.set(client, [resolve])
      }
    })
}

export interface RequestLimits {
  /** The most requests in flight for one client, which is a credential or, without one, an IP network. Default: 2,000. */
  readonly perClient?: number
  /** The most requests in flight in total. Anonymous requests are counted separately, so they cannot lock others out. Default: 8,000. */
  readonly all?: number
}

/**
 * Limits the requests in flight, from their headers to the last byte of their response. Streams and long polls count too.
 *
 * @returns a function to await before handling a request. It throws a 429 or 503 `Problem` if a limit is reached.
 */
export const createRequestLimiter = ({ perClient = 2_000, all = 8_000 }: RequestLimits = {}) => {
  const limits = { maxTotal: all, maxPerKey: perClient }
  const authenticatedLimiter = new ConcurrencyLimiter(limits)
  const anonymousLimiter = new ConcurrencyLimiter(limits)
  const waitForRound = createFairScheduler()

  return ({ identified, ip }: AuthenticatedRequest, { raw: response }: { readonly raw: NodeJS.EventEmitter }): Promise<void> => {
    const client = identified ? `${identified.kind} ${identified.id}` : toClientNetwork(ip)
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
export type RequestLimiter = ReturnType<typeof createRequestLimiter>
