import { once } from 'node:events'
import { createConnection, type AddressInfo } from 'node:net'
import Fastify, { type FastifyInstance } from 'fastify'
import { afterEach, describe, expect, it } from 'vitest'
import { Problem, type AuthenticatedRequest } from '#platform'
import { EventStreamSender, type EventStreamSenderOptions } from '../../src/feed/event-stream-sender.js'
import { openSse } from '../../../../test/support/clients/sse-client.js'
import { eventually } from '../../../../test/support/runner/eventually.js'

let fastify: FastifyInstance
afterEach(() => fastify.close())

interface TestServer {
  readonly url: string
  readonly openCount: () => number
  readonly backloggedCount: () => number
  /** The number of chunks that the streams have produced. */
  readonly producedChunks: () => number
}

/** Starts a server that streams 100 kB chunks for as long as the client reads them, or up to `maxChunks`. */
const serve = async (options: EventStreamSenderOptions & { maxChunks?: number; isAllowed?: () => boolean }): Promise<TestServer> => {
  const sender = new EventStreamSender(options)
  let producedChunks = 0
  fastify = Fastify({ forceCloseConnections: true })
  fastify.get('/', async (request, reply) => {
    const authenticatedRequest = request as AuthenticatedRequest
    authenticatedRequest.reauthenticate = async () => {
      if (options.isAllowed?.() === false) {
        throw new Problem({ type: 'unauthorized', detail: '' })
      }
      return { kind: 'apiKey', id: 'a' }
    }
    try {
      await sender.send(authenticatedRequest, reply, async function* (signal) {
        for (let n = 0; n < (options.maxChunks ?? Infinity) && !signal.aborted; n += 1) {
          producedChunks += 1
          yield Buffer.from(`id: ${n}\ndata: ${'x'.repeat(100_000)}\n\n`)
        }
        if (options.maxChunks !== undefined) {
          await once(signal, 'abort')
        }
      })
    } catch (error) {
      if (error instanceof Problem) {
        return reply.status(error.status).send()
      }
      throw error
    }
  })
  await fastify.listen({ port: 0, host: '127.0.0.1' })
  return {
    url: `http://127.0.0.1:${(fastify.server.address() as AddressInfo).port}/`,
    openCount: () => sender.openCount,
    backloggedCount: () => sender.backloggedCount,
    producedChunks: () => producedChunks,
  }
}

describe('EventStreamSender', () => {
  it('applies backpressure to a client that reads nothing, then disconnects it', async () => {
    const { url, openCount, producedChunks } = await serve({ stallTimeoutMs: 300 })
    const socket = createConnection(Number(new URL(url).port), '127.0.0.1').pause()
    socket.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
    await eventually(producedChunks, (count) => count > 0)
    await eventually(openCount, (count) => count === 0)
    // Socket buffers hold a few megabytes, and each chunk is 100 kB.
    expect(producedChunks()).toBeLessThan(200)
    socket.destroy()
  })

  it('keeps a slow client connected and counts it as backlogged', async () => {
    const { url, openCount, backloggedCount } = await serve({ stallTimeoutMs: 5_000 })
    let messageCount = 0
    const client = await openSse(url, { onMessage: () => (messageCount += 1) })
    client.stopReading()
    await eventually(backloggedCount, (count) => count === 1)
    for (const deadline = performance.now() + 6_000; performance.now() < deadline;) {
      await new Promise((resolve) => setTimeout(resolve, 150))
      client.resumeReading()
      await new Promise((resolve) => setTimeout(resolve, 50))
      client.stopReading()
    }
    expect(openCount()).toBe(1)
    expect(messageCount).toBeGreaterThan(0)
    client.disconnect()
    await eventually(openCount, (count) => count === 0)
    expect(backloggedCount()).toBe(0)
  })

  it('ends the stream when its credential is revoked', async () => {
    let allowed = true
    let checkCount = 0
    const isAllowed = () => {
      checkCount += 1
      return allowed
    }
    const { url, openCount } = await serve({ reauthenticateIntervalMs: 20, maxChunks: 1, isAllowed })
    const client = await openSse(url)
    await eventually(() => checkCount >= 3)
    expect(openCount()).toBe(1)
    allowed = false
    await client.ended
    await eventually(openCount, (count) => count === 0)
  })

  it.each([
    [{ maxTotal: 1 }, 503],
    [{ maxPerCredential: 1 }, 429],
  ])('enforces the concurrency limit %o by rejecting a second stream with status %i', async (limits, status) => {
    const { url } = await serve({ ...limits, maxChunks: 1 })
    const client = await openSse(url)
    expect((await fetch(url)).status).toBe(status)
    client.disconnect()
    const secondClient = await eventually(() => openSse(url).catch(() => undefined))
    secondClient?.disconnect()
  })
})
