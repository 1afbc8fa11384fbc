// The load generator. It runs in its own process, sends requests, and reports throughput and latency.
import { setTimeout as delay } from 'node:timers/promises'
import { serveParentRequests } from '../child.js'
import { sendRequests } from './connection.js'
import { summarizeLoad, type LoadResult } from './load.js'
import { createRequestSource, type Workload } from './requests.js'

export type LoadJob = Workload & {
  readonly url: string
  readonly connections: number
  /** The maximum duration of the run. */
  readonly seconds: number
  /** The maximum number of requests. The run ends at whichever limit it reaches first. */
  readonly count?: number
  /** Requests per second across all connections. Defaults to unlimited. */
  readonly perSecond?: number
}

/** @throws Error describing the first rejected request */
const load = async (order: LoadJob): Promise<LoadResult> => {
  const { url, connections, seconds, count = Infinity, perSecond } = order
  const nextRequest = createRequestSource(order)
  const took: number[] = []
  const refusals: string[] = []
  const begun = performance.now()
  let sent = 0
  const next = () => {
    if (sent >= count || performance.now() - begun >= seconds * 1000) {
      return undefined
    }
    sent += 1
    const early = perSecond === undefined ? 0 : begun + (sent / perSecond) * 1000 - performance.now()
    return early > 1 ? delay(early).then(nextRequest) : nextRequest()
  }
  const answered = (answer: string, ms: number): void => {
    took.push(ms)
    if (!answer.startsWith('HTTP/1.1 2')) {
      refusals.push(answer.slice(0, 1000))
    }
  }
  await Promise.all(Array.from({ length: connections }, () => sendRequests(url, { next, answered })))
  if (refusals.length > 0) {
    throw new Error(`${refusals.length} of ${took.length} requests were rejected. First response: ${refusals[0]}`)
  }
  return summarizeLoad(took, begun)
}

serveParentRequests(load)
