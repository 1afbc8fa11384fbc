import type { Authenticated } from '../auth/decorators.js'
import { Problem } from '../problems/problem.js'
import { networkOf } from './addresses.js'

export interface PlaceLimits {
  /** Of all together. */
  readonly max: number
  /** Of one holder: fewer, so that none can keep the others out. */
  readonly maxEach: number
}

/** Counts what lasts, such as requests in work, for each holder and for all. */
export const createPlaces = ({ max, maxEach }: PlaceLimits) => {
  const taken = new Map<string, number>()
  let open = 0
  return {
    open: (): number => open,
    /** Which limit a holder has reached; undefined: there is a place. */
    full: (holder: string): 'each' | 'all' | undefined => ((taken.get(holder) ?? 0) >= maxEach ? 'each' : open >= max ? 'all' : undefined),
    /** Takes a place. @returns gives it back; to be called once. */
    take: (holder: string): (() => void) => {
      open += 1
      taken.set(holder, (taken.get(holder) ?? 0) + 1)
      return () => {
        open -= 1
        const left = taken.get(holder)! - 1
        if (left > 0) taken.set(holder, left)
        else taken.delete(holder)
      }
    },
  }
}

/** Milliseconds of a round of the event loop that are meant for requests. */
const usualRoundMs = 2
const maxTogether = 32

/**
 * Lets a few requests begin in each round of the event loop, clients in turn: a client that asks for a thousand things at once waits for
 * itself, and callbacks and health checks come in between. As many begin as would have fitted into the round before. They begin
 * together, which takes a third less time than one after another.
 * @returns resolves when it is the client's turn
 */
export const createFairRounds = (roundMs = usualRoundMs): ((client: string) => Promise<void>) => {
  const waiting = new Map<string, (() => void)[]>()
  let together = 1
  const beginNext = (): void => {
    const [client, queue] = waiting.entries().next().value!
    queue.shift()!()
    // Behind all others.
    waiting.delete(client)
    if (queue.length > 0) waiting.set(client, queue)
  }
  const planRound = (): void => {
    let begun = 0
    let begunAt = 0
    setImmediate(() => {
      begunAt = performance.now()
      for (; begun < together && waiting.size > 0; begun += 1) beginNext()
      if (waiting.size > 0) planRound()
    })
    // Node calls this in the same round, when they have done all that they do without waiting.
    setImmediate(() => {
      const fitting = Math.floor((begun * roundMs) / (performance.now() - begunAt))
      together = Math.min(fitting || 1, Math.max(together, 2 * begun), maxTogether)
    })
  }
  return (client) =>
    new Promise((resolve) => {
      if (waiting.size === 0) planRound()
      const queue = waiting.get(client)
      if (queue) queue.push(resolve)
      else waiting.set(client, [resolve])
    })
}

export interface WorkLimits {
  /** Requests of one client that are in work: of a credential, or of an address that shows none. Default: 2,000. */
  readonly perClient?: number
  /** Of all credentials together, and as many of all who show none: these cannot keep the others out. Default: 8,000. */
  readonly all?: number
}

/**
 * Bounds the requests in work, from their headers to the last byte of their answer; streams and requests that wait are among them.
 * @returns to be waited for before a request is begun. @throws Problem 429 or 503
 */
export const createRequestsInWork = ({ perClient = 2_000, all = 8_000 }: WorkLimits = {}) => {
  const limits = { max: all, maxEach: perClient }
  const places = { known: createPlaces(limits), unknown: createPlaces(limits) }
  const turn = createFairRounds()

  return ({ identified, ip }: Authenticated, { raw: answer }: { readonly raw: NodeJS.EventEmitter }): Promise<void> => {
    const client = identified ? `${identified.kind} ${identified.id}` : networkOf(ip)
    const { full, take } = places[identified ? 'known' : 'unknown']
    const limit = full(client)
    if (limit === 'each')
      throw new Problem({ type: 'too-many-requests', detail: `${perClient} requests of this client are in work: no more are taken.` })
    if (limit === 'all') throw new Problem({ type: 'overloaded', detail: `${all} requests are in work: no more are taken.` })
    answer.once('close', take(client))
    return turn(client)
  }
}
export type RequestsInWork = ReturnType<typeof createRequestsInWork>
