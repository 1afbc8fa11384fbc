import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { appendOk, collect, numberedEvent, isCaughtUp, getEventNumbers, expectWithin, flattenBatches } from '../../support/store-fixture.js'
import { useEsdbDoubles } from '../support.js'

const { start, openStore } = useEsdbDoubles()

/** Starts a TCP proxy that can silently discard all traffic on its open connections, as a lost route or a broken proxy does. */
const startProxyTo = async (port: number) => {
  const pairs = new Set<readonly [Socket, Socket]>()
  const relay = createServer((clientSocket) => {
    const serverSocket = connect(port, '127.0.0.1')
    const pair = [clientSocket, serverSocket] as const
    pairs.add(pair)
    for (const socket of pair) {
      socket.on('error', () => undefined).on('close', () => (clientSocket.destroy(), serverSocket.destroy(), pairs.delete(pair)))
    }
    clientSocket.pipe(serverSocket).pipe(clientSocket)
  })
  await new Promise<void>((resolve) => relay.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => {
    for (const pair of pairs) {
      for (const socket of pair) {
        socket.destroy()
      }
    }
    relay.close()
  })
  return {
    port: (relay.address() as AddressInfo).port,
    dropAllTraffic: () => {
      for (const pair of pairs) {
        for (const socket of pair) {
          socket.unpipe().resume()
        }
      }
    },
  }
}

it('reconnects writers and subscribers without losing or duplicating events when a connection stops responding', async () => {
  const double = await start()
  const proxy = await startProxyTo(double.port)
  const store = await openStore({ url: `esdb://127.0.0.1:${proxy.port}?tls=false&keepAliveInterval=1000&keepAliveTimeout=1000` })
  const receivedNumbers: unknown[] = []
  const following = (async () => {
    for await (const item of flattenBatches(store.follow())) {
      if (!isCaughtUp(item)) {
        receivedNumbers.push(item.data['n'])
      }
      if (receivedNumbers.length === 3) {
        return
      }
    }
  })()
  await appendOk(store, 'room-1', [numberedEvent(0)], 'noStream')
  proxy.dropAllTraffic()
  await expectWithin('an append over a new connection', appendOk(store, 'room-1', [numberedEvent(1)], 0))
  proxy.dropAllTraffic()
  await expectWithin('an append over a new connection', appendOk(store, 'room-1', [numberedEvent(2)], 'any'))
  await expectWithin('all events at the follower', following)
  expect(receivedNumbers).toEqual([0, 1, 2])
  expect(getEventNumbers(await collect(store.readStream('room-1')))).toEqual([0, 1, 2])
})
