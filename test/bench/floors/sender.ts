// Baseline: bare undici sending the same request bodies repeatedly, with the same concurrency as the service.
import { Agent, request } from 'undici'
import { answerParent } from '../child.js'

export interface SenderOrder {
  readonly url: string
  readonly body: string
  readonly callers: number
  readonly seconds: number
}

const connections = 32
const dispatcher = new Agent({ connections })
const headers = { 'content-type': 'application/cloudevents+json' }

answerParent(async ({ url, body, callers, seconds }: SenderOrder) => {
  const until = performance.now() + seconds * 1000
  const caller = async (): Promise<void> => {
    while (performance.now() < until) {
      await (await request(url, { dispatcher, method: 'POST', headers, body })).body.dump()
    }
  }
  await Promise.all(Array.from({ length: callers }, caller))
  return {}
})
