// The load generator: sends requests in a process of its own, and says how they were answered.
import { setTimeout as delay } from 'node:timers/promises'
import { answerParent } from '../child.js'
import { converse } from './connection.js'
import { loadOf, type Load } from './load.js'
import { requestsFor, type Asked } from './requests.js'

export type Order = Asked & {
  readonly url: string
  readonly connections: number
  /** Ends after that time, … */
  readonly seconds: number
  /** … or after that many requests, whichever comes first. */
  readonly count?: number
  /** Requests a second over all connections; default: as many as are answered. */
  readonly perSecond?: number
}

/** @throws Error with the first refusal */
const load = async (order: Order): Promise<Load> => {
  const { url, connections, seconds, count = Infinity, perSecond } = order
  const nextRequest = requestsFor(order)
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
  await Promise.all(Array.from({ length: connections }, () => converse(url, { next, answered })))
  if (refusals.length > 0) {
    throw new Error(`${refusals.length} of ${took.length} requests were refused, the first with: ${refusals[0]}`)
  }
  return loadOf(took, begun)
}

answerParent(load)
