import { setTimeout as delay } from 'node:timers/promises'
import type { RecordedEvent } from '#store'
import { createSeededRandom } from '../../double/seeded-random.js'
import { openTestStore, readLogOf } from '../test-store.js'
import { createChaosClients } from './clients.js'
import { findLoggedErrors } from './logged-errors.js'
import { findFeedDifferences } from './feed-differences.js'
import { readAllFeedPages, pageThrough, subscribe, type DisconnectPlan, type FeedReader, type ReceivedFeedEvent } from './feed-readers.js'
import { createChaosEnvironment, type ChaosEnvironment } from './environment.js'
import { runLoad } from './load.js'
import { spawnInstance, type ServiceInstance } from './service-instance.js'

export interface FeedReconnectOptions {
  readonly seed: number
  /** The number of times that each reader disconnects at a random point and reconnects. */
  readonly reconnects: number
  /** The number of times that the service is stopped with SIGKILL or SIGTERM and restarted. */
  readonly restarts: number
  /** The maximum time that the service runs between restarts, in milliseconds. */
  readonly livesMs: number
}

const wanted = ['OwnerChanged', 'RoomUpdateRequested', 'RequestAccepted']

/** Disconnects feed readers at random points and restarts the service while events are being written. */
export const runFeedReconnectScenario = async ({ seed, reconnects, restarts, livesMs }: FeedReconnectOptions) => {
  const roll = createSeededRandom(seed)
  const field = await createChaosEnvironment()
  const store = await openTestStore(field.folder)
  const clients = createChaosClients(field)
  const ends: string[] = []
  const said: string[] = []
  let instance: ServiceInstance | undefined
  let readers: Readonly<Record<string, FeedReader>> = {}
  let over = false
  try {
    instance = await spawnInstance(field, 'one', store.url)
    const before = (await readLogOf(store.url, 'room-')).length
    const { cursor: after } = (await clients.get('/v1/events?after=now')).body as { cursor: string }
    const watched = `${field.run}-watched`
    const reader = (query: object) => ({ service: field.next, secret: field.secret, query: { after, ...query } })
    readers = {
      'one who wants all': subscribe(reader({}), cuts(createSeededRandom(seed + 101), reconnects)),
      'one who wants some types': subscribe(reader({ types: wanted.join() }), cuts(createSeededRandom(seed + 102), reconnects)),
      'one who wants one room': subscribe(reader({ roomId: watched }), cuts(createSeededRandom(seed + 103), reconnects)),
      'one who turns pages': pageThrough(reader({}), pageCuts(createSeededRandom(seed + 104))),
    }
    const writing = [
      runLoad(field, clients, { seed, actions: Infinity, before: async () => (await delay(150), !over) }),
      tellOf(watched, clients, () => over),
    ]
    for (let restart = 0; restart < restarts; restart += 1) {
      await delay((0.3 + 0.7 * roll()) * livesMs)
      ends.push(...(await endedBy(field, instance, roll() < 0.5 ? 'SIGKILL' : 'SIGTERM')))
      said.push(instance.program.output())
      instance = await spawnInstance(field, 'one', store.url)
    }
    const cut = () => Object.values(readers).every(({ figures, strange }) => figures.cut >= reconnects || strange.length > 0)
    for (const deadline = Date.now() + 60_000 + reconnects * 2000; !cut() && Date.now() < deadline;) {
      await delay(50)
    }
    over = true
    await Promise.all(writing)

    const { ledger, pages } = await atRest(store.url, before, () => readAllFeedPages(reader({})))
    const expectedOf = (log: readonly RecordedEvent[]): Readonly<Record<string, readonly RecordedEvent[]>> => ({
      'one who wants all': log,
      'one who wants some types': log.filter(({ type }) => wanted.includes(type)),
      'one who wants one room': log.filter(({ stream }) => stream === `room-${watched}`),
      'one who turns pages': log,
    })
    const expected = expectedOf(ledger)
    const complete = () => Object.entries(readers).every(([name, { taken }]) => taken.length >= expected[name]!.length)
    for (const deadline = Date.now() + 60_000; !complete() && Date.now() < deadline;) {
      await delay(50)
    }
    // Allow time for late duplicates to arrive.
    await delay(300)
    await Promise.all(Object.values(readers).map((each) => each.stop()))
    // The service may have recorded more events on its own since then, and readers that were still connected received them too.
    const later = expectedOf((await readLogOf(store.url, 'room-')).slice(before))
    const givenTo = (name: string, taken: readonly ReceivedFeedEvent[]) =>
      later[name]!.slice(0, Math.max(taken.length, expected[name]!.length))
    const all = readers['one who wants all']!.taken.map(({ cursor }) => cursor)
    return {
      violations: [
        ...ends,
        ...Object.entries(readers).flatMap(([name, { taken, strange, figures }]) => [
          ...strange.map((each) => `${name}: ${each}`),
          ...findFeedDifferences(name, taken, givenTo(name, taken)),
          ...(figures.cut >= reconnects ? [] : [`${name} was cut ${figures.cut} times only`]),
        ]),
        ...findFeedDifferences('pages at the end', pages, ledger),
        ...(pages.some(({ cursor }, index) => cursor !== all[index]) ? ['a page and the stream have different cursors for one event'] : []),
        ...[...said, instance.program.output()].flatMap(findLoggedErrors),
        ...instance.complaints(),
      ],
      figures: {
        restarts,
        events: ledger.length,
        'of some types': expected['one who wants some types']!.length,
        'of one room': expected['one who wants one room']!.length,
        ...Object.fromEntries(
          Object.entries(readers).map(([name, { figures }]) => [
            name,
            `came ${figures.came}, cut ${figures.cut}, within ${figures.within}`,
          ]),
        ),
      },
    }
  } finally {
    over = true
    await Promise.all(Object.values(readers).map((each) => each.stop()))
    instance?.program.kill('SIGKILL')
    await instance?.program.ended
    await field.close()
    await store.close()
  }
}

/** Plans disconnects: half after a random number of bytes, and half after a random time. */
const cuts = (roll: () => number, times: number): (() => DisconnectPlan | undefined) => {
  let left = times
  return () => {
    if (left <= 0) {
      return undefined
    }
    left -= 1
    return roll() < 0.5 ? { bytes: 1 + Math.floor(roll() * 8000), ms: 1500 } : { bytes: Infinity, ms: roll() * 600 }
  }
}

/** Gives half of the page requests a short random timeout and a small random limit. */
const pageCuts =
  (roll: () => number): (() => DisconnectPlan | undefined) =>
  () =>
    roll() < 0.5 ? { bytes: 1 + Math.floor(roll() * 40), ms: roll() * 20 } : undefined

/** Sends a steady stream of callbacks for one room. */
const tellOf = async (RoomId: string, { callback }: ReturnType<typeof createChaosClients>, isOver: () => boolean): Promise<void> => {
  for (let n = 0; !isOver(); n += 1) {
    const RoomInfo = { RoomId, RoomName: `Größe ${n} 🎤` }
    const body = { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', Operator_Account: 'erik', EventTime: Date.now(), RoomInfo }
    await callback(body)
    await delay(30)
  }
}

/** Stops an instance with a signal. Reports a violation if SIGTERM does not cause a clean exit within 10 seconds. */
const endedBy = async (field: ChaosEnvironment, { url, program }: ServiceInstance, signal: 'SIGKILL' | 'SIGTERM'): Promise<string[]> => {
  const begun = performance.now()
  program.kill(signal)
  const { code } = await program.ended
  field.instances.splice(field.instances.indexOf(url), 1)
  const seconds = (performance.now() - begun) / 1000
  return signal === 'SIGKILL' || (code === 0 && seconds < 10)
    ? []
    : [`with open streams SIGTERM ended it with ${code} after ${seconds.toFixed(1)} s: ${program.output().slice(-2000)}`]
}

/** Waits until the ledger stops growing, and returns it together with the result of `read`. */
const atRest = async <T>(url: string, before: number, read: () => Promise<T>): Promise<{ ledger: readonly RecordedEvent[]; pages: T }> => {
  for (const deadline = Date.now() + 60_000; ;) {
    // Read the ledger first, so that anything written while the pages are being read shows up as growth.
    const ledger = (await readLogOf(url, 'room-')).slice(before)
    const pages = await read()
    await delay(1500)
    const still = (await readLogOf(url, 'room-')).length === before + ledger.length
    if (still || Date.now() > deadline) {
      return { pages, ledger }
    }
  }
}
