import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { describe, expect, it } from 'vitest'
import type { EventStore } from '#store'
import {
  appendOk,
  collect,
  numberedEvent,
  isCaughtUp,
  createUniqueCategory,
  expectWithin,
  flattenBatches,
} from '../support/store-fixture.js'
import { openEsdbStoreWithoutProjections } from '../../src/eventstoredb/index.js'

/** Starts a TCP proxy whose connections can be cut while responses are in flight. */
const startCuttableProxy = async (url: string) => {
  const server = new URL(url.replace(/^esdb:/, 'http:'))
  const target = { port: Number(server.port || 2113), host: server.hostname }
  const sockets = new Set<Socket>()
  const relay = createServer((clientSocket) => {
    const serverSocket = connect(target)
    for (const socket of [clientSocket, serverSocket]) {
      sockets.add(socket)
      socket.on('error', () => undefined).on('close', () => (clientSocket.destroy(), serverSocket.destroy(), sockets.delete(socket)))
    }
    clientSocket.pipe(serverSocket).pipe(clientSocket)
  })
  await new Promise<void>((resolve) => relay.listen(0, '127.0.0.1', resolve))
  const { port } = relay.address() as AddressInfo
  server.host = `127.0.0.1:${port}`
  return {
    url: server.href.replace(/^http:/, 'esdb:'),
    cut: () => {
      for (const socket of sockets) {
        socket.destroy()
      }
    },
    close: () => void relay.close(),
  }
}

/** Each writer has its own stream, so a duplicate or lost event shows up in the numbering. */
const write = async (store: EventStore, stream: string, count: number, expectRevisions: boolean, beforeAppend: () => void) => {
  for (let n = 0; n < count; n += 1) {
    beforeAppend()
    await appendOk(store, stream, [numberedEvent(n)], expectRevisions ? (n === 0 ? 'noStream' : n - 1) : 'any')
  }
}

/** Defines the tests for dropped connections, which run against every test server. */
export const describeConnectionDrops = (server: { readonly url: string }): void => {
  describe('a connection that is dropped repeatedly', () => {
    it('does not lose or duplicate events for writers or subscribers', async () => {
      const proxy = await startCuttableProxy(server.url)
      const store = await openEsdbStoreWithoutProjections({ connectionString: proxy.url })
      const category = createUniqueCategory()
      const prefixes = [`${category}-`]
      const receivedEvents: unknown[] = []
      const follow = async () => {
        for await (const item of flattenBatches(store.follow({ prefixes }))) {
          if (!isCaughtUp(item)) {
            receivedEvents.push(item)
          }
          if (receivedEvents.length === 600) {
            return
          }
        }
      }
      const following = follow()
      let appendCount = 0
      // The other writers' appends are then in flight.
      const cutRegularly = () => void ((appendCount += 1) % 50 === 0 && proxy.cut())
      const writing = Promise.all([0, 1, 2, 3, 4, 5].map((n) => write(store, `${category}-${n}`, 100, n % 2 === 0, cutRegularly)))
      await expectWithin('all appends', writing)
      await expectWithin('all events at the follower', following)

      const loggedEvents = await collect(store.readAll({ prefixes }))
      expect(loggedEvents).toHaveLength(600)
      expect(receivedEvents).toEqual(loggedEvents)
      await store.close()
      proxy.close()
    })
  })
}
