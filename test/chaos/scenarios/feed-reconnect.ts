import { setTimeout as delay } from 'node:timers/promises'
import type { RecordedEvent } from '#store'
import { createSeededRandom } from '../../double/seeded-random.js'
import { openTestStore, readStoreEvents } from '../../support/service/test-store.js'
import { createChaosClients } from '../harness/clients.js'
import { findLoggedErrors } from '../checks/logged-errors.js'
import { findFeedDifferences } from '../checks/feed-differences.js'
import {
  readAllFeedPages,
  pollFeedPages,
  subscribe,
  type DisconnectPlan,
  type FeedReader,
  type ReceivedFeedEvent,
} from '../harness/feed-readers.js'
import { createChaosEnvironment, type ChaosEnvironment } from '../harness/environment.js'
import { runLoad } from '../harness/load.js'
import { spawnInstance, type ServiceInstance } from '../harness/service-instance.js'
import { pollUntil, waitTimeoutMs } from '../harness/wait.js'

export interface FeedReconnectOptions {
  readonly seed: number
  /** The number of times that each reader disconnects at a random point and reconnects. */
  readonly reconnects: number
  /** The number of times that the service is stopped with SIGKILL or SIGTERM and restarted. */
  readonly restarts: number
  /** The maximum time that the service runs between restarts, in milliseconds. */
  readonly maxUptimeMs: number
}

const filteredTypes = ['OwnerChanged', 'RoomUpdateRequested', 'RequestAccepted']

/** Disconnects feed readers at random points and restarts the service while events are being written. */
export const runFeedReconnectScenario = async ({ seed, reconnects, restarts, maxUptimeMs }: FeedReconnectOptions) => {
  const random = createSeededRandom(seed)
  const environment = await createChaosEnvironment()
  const store = await openTestStore(environment.directory)
  const clients = createChaosClients(environment)
  const shutdownViolations: string[] = []
  const outputs: string[] = []
  let instance: ServiceInstance | undefined
  let readers: Readonly<Record<string, FeedReader>> = {}
  let isStopped = false
  try {
    instance = await spawnInstance(environment, 'one', store.url)
    const initialEventCount = (await readStoreEvents(store.url, 'room-')).length
    const { cursor: after } = (await clients.get('/v1/events?after=now')).body as { cursor: string }
    const watchedRoomId = `${environment.runId}-watched`
    const buildReaderOptions = (query: object) => ({
      service: environment.nextInstanceUrl,
      secret: environment.secret,
      query: { after, ...query },
    })
    readers = {
      'unfiltered subscriber': subscribe(buildReaderOptions({}), planDisconnects(createSeededRandom(seed + 101), reconnects)),
      'type-filtered subscriber': subscribe(
        buildReaderOptions({ types: filteredTypes.join() }),
        planDisconnects(createSeededRandom(seed + 102), reconnects),
      ),
      'room-filtered subscriber': subscribe(
        buildReaderOptions({ roomId: watchedRoomId }),
        planDisconnects(createSeededRandom(seed + 103), reconnects),
      ),
      'page reader': pollFeedPages(buildReaderOptions({}), planPageTimeouts(createSeededRandom(seed + 104))),
    }
    const writers = [
      runLoad(environment, clients, { seed, actions: Infinity, beforeAction: async () => (await delay(150), !isStopped) }),
      sendCallbacks(watchedRoomId, clients, () => isStopped),
    ]
    for (let restart = 0; restart < restarts; restart += 1) {
      await delay((0.3 + 0.7 * random()) * maxUptimeMs)
      shutdownViolations.push(...(await stopInstance(environment, instance, random() < 0.5 ? 'SIGKILL' : 'SIGTERM')))
      outputs.push(instance.program.output())
      instance = await spawnInstance(environment, 'one', store.url)
    }
    const hasEnoughDisconnects = () =>
      Object.values(readers).every(({ figures, unexpected }) => figures.disconnects >= reconnects || unexpected.length > 0)
    // A reader that has too few disconnects after the timeout is reported as a violation below.
    await pollUntil(hasEnoughDisconnects, { timeoutMs: waitTimeoutMs + reconnects * 2000, intervalMs: 50 })
    isStopped = true
    await Promise.all(writers)

    const { ledger, pages } = await readWhenStable(store.url, initialEventCount, () => readAllFeedPages(buildReaderOptions({})))
    const groupExpectedByReader = (log: readonly RecordedEvent[]): Readonly<Record<string, readonly RecordedEvent[]>> => ({
      'unfiltered subscriber': log,
      'type-filtered subscriber': log.filter(({ type }) => filteredTypes.includes(type)),
      'room-filtered subscriber': log.filter(({ stream }) => stream === `room-${watchedRoomId}`),
      'page reader': log,
    })
    const expected = groupExpectedByReader(ledger)
    const hasAllEvents = () => Object.entries(readers).every(([name, { received }]) => received.length >= expected[name]!.length)
    // If events are still missing after the timeout, the comparison with the ledger reports them.
    await pollUntil(hasAllEvents, { intervalMs: 50 })
    // Allow time for late duplicates to arrive.
    await delay(300)
    await Promise.all(Object.values(readers).map((reader) => reader.stop()))
    // The service may have recorded more events on its own since then, and readers that were still connected received them too.
    const finalExpected = groupExpectedByReader((await readStoreEvents(store.url, 'room-')).slice(initialEventCount))
    const getExpectedEvents = (name: string, received: readonly ReceivedFeedEvent[]) =>
      finalExpected[name]!.slice(0, Math.max(received.length, expected[name]!.length))
    const streamCursors = readers['unfiltered subscriber']!.received.map(({ cursor }) => cursor)
    return {
      violations: [
        ...shutdownViolations,
        ...Object.entries(readers).flatMap(([name, { received, unexpected, figures }]) => [
          ...unexpected.map((message) => `${name}: ${message}`),
          ...findFeedDifferences(name, received, getExpectedEvents(name, received)),
          ...(figures.disconnects >= reconnects ? [] : [`${name} was disconnected only ${figures.disconnects} times`]),
        ]),
        ...findFeedDifferences('final page read', pages, ledger),
        ...(pages.some(({ cursor }, index) => cursor !== streamCursors[index])
          ? ['a page and the stream have different cursors for one event']
          : []),
        ...[...outputs, instance.program.output()].flatMap(findLoggedErrors),
        ...instance.listProblems(),
      ],
      figures: {
        restarts,
        events: ledger.length,
        'events matching the type filter': expected['type-filtered subscriber']!.length,
        'events matching the room filter': expected['room-filtered subscriber']!.length,
        ...Object.fromEntries(
          Object.entries(readers).map(([name, { figures }]) => [
            name,
            `${figures.connections} connections, ${figures.disconnects} planned disconnects, ${figures.midEventDisconnects} mid-event disconnects`,
          ]),
        ),
      },
    }
  } finally {
    isStopped = true
    await Promise.all(Object.values(readers).map((reader) => reader.stop()))
    instance?.program.kill('SIGKILL')
    await instance?.program.ended
    await environment.close()
    await store.close()
  }
}

/** Plans disconnects: half after a random number of bytes, and half after a random time. */
const planDisconnects = (random: () => number, times: number): (() => DisconnectPlan | undefined) => {
  let remaining = times
  return () => {
    if (remaining <= 0) {
      return undefined
    }
    remaining -= 1
    return random() < 0.5 ? { bytes: 1 + Math.floor(random() * 8000), ms: 1500 } : { bytes: Infinity, ms: random() * 600 }
  }
}

/** Gives half of the page requests a short random timeout and a small random limit. */
const planPageTimeouts =
  (random: () => number): (() => DisconnectPlan | undefined) =>
  () =>
    random() < 0.5 ? { bytes: 1 + Math.floor(random() * 40), ms: random() * 20 } : undefined

/** Sends a steady stream of callbacks for one room. */
const sendCallbacks = async (
  RoomId: string,
  { sendCallback }: ReturnType<typeof createChaosClients>,
  shouldStop: () => boolean,
): Promise<void> => {
  for (let n = 0; !shouldStop(); n += 1) {
    const RoomInfo = { RoomId, RoomName: `Größe ${n} 🎤` }
    const body = { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', Operator_Account: 'erik', EventTime: Date.now(), RoomInfo }
    await sendCallback(body)
    await delay(30)
  }
}

/** Stops an instance with a signal. Reports a violation if SIGTERM does not cause a clean exit within 10 seconds. */
const stopInstance = async (
  environment: ChaosEnvironment,
  { url, program }: ServiceInstance,
  signal: 'SIGKILL' | 'SIGTERM',
): Promise<string[]> => {
  const startTime = performance.now()
  program.kill(signal)
  const { code } = await program.ended
  environment.instances.splice(environment.instances.indexOf(url), 1)
  const seconds = (performance.now() - startTime) / 1000
  return signal === 'SIGKILL' || (code === 0 && seconds < 10)
    ? []
    : [`on SIGTERM with open streams, the service exited with code ${code} after ${seconds.toFixed(1)} s: ${program.output().slice(-2000)}`]
}

/** Waits until the ledger stops growing, and returns it together with the result of `read`. */
const readWhenStable = async <T>(
  url: string,
  initialEventCount: number,
  read: () => Promise<T>,
): Promise<{ ledger: readonly RecordedEvent[]; pages: T }> => {
  for (const deadline = Date.now() + waitTimeoutMs; ;) {
    // Read the ledger first, so that anything written while the pages are being read shows up as growth.
    const ledger = (await readStoreEvents(url, 'room-')).slice(initialEventCount)
    const pages = await read()
    await delay(1500)
    const isStable = (await readStoreEvents(url, 'room-')).length === initialEventCount + ledger.length
    if (isStable) {
      return { pages, ledger }
    }
    if (Date.now() > deadline) {
      throw new Error('Timed out after five minutes while waiting for the ledger to stop growing.')
    }
  }
}
