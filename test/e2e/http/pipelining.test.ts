import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { getRaw, readUntilClosed, openSocket } from '../../support/clients/raw-request.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const parseStatuses = (text: string): number[] => [...text.matchAll(/HTTP\/1\.1 (\d{3}) /g)].map(([, status]) => Number(status))
const parseRequestIds = (text: string): string[] => [...text.matchAll(/\r\nx-request-id: (\S+)\r\n/gi)].map(([, id]) => id!)

describe('the server, given pipelined HTTP requests', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld()))
  afterAll(() => world.close())

  /** The bodies contain the sequence that ends a header block. One has a Content-Length, and one is chunked. */
  const buildRequests = (count: number): string[] =>
    Array.from({ length: count }, (_, n) => {
      const headers = `Host: x\r\nX-Request-Id: n${n}\r\nAuthorization: Bearer ${world.secret}\r\nContent-Type: application/json\r\n`
      return [
        `GET /health/live HTTP/1.1\r\n${headers}\r\n`,
        `POST /v1/rooms HTTP/1.1\r\n${headers}Content-Length: 13\r\n\r\n{\r\n\r\n\r\n\r\n\r\n }`,
        `POST /v1/rooms HTTP/1.1\r\n${headers}Transfer-Encoding: chunked\r\n\r\n6\r\n{\r\n\r\n}\r\n0\r\n\r\n`,
        `GET /nowhere HTTP/1.1\r\n${headers}Expect: the-unexpected\r\n\r\n`,
      ][n % 4]!
    })

  it.each([
    ['all at once', 400, Infinity],
    ['in 7-byte chunks', 40, 7],
    ['a byte at a time', 8, 1],
  ])('returns responses in order when many requests are sent %s', async (_, count, chunkSize) => {
    const socket = await openSocket(world.url)
    socket.setNoDelay(true)
    const pendingResponses = readUntilClosed(socket)
    const text = `${buildRequests(count).join('')}GET /health/live HTTP/1.1\r\nHost: x\r\nX-Request-Id: last\r\nConnection: close\r\n\r\n`
    for (let offset = 0; offset < text.length; offset += chunkSize) {
      socket.write(text.slice(offset, offset + chunkSize))
      if (chunkSize < text.length) {
        await new Promise((resolve) => setImmediate(resolve))
      }
    }
    const responses = await pendingResponses
    expect(parseRequestIds(responses)).toEqual([...Array.from({ length: count }, (_, n) => `n${n}`), 'last'])
    expect(parseStatuses(responses)).toEqual([...Array.from({ length: count }, (_, n) => [200, 400, 400, 404][n % 4]), 200])
  })

  it('does not start the second request until the first has finished', async () => {
    const socket = await openSocket(world.url)
    const pendingResponses = readUntilClosed(socket)
    const headers = `Host: x\r\nAuthorization: Bearer ${world.secret}\r\nContent-Type: application/json\r\n`
    socket.write(`GET /v1/events?after=now&wait=5 HTTP/1.1\r\n${headers}\r\n`)
    socket.write(`PUT /v1/consumers/behind HTTP/1.1\r\n${headers}Connection: close\r\nContent-Length: 14\r\n\r\n{"from":"now"}`)
    await getRaw(world.url, '/health/live')
    await world.api('get', '/v1/consumers/behind').expect(404)
    expect(parseStatuses(await pendingResponses)).toEqual([200, expect.any(Number)])
    await world.api('get', '/v1/consumers/behind').expect(200)
  })

  it.each(['/openapi.json', '/metrics', '/v1/rooms?limit=500'])(
    'does not block other clients or exhaust memory when 16 connections each request %s 1,500 times and never read the responses',
    async (path) => {
      const before = process.memoryUsage().rss
      const sockets = await Promise.all(Array.from({ length: 16 }, () => openSocket(world.url)))
      try {
        for (const socket of sockets) {
          socket.pause().on('error', () => undefined)
          socket.write(`GET ${path} HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer ${world.secret}\r\n\r\n`.repeat(1_500))
        }
        for (let n = 0; n < 20; n += 1) {
          expect((await getRaw(world.url, '/health/live')).status).toBe(200)
          await world.callback({ CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', RoomId: 'meanwhile', RoomName: `${n}` }).expect(200)
        }
        expect((process.memoryUsage().rss - before) / 2 ** 20).toBeLessThan(300)
      } finally {
        for (const socket of sockets) {
          socket.destroy()
        }
      }
      await eventually(
        () => getRaw(world.url, '/health/ready'),
        ({ status }) => status === 200,
      )
    },
  )
})
