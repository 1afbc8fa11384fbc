import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { lookup as dnsLookup } from 'node:dns'
import { once } from 'node:events'
import { createServer as createTlsServer } from 'node:https'
import { BlockList, createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { afterEach, describe, expect, it, onTestFinished } from 'vitest'
import { createCertificate } from '../../../../../test/double/certificate.js'
import type { DeliveryAllowlist } from '../../../src/deliveries/engine/target-allowlist.js'
import { createDeliveryClient, type DeliveryNetworkOptions } from '../../../src/deliveries/engine/delivery-client.js'
import { emptyAllowlist } from '../support/empty-allowlist.js'

const networks = new BlockList()
networks.addAddress('127.0.0.1')
const loopback: DeliveryAllowlist = { hosts: new Set<string>(), networks }

const cleanups: (() => Promise<unknown>)[] = []
afterEach(async () => {
  for (const close of cleanups.splice(0).toReversed()) {
    await close()
  }
})
const listen = async (server: Server): Promise<number> => {
  const sockets = new Set<Socket>()
  server.on('connection', (socket: Socket) => void sockets.add(socket.on('error', () => undefined)))
  cleanups.push(async () => {
    for (const socket of sockets) {
      socket.destroy()
    }
    await new Promise((resolve) => server.close(resolve))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return (server.address() as AddressInfo).port
}
const createTestClient = (allowlist = loopback, networkOptions: DeliveryNetworkOptions = {}) => {
  const { post, closeAfter } = createDeliveryClient(allowlist, networkOptions)
  cleanups.push(() => closeAfter(Promise.resolve()))
  return (url: string, timeoutMs = 5_000) => post(url, {}, '{}', { timeoutMs })
}
/** Starts a TCP server that can respond with arbitrary bytes. */
const startTarget = async (respond: (socket: Socket) => void) => {
  let connections = 0
  const port = await listen(
    createServer((socket) => {
      connections++
      socket.once('data', () => respond(socket))
    }),
  )
  return { url: `http://127.0.0.1:${port}/`, port, connections: () => connections }
}
/** Writes the text repeatedly, as fast as the client reads it, until the connection closes. */
const writeEndlessly = (socket: Socket, text: string): void => {
  while (socket.writable && socket.write(text)) {
    void 0
  }
  if (socket.writable) {
    socket.once('drain', () => writeEndlessly(socket, text))
  }
}
const createFakeLookup = (...addresses: string[]): typeof dnsLookup =>
  ((_name: string, _options: object, callback: (error: null, records: object[]) => void) =>
    callback(
      null,
      addresses.map((address) => ({ address, family: address.includes(':') ? 6 : 4 })),
    )) as unknown as typeof dnsLookup

describe("the delivery client, when checking a target's address", () => {
  it('does not connect to a host name that resolves to a private address at delivery time', async () => {
    const { port, connections } = await startTarget((socket) => socket.end('HTTP/1.1 204 OK\r\n\r\n'))
    const lookup = createFakeLookup('127.0.0.1', '::1', '::ffff:127.0.0.1', '10.0.0.1', '169.254.169.254')
    const result = await createTestClient(emptyAllowlist, { lookup })(`http://hooks.example.org:${port}/`)
    expect(result).toEqual({ failure: 'the host resolves to a private address' })
    expect(connections()).toBe(0)
  })

  it.each(['127.0.0.1', '[::ffff:127.0.0.1]', '2130706433'])('does not connect to the private address %s', async (host) => {
    const { port, connections } = await startTarget((socket) => socket.end('HTTP/1.1 204 OK\r\n\r\n'))
    expect(await createTestClient(emptyAllowlist)(`http://${host}:${port}/`)).toEqual({ failure: 'the host resolves to a private address' })
    expect(connections()).toBe(0)
  })

  it('connects to a network or host name in the allowlist', async () => {
    const { port } = await startTarget((socket) => socket.end('HTTP/1.1 204 OK\r\n\r\n'))
    const lookup = createFakeLookup('10.0.0.1', '127.0.0.1')
    expect(await createTestClient(loopback, { lookup })(`http://hooks.example.org:${port}/`)).toEqual({ status: 204 })
    const hostAllowlist = { hosts: new Set(['hooks.internal']), networks: new BlockList() }
    expect(await createTestClient(hostAllowlist, { lookup: createFakeLookup('127.0.0.1') })(`http://hooks.internal.:${port}/`)).toEqual({
      status: 204,
    })
  })

  it('returns a redirect status without following it', async () => {
    const redirectTarget = await startTarget((socket) => socket.end('HTTP/1.1 204 OK\r\n\r\n'))
    const { url } = await startTarget((socket) =>
      socket.end(`HTTP/1.1 307 Elsewhere\r\nLocation: ${redirectTarget.url}\r\nContent-Length: 0\r\n\r\n`),
    )
    expect(await createTestClient()(url)).toEqual({ status: 307 })
    expect(redirectTarget.connections()).toBe(0)
  })
})

describe('the delivery client, when a target is slow or misbehaves', () => {
  const trickle = (socket: Socket, prefix: string, chunk: string): void => {
    socket.write(prefix)
    const timer = setInterval(() => socket.write(chunk), 20)
    socket.once('close', () => clearInterval(timer))
  }

  it.each<[string, (socket: Socket) => void]>([
    ['nothing', () => undefined],
    ['half a line', (socket) => socket.write('HTTP/1.1 20')],
    ['an endless trickle of headers', (socket) => trickle(socket, 'HTTP/1.1 200 OK\r\n', 'X-More: x\r\n')],
  ])('times out when the target responds with %s', async (_description, respond) => {
    const { url } = await startTarget(respond)
    expect(await createTestClient()(url, 300)).toEqual({ failure: 'no response within 0.3 s' })
  })

  it('times out when the DNS lookup hangs', async () => {
    const lookup = (() => undefined) as unknown as typeof dnsLookup
    expect(await createTestClient(loopback, { lookup })('http://hooks.example.org/', 300)).toEqual({ failure: 'no response within 0.3 s' })
  })

  it('returns the status when the timeout expires during a slow response body', async () => {
    const { url } = await startTarget((socket) => trickle(socket, 'HTTP/1.1 200 OK\r\nContent-Length: 9999\r\n\r\n', 'x'))
    // Start the 300 ms timer only after the status arrives. On a busy machine, that alone can take longer.
    const { promise: statusReceived, resolve } = Promise.withResolvers<unknown>()
    subscribe('undici:request:headers', resolve)
    onTestFinished(() => void unsubscribe('undici:request:headers', resolve))
    const { setTimeout: setTimer } = globalThis
    globalThis.setTimeout = ((callback: () => void, ms: number) =>
      ms === 300 ? void statusReceived.then(() => setTimer(callback, ms)) : setTimer(callback, ms)) as typeof setTimeout
    const pendingResult = createTestClient()(url, 300)
    globalThis.setTimeout = setTimer
    expect(await pendingResult).toEqual({ status: 200 })
  })

  it('stops reading when the response headers never end', async () => {
    const { url } = await startTarget((socket) => {
      socket.write('HTTP/1.1 200 OK\r\n')
      writeEndlessly(socket, `X-More: ${'x'.repeat(1_000)}\r\n`)
    })
    expect(await createTestClient()(url)).toEqual({ failure: "the response's headers are too large: UND_ERR_HEADERS_OVERFLOW" })
  })

  it('returns the status code and stops reading when the response body never ends', async () => {
    let lastSocket: Socket | undefined
    const { url } = await startTarget((socket) => {
      lastSocket = socket
      socket.write('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n')
      writeEndlessly(socket, `10000\r\n${'x'.repeat(65_536)}\r\n`)
    })
    const before = process.memoryUsage().rss
    for (let n = 0; n < 50; n++) {
      expect(await createTestClient()(url)).toEqual({ status: 200 })
    }
    expect(lastSocket!.bytesWritten).toBeLessThan(20e6)
    expect(process.memoryUsage().rss - before).toBeLessThan(200e6)
  })

  it('reports a non-HTTP response without including its content in the error', async () => {
    const { url } = await startTarget((socket) => socket.end('220 secret-words ESMTP\r\n'))
    const resultJson = JSON.stringify(await createTestClient()(url))
    expect(resultJson).toMatch(/does not match the HTTP/)
    expect(resultJson).not.toContain('secret-words')
  })
})

describe('the Retry-After parser (RFC 9110, section 10.2.3)', () => {
  const serverDate = 'Sun, 06 Nov 1994 08:49:37 GMT'
  it.each<[string, string, number | undefined]>([
    ['503 Busy', 'Retry-After: 120', 120_000],
    ['429 Too Many', 'retry-after: 1', 1_000],
    // Dates are relative to the target's clock. These are the three date formats in section 5.6.7.
    ['503 Busy', `Date: ${serverDate}\r\nRetry-After: Sun, 06 Nov 1994 08:50:37 GMT`, 60_000],
    ['503 Busy', `Date: ${serverDate}\r\nRetry-After: Sunday, 06-Nov-94 08:50:37 GMT`, 60_000],
    ['503 Busy', `Date: ${serverDate}\r\nRetry-After: Sun Nov  6 08:50:37 1994`, 60_000],
    ['429 Too Many', 'Retry-After: 600\r\nRetry-After: 600', 600_000],
    ['429 Too Many', 'Retry-After: soon\r\nRetry-After: 5\r\nRetry-After: 600', 600_000],
    ['429 Too Many', 'Retry-After: 600, 5', 600_000],
    ['503 Busy', `Date: ${serverDate}\r\nDate: ${serverDate}\r\nRetry-After: Sun, 06 Nov 1994 08:50:37 GMT, 5`, 60_000],
    ['204 Fine', 'Retry-After: 5\r\nRetry-After: 5', undefined],
    ['503 Busy', 'Retry-After: 86400', 3_600_000],
    ['503 Busy', `Date: ${serverDate}\r\nRetry-After: Sun, 06 Nov 1994 08:48:37 GMT`, undefined],
    ['503 Busy', 'Retry-After: 0', undefined],
    ['503 Busy', 'Retry-After: soon', undefined],
    ['503 Busy', 'Retry-After: -5', undefined],
    ['500 Broken', 'Retry-After: 120', undefined],
  ])('converts status %s with the headers %j to a retry delay of %s ms', async (status, headers, retryAfter) => {
    const { url } = await startTarget((socket) => socket.end(`HTTP/1.1 ${status}\r\n${headers}\r\nContent-Length: 0\r\n\r\n`))
    expect(await createTestClient()(url)).toEqual({ status: Number(status.slice(0, 3)), retryAfter })
  })
})

describe('the delivery client, over TLS', () => {
  const startTlsServer = async (expiresAt?: Date) => {
    const { cert, key, remove } = await createCertificate(expiresAt)
    remove()
    const port = await listen(createTlsServer({ cert, key }, (_request, response) => response.writeHead(204).end()))
    return { cert, port }
  }

  it('accepts a trusted certificate only for the names that it covers', async () => {
    const { cert: ca, port } = await startTlsServer()
    const post = createTestClient(loopback, { ca, lookup: createFakeLookup('127.0.0.1') })
    expect(await post(`https://localhost:${port}/`)).toEqual({ status: 204 })
    expect(await post(`https://127.0.0.1:${port}/`)).toEqual({ status: 204 })
    expect(await post(`https://hooks.example.org:${port}/`)).toEqual({
      failure: "the server's certificate is for another host name: ERR_TLS_CERT_ALTNAME_INVALID",
    })
  })

  it('rejects a self-signed or expired certificate', async () => {
    const { port } = await startTlsServer()
    expect(await createTestClient()(`https://127.0.0.1:${port}/`)).toEqual({
      failure: expect.stringMatching(/certificate is self-signed.*: DEPTH_ZERO_SELF_SIGNED_CERT/),
    })
    const expiredServer = await startTlsServer(new Date('2020-01-01'))
    expect(await createTestClient(loopback, { ca: expiredServer.cert })(`https://127.0.0.1:${expiredServer.port}/`)).toEqual({
      failure: "the server's certificate has expired: CERT_HAS_EXPIRED",
    })
  })
})
