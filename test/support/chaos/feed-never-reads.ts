import { mkdtemp, rm } from 'node:fs/promises'
import { connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { buildLoadCallback, createCallbackClient, percentile } from '../vendor-load.js'
import { waitUntilServiceIdle } from '../wait-until-idle.js'
import { writeManyEvents } from '../many-events.js'
import { residentMb, countOpenSockets } from '../process-stats.js'
import { serve, urlOf, type Program } from '../program.js'
import { settingsFor, writeKey } from '../settings-for.js'
import { readLogOf } from '../test-store.js'
import { findLoggedErrors } from './logged-errors.js'
import { findFeedDifferences } from './feed-differences.js'
import { subscribe, type Subscriber } from './feed-readers.js'

export interface StalledSubscriberOptions {
  /** The number of events in the ledger at the start. */
  readonly events: number
  /** The number of subscribers that never read. */
  readonly still: number
  /** How long callbacks are sent without the stalled subscribers, and then with them, in milliseconds. */
  readonly phaseMs: number
  /** Whether to wait until the service drops the stalled subscribers. Otherwise, they disconnect once the service is idle. */
  readonly untilDropped: boolean
}

const rooms = 500
/** Callbacks per second during the test. */
const rate = 50

/**
 * Runs subscribers that request the whole feed but never read, alongside normal subscribers. Measures memory use and when the
 * stalled subscribers are dropped, and checks what the others receive.
 */
export const runStalledSubscriberScenario = async ({ events, still, phaseMs, untilDropped }: StalledSubscriberOptions) => {
  const folder = await mkdtemp(join(tmpdir(), 'room-ledger-never-reads-'))
  const file = join(folder, 'room-ledger.db')
  const startedAt = Date.now() - 24 * 3_600_000
  const sockets: Socket[] = []
  const readers: Subscriber[] = []
  let program: Program | undefined
  let watch: NodeJS.Timeout | undefined
  try {
    await writeManyEvents({ file, folder, count: events, rooms, startedAt })
    const { secret } = await writeKey(folder)
    program = serve(folder, { ...settingsFor(folder), EVENT_STORE_URL: `sqlite:${file}`, NODE_ENV: 'production' })
    const { pid } = program
    const url = await urlOf(program)
    await waitUntilServiceIdle(program, url, secret)
    const reader = (after: string, stopsAfter = Infinity): Subscriber => {
      const one = subscribe({ service: () => url, secret, query: { after }, stopsAfter })
      readers.push(one)
      return one
    }
    const vendor = createCallbackClient(url, 8)
    let sent = events
    let peak = 0
    watch = setInterval(() => (peak = Math.max(peak, residentMb(pid))), 50)
    const callbacksFor = async (ms: number, isOver: () => boolean = () => false) => {
      const took: number[] = []
      for (const end = Date.now() + ms; Date.now() < end && !isOver(); await delay(1000 / rate)) {
        const at = performance.now()
        await vendor.send(buildLoadCallback(rooms, sent++, startedAt).body)
        took.push(performance.now() - at)
      }
      return percentile(
        took.toSorted((a, b) => a - b),
        0.99,
      )
    }

    // Read the same events with three consecutive normal subscribers first, so that the memory baseline includes their cost.
    for (let time = 0; time < 3; time += 1) {
      const early = reader('start')
      await until(() => early.taken.length >= events)
      await early.stop()
    }
    const others = Array.from({ length: 3 }, () => reader('now'))
    await until(() => others.every(({ figures }) => figures.came === 1))
    const p99Before = await callbacksFor(phaseMs)
    const before = peak
    const quiet = others[0]!.taken.length

    const slow = reader('start', 100)
    await until(() => slow.taken.length >= 100)
    const open = countOpenSockets(pid)
    const begun = performance.now()
    for (let n = 0; n < still; n += 1) {
      sockets.push(askAndNeverRead(url, secret))
    }
    await until(() => countOpenSockets(pid) >= open + still)
    const droppedAfter = { first: Infinity, last: Infinity }
    const looking = setInterval(() => {
      const left = countOpenSockets(pid) - open
      if (left < still) {
        droppedAfter.first = Math.min(droppedAfter.first, performance.now() - begun)
      }
      if (left <= 0) {
        droppedAfter.last = Math.min(droppedAfter.last, performance.now() - begun)
      }
    }, 250)
    const held = slow.taken.length
    const p99With = await callbacksFor(untilDropped ? 90_000 : phaseMs, () => untilDropped && droppedAfter.last < Infinity)
    if (!untilDropped) {
      await waitUntilServiceIdle(program, url, secret, 60_000)
    }
    clearInterval(looking)
    for (const socket of sockets) {
      socket.destroy()
    }
    if (untilDropped) {
      slow.readOn()
    } else {
      slow.hangUp()
    }
    await until(() => slow.taken.length >= sent && others.every(({ taken }) => taken.length >= sent - events))
    await delay(300)
    await Promise.all(readers.map((one) => one.stop()))
    await vendor.close()

    const ledger = await readLogOf(`sqlite:${file}`, 'room-')
    const [alone, beside] = [
      others.flatMap(({ taken }) => timesOf(taken.slice(0, quiet))),
      others.flatMap(({ taken }) => timesOf(taken.slice(quiet))),
    ].map((times) => times.toSorted((a, b) => a - b))
    return {
      violations: [
        ...others.flatMap(({ taken }, index) => findFeedDifferences(`reader ${index}`, taken, ledger.slice(events))),
        ...findFeedDifferences('the slow one', slow.taken, ledger),
        ...readers.flatMap(({ strange }) => strange),
        ...findLoggedErrors(program.output()),
        ...(program.hasEnded() ? [`the service ended: ${program.output().slice(-2000)}`] : []),
      ],
      /** Megabytes of memory per stalled subscriber. */
      eachMb: (peak - before) / still,
      droppedAfter,
      p99: percentile(beside!, 0.99),
      figures: {
        'never read': still,
        'memory MB': `${before.toFixed(0)} before, ${peak.toFixed(0)} with them`,
        'callbacks p99 ms': `${p99Before.toFixed(0)} before, ${p99With.toFixed(0)} with them`,
        'dropped after s': `${(droppedAfter.first / 1000).toFixed(1)} to ${(droppedAfter.last / 1000).toFixed(1)}`,
        'the slow one held': held,
        'others p99 ms': `${percentile(alone!, 0.99)} before, ${percentile(beside!, 0.99)} with them`,
      },
    }
  } finally {
    clearInterval(watch)
    for (const socket of sockets) {
      socket.destroy()
    }
    await Promise.all(readers.map((one) => one.stop()))
    program?.kill('SIGKILL')
    await program?.ended
    await rm(folder, { recursive: true, force: true })
  }
}

const timesOf = (taken: Subscriber['taken']): number[] => taken.map(({ tookMs }) => tookMs)

const until = async (isSo: () => boolean): Promise<void> => {
  for (const deadline = Date.now() + 60_000; !isSo() && Date.now() < deadline;) {
    await delay(20)
  }
}

/** Subscribes without reading, so that data piles up in the network buffers and then in the service. */
const askAndNeverRead = (url: string, secret: string): Socket => {
  const { hostname, port, host } = new URL(url)
  const socket = connect(Number(port), hostname).on('error', () => undefined)
  socket.pause()
  socket.write(`GET /v1/events/stream?after=start HTTP/1.1\r\nHost: ${host}\r\nAuthorization: Bearer ${secret}\r\n\r\n`)
  return socket
}
