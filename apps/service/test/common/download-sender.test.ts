import { createConnection, type AddressInfo } from 'node:net'
import Fastify, { type FastifyInstance } from 'fastify'
import { afterEach, describe, expect, it } from 'vitest'
import { Problem } from '#platform'
import { eventually } from '../../../../test/support/runner/eventually.js'
import { DownloadSender, type DownloadSenderOptions } from '../../src/common/streaming/download-sender.js'

let fastify: FastifyInstance
afterEach(() => fastify.close())

interface TestServer {
  readonly url: string
  readonly port: number
  readonly linesGenerated: () => number
  readonly inFlight: () => number
  readonly stop: () => void
}

/** Starts a server that sends `lineCount` lines of 1,000 characters each, or fails at line `failsAt`. */
const serve = async (
  lineCount: number,
  options: Partial<DownloadSenderOptions> & { readonly failsAt?: number } = {},
): Promise<TestServer> => {
  const shutdown = new AbortController()
  const sender = new DownloadSender({ shutdownSignal: shutdown.signal, ...options })
  let linesGenerated = 0
  const generateLines = async function* () {
    for (let n = 0; n < lineCount; n += 1) {
      if (n === options.failsAt) {
        throw new Error('The store is unavailable.')
      }
      linesGenerated += 1
      yield `${String(n).padEnd(999, 'x')}\n`
    }
  }
  fastify = Fastify({ forceCloseConnections: true })
  fastify.get('/', async (request, reply) => {
    try {
      await sender.send(request, reply, generateLines(), { 'Content-Type': 'text/plain' })
    } catch (error) {
      if (error instanceof Problem) {
        return reply.status(error.status).send()
      }
      throw error
    }
  })
  await fastify.listen({ port: 0, host: '127.0.0.1' })
  const { port } = fastify.server.address() as AddressInfo
  return {
    url: `http://127.0.0.1:${port}/`,
    port,
    linesGenerated: () => linesGenerated,
    inFlight: () => sender.inFlight,
    stop: () => shutdown.abort(),
  }
}

/** Sends a request and never reads the response. */
const connectStalledClient = (port: number) => {
  const socket = createConnection(port, '127.0.0.1').pause()
  socket.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
  return socket
}

describe('DownloadSender', () => {
  it('sends every line', async () => {
    const { url, inFlight } = await serve(1_000)
    const text = await (await fetch(url)).text()
    expect([text.length, text.slice(-1000, -995)]).toEqual([1_000_000, '999xx'])
    expect(inFlight()).toBe(0)
  })

  it('applies backpressure and disconnects a client that reads nothing', async () => {
    const { port, linesGenerated, inFlight } = await serve(1_000_000, { stallTimeoutMs: 300 })
    const socket = connectStalledClient(port)
    await eventually(linesGenerated, (count) => count > 0)
    await eventually(inFlight, (count) => count === 0)
    // The socket buffers hold a few megabytes.
    expect(linesGenerated()).toBeLessThan(30_000)
    socket.destroy()
  })

  it('destroys the connection if the source fails midway', async () => {
    const errors: unknown[] = []
    const { url } = await serve(1_000, { failsAt: 500, onError: (error) => errors.push(error) })
    await expect(fetch(url).then((response) => response.text())).rejects.toThrow('terminated')
    expect(errors).toEqual([expect.objectContaining({ message: 'The store is unavailable.' })])
  })

  it('aborts downloads in flight when the service stops', async () => {
    const { port, inFlight, stop } = await serve(1_000_000)
    const socket = connectStalledClient(port)
    await eventually(inFlight, (count) => count === 1)
    stop()
    await eventually(inFlight, (count) => count === 0)
    socket.destroy()
  })

  it.each([
    [{ maxTotal: 1 }, 503],
    [{ maxPerCredential: 1 }, 429],
  ])('enforces the concurrency limit %o by rejecting a second download with status %i', async (limits, status) => {
    const { url, port, inFlight } = await serve(1_000_000, limits)
    const socket = connectStalledClient(port)
    await eventually(inFlight, (count) => count === 1)
    expect((await fetch(url)).status).toBe(status)
    socket.destroy()
    await eventually(inFlight, (count) => count === 0)
  })
})
