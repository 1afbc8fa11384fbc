import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createLedgerClient } from '#client'

const connectTo = async (listener: RequestListener) => {
  const server = createServer(listener)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return createLedgerClient({ url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, apiKey: 'key' })
}
const respond =
  (type: string, body: string, headers = {}): RequestListener =>
  (_, response) =>
    response.writeHead(200, { 'Content-Type': type, ...headers }).end(body)
const redirect =
  (status: number, target: string, page: RequestListener): RequestListener =>
  (request, response) =>
    request.url === target ? page(request, response) : response.writeHead(status, { Location: target }).end()
const foreign = {
  name: 'LedgerError',
  type: 'about:blank',
  message: expect.stringMatching(/^The response did not come from Room Ledger(?!.*secret)/),
}

describe('a client behind a gateway', () => {
  it.each([
    ['a sign-in page', respond('text/html', '<h1>Sign in</h1>')],
    [
      'a redirect to a sign-in page',
      redirect(302, '/login?state=secret', respond('text/html', '<h1>Sign in</h1>', { 'X-Request-Id': '1' })),
    ],
    ['plain text', respond('text/plain', 'OK')],
    ['JSON of its own', respond('application/json', '{"status":"sign-in required"}')],
  ])('rejects %s, whatever the operation returns', async (_, gateway) => {
    const ledger = await connectTo(gateway)

    await expect(ledger.destroyRoom({ roomId: 'a' })).rejects.toMatchObject(foreign)
    await expect(ledger.deleteConsumer({ name: 'a' })).rejects.toMatchObject(foreign)
    await expect(ledger.listBroadcasts({ format: 'csv' })).rejects.toMatchObject(foreign)
    await expect(ledger.getReport({ roomId: 'a' })).rejects.toMatchObject(foreign)
    await expect(ledger.exportEvents()).rejects.toMatchObject(foreign)
    await expect(ledger.followEvents().next()).rejects.toMatchObject(foreign)
  })

  it('rejects an empty response to a command, also in the low-level client', async () => {
    const ledger = await connectTo((_, response) => response.writeHead(204).end())

    await expect(ledger.http.DELETE('/v1/rooms/{roomId}', { params: { path: { roomId: 'a' } } })).rejects.toMatchObject(foreign)
    expect(await ledger.deleteConsumer({ name: 'a' })).toBeUndefined()
  })

  it('follows a redirect to the same endpoint, unless that turns a command into a query', async () => {
    const ledger = await connectTo(redirect(301, '/ledger/v1/rooms', respond('application/json', '{"items":[],"nextCursor":null}')))

    expect(await ledger.listRooms()).toMatchObject({ items: [] })
    await expect(ledger.createRoom({ roomId: 'a', seatTemplate: 'Karaoke' })).rejects.toMatchObject(foreign)
  })
})

describe('a client method', () => {
  it('keeps the byte order mark of a CSV file', async () => {
    const ledger = await connectTo(respond('text/csv', '\uFEFFkey\r\n'))

    expect(await ledger.sumBroadcasts({ format: 'csv', bom: true })).toBe('\uFEFFkey\r\n')
  })

  it('repeats a filter for each ID, and rejects an empty list', async () => {
    const ledger = await connectTo((request, response) => respond('text/csv', request.url!)(request, response))

    expect(await ledger.listBroadcasts({ format: 'csv', owner: ['a,b', 'c'] })).toBe('/v1/broadcasts?format=csv&owner=a%2Cb&owner=c')
    await expect(ledger.listBroadcasts({ owner: [] })).rejects.toThrow('owner needs at least one value')
  })
})
