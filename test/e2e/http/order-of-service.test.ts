import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { createWorld } from '../../support/service/world.js'

const burstSize = 400

const send = async (socket: Socket, requestLine: string, body = ''): Promise<string> => {
  socket.write(`${requestLine} HTTP/1.1\r\nHost: ledger\r\nContent-Length: ${body.length}\r\n\r\n${body}`)
  const [response] = await once(socket, 'data')
  return String(response).split(' ')[1]!
}

// The service shares this event loop and the gift hook needs no disk, so the order does not depend on the machine's speed.
it('responds to a callback before most of a burst of API requests that arrived earlier', async () => {
  const world = await createWorld()
  onTestFinished(() => world.close())
  const sockets = Array.from({ length: burstSize + 1 }, () => connect(Number(new URL(world.url).port), '127.0.0.1'))
  onTestFinished(() => sockets.forEach((socket) => socket.destroy()))
  await Promise.all(sockets.map((socket) => send(socket, 'GET /health/live')))
  const command = 'Live.CallbackBeforeSendGift'
  const query = buildSignedQuery({ CallbackCommand: command })

  const apiStatuses: string[] = []
  const burst = sockets.slice(1).map(async (socket) => apiStatuses.push(await send(socket, 'GET /problems/room-destroyed')))
  const callbackStatus = await send(sockets[0]!, `POST /callbacks/live?${query}`, JSON.stringify({ CallbackCommand: command }))
  const servedEarlier = apiStatuses.length
  await Promise.all(burst)

  expect(new Set([callbackStatus, ...apiStatuses])).toEqual(new Set(['200']))
  expect(servedEarlier).toBeLessThan(burstSize / 2)
})
