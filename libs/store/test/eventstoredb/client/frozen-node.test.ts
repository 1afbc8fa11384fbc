import { setImmediate, setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createBackend } from '../../../../../test/double/backend.js'
import { startCluster, type Double } from '../../../../../test/double/index.js'
import { startTcpProxy } from '../../../../../test/support/faults/tcp-proxy.js'
import { openEsdbConnection } from '../../../src/eventstoredb/client/connection.js'
import { openEventStoreDb } from '../../../src/eventstoredb/index.js'
import { appendOk, collect, expectWithin, getEventNumbers, numberedEvent } from '../../support/store-fixture.js'
import { useEsdbDoubles } from '../support.js'

const { start, openStore } = useEsdbDoubles()

const startProxyTo = async (double: Double) => {
  const proxy = await startTcpProxy(() => `http://127.0.0.1:${double.port}`)
  onTestFinished(() => proxy.close())
  const { host, port } = new URL(proxy.url)
  return { ...proxy, host, port: Number(port), url: double.url.replace(`127.0.0.1:${double.port}`, host) }
}

/** Waits in real time. `expect.poll` would advance fake timers. */
const expectEventually = async (description: string, isTrue: () => boolean): Promise<void> => {
  for (let attempt = 0; attempt < 6_000 && !isTrue(); attempt += 1) {
    await sleep(10)
  }
  expect(isTrue(), description).toBe(true)
}

describe('a leader that stays frozen', () => {
  it('is left although the client has connected to it again before the election', async () => {
    const backend = createBackend()
    onTestFinished(() => backend.close())
    const ports: number[] = []
    let leaderIndex = 0
    const startMember = (self: number) =>
      start({
        backend,
        members: () =>
          ports.map((port, index) => ({
            id: doubles[index].id,
            host: '127.0.0.1',
            port,
            isLeader: index === leaderIndex,
            isAlive: index >= leaderIndex,
            isSelf: index === self,
          })),
      })
    const doubles = [await startMember(0), await startMember(1), await startMember(2)]
    const oldLeader = await startProxyTo(doubles[0])
    ports.push(oldLeader.port, doubles[1].port, doubles[2].port)
    // The URL omits the old leader, so that a new connection to it cannot be one for discovery.
    const connectionString = `esdb://127.0.0.1:${ports[1]},127.0.0.1:${ports[2]}?tls=false`
    const { store, guardServer } = await openEventStoreDb({ connectionString, retryForMs: 60_000 })
    onTestFinished(() => store.close())
    // As in the service, an append waits for this read after each failure.
    guardServer(async (log) => void (await collect(log.readStream('ledger'))))
    const { position } = await appendOk(store, 'room-1', [numberedEvent(0)], 'noStream')
    const subscriber = (async () => {
      for await (const { events } of store.follow({ after: position, prefixes: ['room-'] })) {
        if (events.length > 0) {
          return events
        }
      }
    })()
    const connectionCount = oldLeader.connectionCount()

    oldLeader.freeze()
    const append = appendOk(store, 'room-1', [numberedEvent(1)], 0)
    await expectEventually('a new connection to the frozen leader', () => oldLeader.connectionCount() > connectionCount)
    leaderIndex = 1

    await expectWithin('the append', append)
    expect(getEventNumbers(await expectWithin('the subscriber', subscriber))).toEqual([1])
    expect(getEventNumbers(await collect(store.readStream('room-1')))).toEqual([0, 1])
  })
})

describe('a connection to a frozen node', () => {
  const connect = (url: string) => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    const connection = openEsdbConnection(url)
    onTestFinished(async () => {
      vi.useRealTimers()
      await connection.close()
    })
    return connection.client
  }

  it.each([
    ['without TLS', false],
    ['with TLS', true],
  ])('is closed after 7 s without a handshake %s', async (_, tls) => {
    const node = await startProxyTo(await start({ tls }))
    node.freeze()
    const read = collect(connect(node.url).readAll()).catch((error) => error)
    await expectEventually('an open connection', () => node.openConnectionCount() === 1)

    await vi.advanceTimersByTimeAsync(7_000)

    // gRPC may already have opened the next connection.
    await expectEventually('a closed connection', () => node.openConnectionCount() < node.connectionCount())
    expect(await read).toMatchObject({ type: 'unavailable' })
  })

  it('is closed after a discovery has given up, so that a long outage piles up no connections', async () => {
    const nodes = [await startProxyTo(await start()), await startProxyTo(await start())]
    nodes.forEach((node) => node.freeze())
    const client = connect(`esdb://${nodes[0].host},${nodes[1].host}?tls=false&maxDiscoverAttempts=3`)
    void collect(client.readAll()).catch(() => undefined)

    // Each request for the cluster's members times out after 5 s.
    for (let count = 1; count <= 6; count += 1) {
      await expectEventually('the next connection', () => {
        vi.advanceTimersByTime(100)
        return nodes[0].connectionCount() + nodes[1].connectionCount() >= count
      })
    }
    await vi.advanceTimersByTimeAsync(7_000)

    await expectEventually('no open connection', () => nodes.every((node) => node.openConnectionCount() === 0))
  })

  const subscribeAndFreeze = async (options = '') => {
    const node = await startProxyTo(await start())
    const subscription = connect(node.url + options).subscribeToAll()
    const errors: unknown[] = []
    subscription.on('error', (error) => errors.push(error)).resume()
    await new Promise((resolve) => subscription.once('confirmation', resolve))
    node.freeze()
    return { node, errors }
  }

  it('is closed within 10 s, even if it only carries an idle subscription', async () => {
    const { node, errors } = await subscribeAndFreeze()

    await vi.advanceTimersByTimeAsync(10_000)

    await expectEventually('the end of the subscription', () => errors.length > 0 && node.openConnectionCount() === 0)
    expect(errors).toMatchObject([{ type: 'unavailable' }])
  })

  it('follows the keepalive settings of the URL', async () => {
    const { errors } = await subscribeAndFreeze('&keepAliveInterval=1000&keepAliveTimeout=1000')

    await vi.advanceTimersByTimeAsync(2_000)

    await expectEventually('the end of the subscription', () => errors.length > 0)
  })

  // The other setting keeps the client's default of 10 s.
  it.each(['keepAliveInterval', 'keepAliveTimeout'])('follows a URL that sets only %s', async (name) => {
    const { errors } = await subscribeAndFreeze(`&${name}=60000`)

    await vi.advanceTimersByTimeAsync(69_000)
    await setImmediate()
    expect(errors).toEqual([])

    await vi.advanceTimersByTimeAsync(1_000)
    await expectEventually('the end of the subscription', () => errors.length > 0)
  })
})

describe('a discovery that fails', () => {
  it('does not crash the process if a call on the previous connection has failed in the meantime', async () => {
    const cluster = await startCluster(2)
    onTestFinished(() => cluster.close())
    const { client, close } = openEsdbConnection(`${cluster.url}&maxDiscoverAttempts=1&keepAliveInterval=600000`)
    onTestFinished(close)
    const unhandledErrors: unknown[] = []
    const recordError = (error: unknown) => unhandledErrors.push(error)
    process.on('unhandledRejection', recordError)
    onTestFinished(() => void process.off('unhandledRejection', recordError))
    const subscription = client.subscribeToAll().resume()
    await new Promise((resolve) => subscription.once('confirmation', resolve))
    // This failure makes the client give up its connection, on which the subscription continues.
    cluster.members[0].faults.next({ on: 'read', kind: 'unavailable' })
    await expect(collect(client.readAll())).rejects.toThrow(/UNAVAILABLE/)
    await setImmediate()

    const subscriptionEnd = new Promise((resolve) => subscription.on('error', resolve))
    const stopped = Promise.all([cluster.stop(0), cluster.stop(1)])
    await expect(collect(client.readAll())).rejects.toThrow(/Failed to discover/)
    await Promise.all([stopped, subscriptionEnd])
    await setImmediate()

    expect(unhandledErrors).toEqual([])
  })
})

describe('a slow server', () => {
  it('finishes a scan that is silent for longer than a frozen node may be, on the same connection', async () => {
    const double = await start()
    const proxy = await startProxyTo(double)
    const store = await openStore(proxy, { retryForMs: 60_000 })
    await appendOk(store, 'rare', [numberedEvent(7)])
    // The reads are the scan, the probe that finds the server responding, and the scan with a longer timeout.
    for (const ms of [11_000, 0, 11_000]) {
      double.faults.next({ on: 'read', kind: 'late', ms })
    }

    expect(await store.last(['rare'])).toMatchObject({ data: { n: 7 } })
    expect(proxy.connectionCount()).toBe(1)
  })
})
