import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { lookup as dnsLookup } from 'node:dns'
import { once } from 'node:events'
import { createServer as createTlsServer } from 'node:https'
import { BlockList, createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { afterEach, describe, expect, it, onTestFinished } from 'vitest'
import { makeCertificate } from '../../../../test/double/certificate.js'
import type { DeliveryAllowlist } from '../../src/deliveries/target-allowlist.js'
import { createDeliveryClient, type DeliveryNetworkOptions } from '../../src/deliveries/delivery-client.js'
import { emptyAllowlist } from './empty-allowlist.js'

const networks = new BlockList()
networks.addAddress('127.0.0.1')
const loopback: DeliveryAllowlist = { hosts: new Set<string>(), networks }

const closing: (() => Promise<unknown>)[] = []
afterEach(async () => {
  for (const close of closing.splice(0).toReversed()) {
    await close()
  }
})
const listen = async (server: Server): Promise<number> => {
  const sockets = new Set<Socket>()
  server.on('connection', (socket: Socket) => void sockets.add(socket.on('error', () => undefined)))
  closing.push(async () => {
    for (const socket of sockets) {
      socket.destroy()
    }
    await new Promise((closed) => server.close(closed))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return (server.address() as AddressInfo).port
}
const posting = (allowed = loopback, surroundings: DeliveryNetworkOptions = {}) => {
  const { post, closeAfter } = createDeliveryClient(allowed, surroundings)
  closing.push(() => closeAfter(Promise.resolve()))
  return (url: string, timeoutMs = 5_000) => post(url, {}, '{}', { timeoutMs })
}
/** A target that says what it likes. */
const target = async (answer: (socket: Socket) => void) => {
  let connections = 0
  const port = await listen(
    createServer((socket) => {
      connections++
      socket.once('data', () => answer(socket))
    }),
  )
  return { url: `http://127.0.0.1:${port}/`, port, connections: () => connections }
}
/** Writes the same again as fast as it is taken, until the other side has enough. */
const endlessly = (socket: Socket, text: string): void => {
  while (socket.writable && socket.write(text)) {
    void 0
  }
  if (socket.writable) {
    socket.once('drain', () => endlessly(socket, text))
  }
}
const leadingTo = (...addresses: string[]): typeof dnsLookup =>
  ((_name: string, _options: object, done: (error: null, found: object[]) => void) =>
    done(
      null,
      addresses.map((address) => ({ address, family: address.includes(':') ? 6 : 4 })),
    )) as unknown as typeof dnsLookup

describe('where a connection goes', () => {
  it('given a name that leads to private addresses by now, when something is sent, then nobody is connected to', async () => {
    const { port, connections } = await target((socket) => socket.end('HTTP/1.1 204 OK\r\n\r\n'))
    const lookup = leadingTo('127.0.0.1', '::1', '::ffff:127.0.0.1', '10.0.0.1', '169.254.169.254')
    const answer = await posting(emptyAllowlist, { lookup })(`http://hooks.example.org:${port}/`)
    expect(answer).toEqual({ failure: 'the name leads to a private address' })
    expect(connections()).toBe(0)
  })

  it.each(['127.0.0.1', '[::ffff:127.0.0.1]', '2130706433'])('given %s itself, then nobody is connected to', async (host) => {
    const { port, connections } = await target((socket) => socket.end('HTTP/1.1 204 OK\r\n\r\n'))
    expect(await posting(emptyAllowlist)(`http://${host}:${port}/`)).toEqual({ failure: 'the name leads to a private address' })
    expect(connections()).toBe(0)
  })

  it('given a network or a name that is allowed, then what leads there is connected to', async () => {
    const { port } = await target((socket) => socket.end('HTTP/1.1 204 OK\r\n\r\n'))
    const lookup = leadingTo('10.0.0.1', '127.0.0.1')
    expect(await posting(loopback, { lookup })(`http://hooks.example.org:${port}/`)).toEqual({ status: 204 })
    const byName = { hosts: new Set(['hooks.internal']), networks: new BlockList() }
    expect(await posting(byName, { lookup: leadingTo('127.0.0.1') })(`http://hooks.internal.:${port}/`)).toEqual({ status: 204 })
  })

  it('given a redirect, then it is the answer, and not followed', async () => {
    const inside = await target((socket) => socket.end('HTTP/1.1 204 OK\r\n\r\n'))
    const { url } = await target((socket) => socket.end(`HTTP/1.1 307 Elsewhere\r\nLocation: ${inside.url}\r\nContent-Length: 0\r\n\r\n`))
    expect(await posting()(url)).toEqual({ status: 307 })
    expect(inside.connections()).toBe(0)
  })
})

describe('answers that never come, or never end', () => {
  const slowly = (socket: Socket, begin: string, more: string): void => {
    socket.write(begin)
    const timer = setInterval(() => socket.write(more), 20)
    socket.once('close', () => clearInterval(timer))
  }

  it.each<[string, (socket: Socket) => void]>([
    ['nothing', () => undefined],
    ['half a line', (socket) => socket.write('HTTP/1.1 20')],
    ['a header a moment', (socket) => slowly(socket, 'HTTP/1.1 200 OK\r\n', 'X-More: x\r\n')],
  ])('given a target that answers with %s, then the attempt ends in time', async (_what, answer) => {
    const { url } = await target(answer)
    expect(await posting()(url, 300)).toEqual({ failure: 'no answer within 0.3 s' })
  })

  it('given a name that is never found, nor not found, then the attempt ends in time', async () => {
    const lookup = (() => undefined) as unknown as typeof dnsLookup
    expect(await posting(loopback, { lookup })('http://hooks.example.org/', 300)).toEqual({ failure: 'no answer within 0.3 s' })
  })

  it('given a body that comes a byte a moment, then the status counts, and the rest is not waited for longer', async () => {
    const { url } = await target((socket) => slowly(socket, 'HTTP/1.1 200 OK\r\nContent-Length: 9999\r\n\r\n', 'x'))
    // The 300 ms begin when the status has come: on a busy machine that alone may take longer.
    const { promise: hasStatus, resolve } = Promise.withResolvers<unknown>()
    subscribe('undici:request:headers', resolve)
    onTestFinished(() => void unsubscribe('undici:request:headers', resolve))
    const { setTimeout: setTimer } = globalThis
    globalThis.setTimeout = ((call: () => void, ms: number) =>
      ms === 300 ? void hasStatus.then(() => setTimer(call, ms)) : setTimer(call, ms)) as typeof setTimeout
    const answer = posting()(url, 300)
    globalThis.setTimeout = setTimer
    expect(await answer).toEqual({ status: 200 })
  })

  it('given headers without an end, then few of them are taken', async () => {
    const { url } = await target((socket) => {
      socket.write('HTTP/1.1 200 OK\r\n')
      endlessly(socket, `X-More: ${'x'.repeat(1_000)}\r\n`)
    })
    expect(await posting()(url)).toEqual({ failure: 'UND_ERR_HEADERS_OVERFLOW' })
  })

  it('given a body without an end, then the status counts, and little of the body is read', async () => {
    let socketOf: Socket | undefined
    const { url } = await target((socket) => {
      socketOf = socket
      socket.write('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n')
      endlessly(socket, `10000\r\n${'x'.repeat(65_536)}\r\n`)
    })
    const before = process.memoryUsage().rss
    for (let n = 0; n < 50; n++) {
      expect(await posting()(url)).toEqual({ status: 200 })
    }
    expect(socketOf!.bytesWritten).toBeLessThan(20e6)
    expect(process.memoryUsage().rss - before).toBeLessThan(200e6)
  })

  it('given something that is no HTTP, then a word says so, and not what the target said', async () => {
    const { url } = await target((socket) => socket.end('220 secret-words ESMTP\r\n'))
    const answer = JSON.stringify(await posting()(url))
    expect(answer).toMatch(/does not match the HTTP/)
    expect(answer).not.toContain('secret-words')
  })
})

describe('Retry-After (RFC 9110, section 10.2.3)', () => {
  const at = 'Sun, 06 Nov 1994 08:49:37 GMT'
  it.each<[string, string, number | undefined]>([
    ['503 Busy', 'Retry-After: 120', 120_000],
    ['429 Too Many', 'retry-after: 1', 1_000],
    // By the clock of the target, in each of the three forms of a date (section 5.6.7).
    ['503 Busy', `Date: ${at}\r\nRetry-After: Sun, 06 Nov 1994 08:50:37 GMT`, 60_000],
    ['503 Busy', `Date: ${at}\r\nRetry-After: Sunday, 06-Nov-94 08:50:37 GMT`, 60_000],
    ['503 Busy', `Date: ${at}\r\nRetry-After: Sun Nov  6 08:50:37 1994`, 60_000],
    ['503 Busy', 'Retry-After: 86400', 3_600_000],
    ['503 Busy', `Date: ${at}\r\nRetry-After: Sun, 06 Nov 1994 08:48:37 GMT`, undefined],
    ['503 Busy', 'Retry-After: 0', undefined],
    ['503 Busy', 'Retry-After: soon', undefined],
    ['503 Busy', 'Retry-After: -5', undefined],
    ['500 Broken', 'Retry-After: 120', undefined],
  ])('given %s with %j, then the wait is %s ms', async (status, headers, retryAfter) => {
    const { url } = await target((socket) => socket.end(`HTTP/1.1 ${status}\r\n${headers}\r\nContent-Length: 0\r\n\r\n`))
    expect(await posting()(url)).toEqual({ status: Number(status.slice(0, 3)), retryAfter })
  })
})

describe('TLS', () => {
  const secured = async (until?: Date) => {
    const { cert, key, remove } = await makeCertificate(until)
    remove()
    const port = await listen(createTlsServer({ cert, key }, (_request, response) => response.writeHead(204).end()))
    return { cert, port }
  }

  it('given a certificate that is trusted, valid and for that name, then the answer counts', async () => {
    const { cert: ca, port } = await secured()
    const post = posting(loopback, { ca, lookup: leadingTo('127.0.0.1') })
    expect(await post(`https://localhost:${port}/`)).toEqual({ status: 204 })
    expect(await post(`https://127.0.0.1:${port}/`)).toEqual({ status: 204 })
    expect(await post(`https://hooks.example.org:${port}/`)).toEqual({ failure: 'ERR_TLS_CERT_ALTNAME_INVALID' })
  })

  it('given one that is signed by itself, or has run out, then nothing is sent', async () => {
    const { port } = await secured()
    expect(await posting()(`https://127.0.0.1:${port}/`)).toEqual({ failure: 'DEPTH_ZERO_SELF_SIGNED_CERT' })
    const old = await secured(new Date('2020-01-01'))
    expect(await posting(loopback, { ca: old.cert })(`https://127.0.0.1:${old.port}/`)).toEqual({ failure: 'CERT_HAS_EXPIRED' })
  })
})
