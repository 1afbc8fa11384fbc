// A fast webhook receiver that counts the events it receives.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { serveParentRequests } from '../child.js'

const eventMarker = Buffer.from('"specversion"')
let eventCount = 0
let firstRequest = Promise.withResolvers<number>()
let lastRequestAt = 0
const server = createServer((request, response) => {
  const chunks: Buffer[] = []
  request.on('data', (chunk: Buffer) => chunks.push(chunk))
  request.on('end', () => {
    const body = Buffer.concat(chunks)
    for (let offset = body.indexOf(eventMarker); offset >= 0; offset = body.indexOf(eventMarker, offset + eventMarker.length)) {
      eventCount += 1
    }
    lastRequestAt = performance.now()
    firstRequest.resolve(lastRequestAt)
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
  eventCount = 0
  firstRequest = Promise.withResolvers()
  const firstRequestAt = await firstRequest.promise
  await delay(seconds * 1000)
  return { url, rate: eventCount / ((lastRequestAt - firstRequestAt) / 1000) }
})
