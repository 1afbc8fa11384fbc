import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { buildLoadCallback, createCallbackClient, percentile } from '../../support/vendors/vendor-load.js'
import { waitUntilServiceIdle } from '../../support/service/wait-until-idle.js'
import { writeManyEvents } from '../../support/fixtures/many-events.js'
import { readResidentMb, countOpenSockets } from '../../support/programs/process-stats.js'
import { serve, waitForUrl, type Program } from '../../support/programs/program.js'
import { buildTestSettings, writeKey } from '../../support/service/test-settings.js'
import { readStoreEvents } from '../../support/service/test-store.js'
import { findLoggedErrors } from '../checks/logged-errors.js'
import { findFeedDifferences } from '../checks/feed-differences.js'
import { subscribe, type Subscriber } from '../harness/feed-readers.js'
import { pollUntil, waitFor, waitTimeoutMs } from '../harness/wait.js'

export interface StalledSubscriberOptions {
  /** The number of events in the ledger at the start. */
  readonly events: number
  /** The number of subscribers that never read. */
  readonly stalledSubscribers: number
  /** How long callbacks are sent without the stalled subscribers, and then with them, in milliseconds. */
  readonly phaseMs: number
  /** Whether to wait until the service drops the stalled subscribers. Otherwise, they disconnect once the service is idle. */
  readonly waitForDisconnect: boolean
}

const rooms = 500
/** Callbacks per second during the test. */
const rate = 50

/**
 * Runs subscribers that request the whole feed but never read, alongside normal subscribers. Measures memory use and when the
 * stalled subscribers are dropped, and checks what the others receive.
 */
export const runStalledSubscriberScenario = async ({
  events,
  stalledSubscribers,
  phaseMs,
  waitForDisconnect,
}: StalledSubscriberOptions) => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-never-reads-'))
  const file = join(directory, 'room-ledger.db')
  const startedAt = Date.now() - 24 * 3_600_000
  const sockets: Socket[] = []
  const readers: Subscriber[] = []
  let program: Program | undefined
  let memoryTimer: NodeJS.Timeout | undefined
  try {
    await writeManyEvents({ file, directory, count: events, rooms, startedAt })
    const { secret } = await writeKey(directory)
    program = serve(directory, { ...buildTestSettings(directory), EVENT_STORE_URL: `sqlite:${file}`, NODE_ENV: 'production' })
    const { pid } = program
    const url = await waitForUrl(program)
    await waitUntilServiceIdle(program, url, secret)
    const startReader = (after: string, pauseAfter = Infinity): Subscriber => {
      const subscriber = subscribe({ service: () => url, secret, query: { after }, pauseAfter })
      readers.push(subscriber)
      return subscriber
    }
    const vendor = createCallbackClient(url, 8)
    let sentCount = events
    let peakMb = 0
    memoryTimer = setInterval(() => (peakMb = Math.max(peakMb, readResidentMb(pid))), 50)
    const sendCallbacksFor = async (ms: number, shouldStop: () => boolean = () => false) => {
      const latencies: number[] = []
      for (const end = Date.now() + ms; Date.now() < end && !shouldStop(); await delay(1000 / rate)) {
        const sentAt = performance.now()
        await vendor.send(buildLoadCallback(rooms, sentCount++, startedAt).body)
        latencies.push(performance.now() - sentAt)
      }
      return percentile(
        latencies.toSorted((a, b) => a - b),
        0.99,
      )
    }

    // Read the same events with three consecutive normal subscribers first, so that the memory baseline includes their cost.
    for (let round = 0; round < 3; round += 1) {
      const warmUpReader = startReader('start')
      await waitFor(`the warm-up reader to receive ${events} events`, () => warmUpReader.received.length >= events)
      await warmUpReader.stop()
    }
    const liveReaders = Array.from({ length: 3 }, () => startReader('now'))
    await waitFor('the live readers to connect', () => liveReaders.every(({ figures }) => figures.connections === 1))
    const baselineP99 = await sendCallbacksFor(phaseMs)
    const baselineMb = peakMb
    const baselineEventCount = liveReaders[0]!.received.length

    const slowReader = startReader('start', 100)
    await waitFor('the slow reader to receive 100 events', () => slowReader.received.length >= 100)
    const baselineSockets = countOpenSockets(pid)
    const startTime = performance.now()
    for (let n = 0; n < stalledSubscribers; n += 1) {
      sockets.push(openStalledSubscription(url, secret))
    }
    // The first bytes of a response show that the service has accepted the subscriber. The bytes stay in the socket's buffer.
    await Promise.all(sockets.map((socket) => once(socket, 'readable', { signal: AbortSignal.timeout(waitTimeoutMs) })))
    const disconnectedAfterMs = { first: Infinity, last: Infinity }
    const socketTimer = setInterval(() => {
      const remaining = countOpenSockets(pid) - baselineSockets
      if (remaining < stalledSubscribers) {
        disconnectedAfterMs.first = Math.min(disconnectedAfterMs.first, performance.now() - startTime)
      }
      if (remaining <= 0) {
        disconnectedAfterMs.last = Math.min(disconnectedAfterMs.last, performance.now() - startTime)
      }
    }, 250)
    const receivedWhilePaused = slowReader.received.length
    const stalledP99 = await sendCallbacksFor(
      waitForDisconnect ? 90_000 : phaseMs,
      () => waitForDisconnect && disconnectedAfterMs.last < Infinity,
    )
    if (!waitForDisconnect) {
      await waitUntilServiceIdle(program, url, secret, waitTimeoutMs)
    }
    clearInterval(socketTimer)
    for (const socket of sockets) {
      socket.destroy()
    }
    if (waitForDisconnect) {
      slowReader.resume()
    } else {
      slowReader.reconnect()
    }
    // If events are still missing after the timeout, the comparison with the ledger reports them.
    await pollUntil(
      () => slowReader.received.length >= sentCount && liveReaders.every(({ received }) => received.length >= sentCount - events),
    )
    await delay(300)
    await Promise.all(readers.map((subscriber) => subscriber.stop()))
    await vendor.close()

    const ledger = await readStoreEvents(`sqlite:${file}`, 'room-')
    const [baselineLatencies, stalledLatencies] = [
      liveReaders.flatMap(({ received }) => getLatencies(received.slice(0, baselineEventCount))),
      liveReaders.flatMap(({ received }) => getLatencies(received.slice(baselineEventCount))),
    ].map((latencies) => latencies.toSorted((a, b) => a - b))
    return {
      violations: [
        ...liveReaders.flatMap(({ received }, index) => findFeedDifferences(`reader ${index}`, received, ledger.slice(events))),
        ...findFeedDifferences('slow reader', slowReader.received, ledger),
        ...readers.flatMap(({ unexpected }) => unexpected),
        ...findLoggedErrors(program.output()),
        ...(program.hasEnded() ? [`the service exited unexpectedly: ${program.output().slice(-2000)}`] : []),
      ],
      /** Megabytes of memory per stalled subscriber. */
      mbPerSubscriber: (peakMb - baselineMb) / stalledSubscribers,
      disconnectedAfterMs,
      p99: percentile(stalledLatencies!, 0.99),
      figures: {
        'stalled subscribers': stalledSubscribers,
        'memory MB': `${baselineMb.toFixed(0)} before, ${peakMb.toFixed(0)} with stalled subscribers`,
        'callbacks p99 ms': `${baselineP99.toFixed(0)} before, ${stalledP99.toFixed(0)} with stalled subscribers`,
        'seconds until disconnected': `${(disconnectedAfterMs.first / 1000).toFixed(1)} to ${(disconnectedAfterMs.last / 1000).toFixed(1)}`,
        'events the slow reader received before pausing': receivedWhilePaused,
        'live readers p99 ms': `${percentile(baselineLatencies!, 0.99)} before, ${percentile(stalledLatencies!, 0.99)} with stalled subscribers`,
      },
    }
  } finally {
    clearInterval(memoryTimer)
    for (const socket of sockets) {
      socket.destroy()
    }
    await Promise.all(readers.map((subscriber) => subscriber.stop()))
    program?.kill('SIGKILL')
    await program?.ended
    await rm(directory, { recursive: true, force: true })
  }
}

const getLatencies = (received: Subscriber['received']): number[] => received.map(({ latencyMs }) => latencyMs)

/** Subscribes without reading, so that data piles up in the network buffers and then in the service. */
const openStalledSubscription = (url: string, secret: string): Socket => {
  const { hostname, port, host } = new URL(url)
  const socket = connect(Number(port), hostname).on('error', () => undefined)
  socket.pause()
  socket.write(`GET /v1/events/stream?after=start HTTP/1.1\r\nHost: ${host}\r\nAuthorization: Bearer ${secret}\r\n\r\n`)
  return socket
}
