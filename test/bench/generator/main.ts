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
const runLoad = async (job: LoadJob): Promise<LoadResult> => {
  const { url, connections, seconds, count = Infinity, perSecond } = job
  const nextRequest = createRequestSource(job)
  const latenciesMs: number[] = []
  const errorResponses: string[] = []
  const startedAt = performance.now()
  let sentCount = 0
  const next = () => {
    if (sentCount >= count || performance.now() - startedAt >= seconds * 1000) {
      return undefined
    }
    sentCount += 1
    const waitMs = perSecond === undefined ? 0 : startedAt + (sentCount / perSecond) * 1000 - performance.now()
    return waitMs > 1 ? delay(waitMs).then(nextRequest) : nextRequest()
  }
  const onResponse = (response: string, latencyMs: number): void => {
    latenciesMs.push(latencyMs)
    if (!response.startsWith('HTTP/1.1 2')) {
      errorResponses.push(response.slice(0, 1000))
    }
  }
  await Promise.all(Array.from({ length: connections }, () => sendRequests(url, { next, onResponse })))
  if (errorResponses.length > 0) {
    throw new Error(`${errorResponses.length} of ${latenciesMs.length} requests were rejected. First response: ${errorResponses[0]}`)
  }
  return summarizeLoad(latenciesMs, startedAt)
}

serveParentRequests(runLoad)
