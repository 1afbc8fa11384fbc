// A fast webhook receiver that counts the events it receives.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { serveParentRequests } from '../child.js'

const mark = Buffer.from('"specversion"')
let events = 0
let first = Promise.withResolvers<number>()
let lastAt = 0
const server = createServer((request, response) => {
  const parts: Buffer[] = []
  request.on('data', (part: Buffer) => parts.push(part))
  request.on('end', () => {
    const body = Buffer.concat(parts)
    for (let at = body.indexOf(mark); at >= 0; at = body.indexOf(mark, at + mark.length)) {
      events += 1
    }
    lastAt = performance.now()
    first.resolve(lastAt)
    response.writeHead(204).end()
  })
})
await once(server.listen(0, '127.0.0.1'), 'listening')
const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`

export interface ReceiverJob {
  /** How long to count, starting at the first event. If omitted, the request only returns the receiver's URL. */
  readonly seconds?: number
}

serveParentRequests(async ({ seconds }: ReceiverJob) => {
  if (seconds === undefined) {
    return { url, rate: 0 }
  }
  events = 0
  first = Promise.withResolvers()
  const firstAt = await first.promise
  await delay(seconds * 1000)
  return { url, rate: events / ((lastAt - firstAt) / 1000) }
})
