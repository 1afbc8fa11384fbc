// Baseline: bare undici sending the same request bodies repeatedly, with the same concurrency as the service.
import { Agent, request } from 'undici'
import { serveParentRequests } from '../child.js'

export interface SenderJob {
  readonly url: string
  readonly body: string
  readonly callers: number
  readonly seconds: number
}

const connections = 32
const dispatcher = new Agent({ connections })
const headers = { 'content-type': 'application/cloudevents+json' }

serveParentRequests(async ({ url, body, callers, seconds }: SenderJob) => {
  const deadline = performance.now() + seconds * 1000
  const runCaller = async (): Promise<void> => {
    while (performance.now() < deadline) {
      await (await request(url, { dispatcher, method: 'POST', headers, body })).body.dump()
    }
  }
  await Promise.all(Array.from({ length: callers }, runCaller))
  return {}
})
