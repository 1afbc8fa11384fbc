import { cp } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import type { Bench } from '../bench.js'
import { createCallbackSender, type CallbackLoad } from '../callback-load.js'
import type { CallbackSeries, LoadResult } from '../generator/index.js'
import { getCallbackPath } from '../generator/requests.js'
import { callbackAt } from '../generator/series.js'
import { waitUntilIdle } from '../idle.js'
import { importCallbacks } from '../ledger.js'
import { median, type Measurement } from '../measurement.js'
import { measureInRounds } from '../rounds.js'
import type { Service } from '../service.js'

const connections = 32
const dashboardCount = 20
const readsPerRound = 15

/** Rooms that each have one long life, in which a score changes. */
interface BusyRooms {
  readonly series: CallbackSeries
  /** The number of facts that each room has at the start. */
  readonly facts: number
  /** The number of callbacks of the series that have been sent or imported. */
  sent: number
}

const createBusyRooms = (run: string, rooms: number, facts: number): BusyRooms => ({
  series: { run: `${run}-${facts}`, shape: 'scored', rooms, startedAt: Date.UTC(2025, 0, 1) },
  facts,
  sent: rooms * facts,
})

/** Facts are spread across several short rooms, because the measurement's own facts would otherwise make them long. */
const shortRoomCount = 20

interface ReadTarget {
  readonly roomId: string
  /** A time in the middle of the room's life. */
  readonly at: string
  /** A time just before the room's newest fact was recorded. */
  readonly knownAt: string
}

const readPaths = {
  'newest page of the history': ({ roomId }: ReadTarget) => `/v1/rooms/${roomId}/history?order=desc`,
  'owner trail': ({ roomId }: ReadTarget) => `/v1/rooms/${roomId}/owners`,
  'room with ?at=': ({ roomId, at }: ReadTarget) => `/v1/rooms/${roomId}?at=${at}`,
  'owner lookup': ({ roomId, at, knownAt }: ReadTarget) => `/v1/audit/owner?roomId=${roomId}&at=${at}&knownAt=${knownAt}`,
}
type ReadName = keyof typeof readPaths
const allReads = Object.keys(readPaths) as readonly ReadName[]

const expectOk = async (response: Response): Promise<void> => {
  const body = await response.text()
  if (!response.ok) {
    throw new Error(`${response.url} responded with ${response.status}: ${body}`)
  }
}

/** Sends the next fact of the series. Consecutive facts go to the rooms in round-robin order. */
const sendFact = async (service: Service, busyRooms: BusyRooms): Promise<ReadTarget> => {
  const { series, facts } = busyRooms
  const callbackIndex = busyRooms.sent
  busyRooms.sent += 1
  const knownAt = new Date().toISOString()
  const body = { ...callbackAt(series, callbackIndex), EventTime: Date.now() }
  const headers = { 'Content-Type': 'application/json' }
  await expectOk(await fetch(service.url + getCallbackPath(body), { method: 'POST', headers, body: JSON.stringify(body) }))
  const at = new Date(series.startedAt + series.rooms * facts * (0.25 + Math.random() / 2)).toISOString()
  return { roomId: `${series.run}-${callbackIndex % series.rooms}`, at, knownAt }
}

/** Returns the median time of a read that follows a new fact, in milliseconds. */
const timeReads = async (service: Service, busyRooms: BusyRooms, name: ReadName): Promise<number> => {
  const times: number[] = []
  for (let count = 0; count < readsPerRound; count += 1) {
    const path = readPaths[name](await sendFact(service, busyRooms))
    const startedAt = performance.now()
    await expectOk(await service.get(path))
    times.push(performance.now() - startedAt)
  }
  return median(times)
}

/** Compares reads of long rooms with the same reads of the first, shortest rooms. */
const measureReads = async (
  bench: Bench,
  service: Service,
  allRooms: readonly BusyRooms[],
  names: readonly ReadName[],
  prefix = '',
): Promise<readonly Measurement[]> => {
  const describe = ({ facts }: BusyRooms): string => `${facts.toLocaleString('en')} facts`
  const measurements: Measurement[] = []
  for (const busyRooms of allRooms) {
    const firstReadTimes: number[] = []
    for (let slot = 0; slot < busyRooms.series.rooms; slot += 1) {
      const startedAt = performance.now()
      await expectOk(await service.get(`/v1/rooms/${busyRooms.series.run}-${slot}/history`))
      firstReadTimes.push(performance.now() - startedAt)
    }
    measurements.push({ what: `${prefix}${describe(busyRooms)}: first read after startup`, unit: 'ms', values: firstReadTimes })
  }
  for (const name of names) {
    const measures = allRooms.map((busyRooms) => [describe(busyRooms), () => timeReads(service, busyRooms, name)] as const)
    const [shortest, ...longer] = Object.entries(await measureInRounds(bench.rounds, Object.fromEntries(measures)))
    const baseline = { name: shortest![0], values: shortest![1] }
    for (const [length, values] of longer) {
      measurements.push({ what: `${prefix}${length}: ${name}`, unit: 'ms', values, baseline, target: { atMost: 3 } })
    }
  }
  return measurements
}

/** Once a second, sends a fact to a busy room and then requests the given reads, one after the other. */
const runDashboard = async (service: Service, busyRooms: BusyRooms, names: readonly ReadName[], startsAt: number, seconds: number) => {
  for (let second = 0; second < seconds; second += 1) {
    await delay(Math.max(0, startsAt + second * 1000 - performance.now()))
    const target = await sendFact(service, busyRooms)
    for (const name of names) {
      await expectOk(await service.get(readPaths[name](target)))
    }
  }
}

/** Measures other rooms' callbacks while dashboards poll. The baseline sends the same facts to the busy rooms, but reads nothing. */
const measureCallbacksWhilePolling = async (bench: Bench, service: Service, longRooms: readonly BusyRooms[]): Promise<Measurement> => {
  const generator = bench.generator()
  const series: CallbackSeries = { run: 'other', shape: 'lives', rooms: 100, startedAt: Date.now() }
  const seconds = bench.isQuick ? 1 : 2
  let from = 0
  const measure = async (names: readonly ReadName[]): Promise<number> => {
    const now = performance.now()
    const dashboards = Array.from({ length: dashboardCount }, (_, index) =>
      runDashboard(service, longRooms[index % longRooms.length]!, names, now + (index * 1000) / dashboardCount, seconds),
    )
    const job = { url: service.url, series: { ...series, startedAt: Date.now() - from }, from, connections: 4, perSecond: 300, seconds }
    const [load] = await Promise.all([generator.run(job), ...dashboards])
    from += load.count
    return load.p99
  }
  const { polled, quiet } = await measureInRounds(bench.rounds, { polled: () => measure(allReads), quiet: () => measure([]) })
  return {
    what: `p99 of other rooms' callbacks while ${dashboardCount} dashboards poll`,
    unit: 'ms',
    values: polled,
    baseline: { name: 'without dashboards', values: quiet },
    target: { atMost: 2 },
  }
}

const measureThroughput = async (bench: Bench, service: Service, busyRooms: BusyRooms): Promise<readonly Measurement[]> => {
  const createSender = (series: CallbackSeries, from: number) => {
    const send = createCallbackSender(bench, service, series, from, Date.now())
    return (): Promise<CallbackLoad> => send({ connections, seconds: 1 })
  }
  const { series, sent, facts } = busyRooms
  const loads = await measureInRounds(bench.rounds, {
    busy: createSender(series, sent),
    fresh: createSender({ ...series, run: 'fresh', shape: 'lives' }, 0),
  })
  const compare = (name: string, unit: Measurement['unit'], getValue: (load: CallbackLoad) => number): Measurement => ({
    what: `${series.rooms} rooms of ${facts.toLocaleString('en')} facts in one life: ${name}`,
    unit,
    values: loads.busy.map(getValue),
    baseline: { name: 'new rooms', values: loads.fresh.map(getValue) },
  })
  return [
    { ...compare('callbacks per second', '/s', ({ rate }) => rate), target: { atLeast: 0.7 } },
    compare('CPU time per callback', 'ms', ({ cpuMs }) => cpuMs),
  ]
}

type Environment = Readonly<Record<string, string>>

const importRooms = async (directory: string, allRooms: readonly BusyRooms[], env: Environment = {}): Promise<object> => {
  for (const { series, sent } of allRooms) {
    await importCallbacks(directory, series, sent, env)
  }
  return {}
}

/** Starts a service on a copy of a ledger with the given rooms, because the measurements add facts to them. */
const startWithRooms = async (bench: Bench, allRooms: readonly BusyRooms[]): Promise<Service> => {
  const name = allRooms.map(({ series }) => `${series.rooms}-${series.run}`).join('-')
  const original = await bench.keep(name, (directory) => importRooms(directory, allRooms))
  const directory = await bench.createDirectory('busy-room')
  await cp(original.directory, directory, { recursive: true })
  return startAndCatchUp(bench, directory)
}

const startAndCatchUp = async (bench: Bench, directory: string, env: Environment = {}): Promise<Service> => {
  const service = await bench.service(directory, env)
  await service.caughtUp()
  await waitUntilIdle(service.pid)
  return service
}

/** Sends callbacks to every room and then reads every room, in each round. */
const measureMemory = async (bench: Bench, service: Service, allRooms: readonly BusyRooms[]): Promise<Measurement> => {
  const generator = bench.generator()
  const senders = allRooms.map(({ series, sent }) => createCallbackSender(bench, service, series, sent))
  const paths = allRooms.flatMap(({ series: { run, rooms, startedAt }, sent }) => {
    const at = new Date(startedAt + sent / 2).toISOString()
    return Array.from({ length: rooms }, (_, slot) => `${run}-${slot}`).flatMap((roomId) => [
      `/v1/rooms/${roomId}/history?order=desc`,
      `/v1/rooms/${roomId}/owners?limit=50`,
      `/v1/rooms/${roomId}?at=${at}`,
    ])
  })
  const readAll = (): Promise<LoadResult> =>
    generator.run({ url: service.url, secret: service.secret, paths, connections: 8, count: paths.length, seconds: 600 })
  const { memory } = await measureInRounds(bench.rounds, {
    memory: async () => {
      for (const send of senders) {
        await send({ connections, count: 1_000, seconds: 60 })
      }
      await readAll()
      return service.memoryMb()
    },
  })
  const rooms = allRooms.map(({ series, facts }) => `${series.rooms} rooms of ${facts.toLocaleString('en')} facts`).join(' and ')
  return { what: `${rooms}: resident memory`, unit: 'MB', values: memory, target: { atMost: 400 } }
}

/** Measures dashboards that poll rooms with one long life, and callbacks to such rooms. */
export const measureBusyRooms = async (bench: Bench): Promise<readonly Measurement[]> => {
  const scale = bench.isQuick ? 10 : 1
  const shortRooms = createBusyRooms('busy', shortRoomCount, 100)
  const longRooms = createBusyRooms('busy', 4, 10_000 / scale)
  const longestRoom = createBusyRooms('busy', 1, 100_000 / scale)
  const service = await startWithRooms(bench, [shortRooms, longRooms, longestRoom])
  return [
    ...(await measureReads(bench, service, [shortRooms, longRooms, longestRoom], allReads)),
    await measureCallbacksWhilePolling(bench, service, [longRooms, longestRoom]),
    ...(await measureThroughput(bench, service, longRooms)),
  ]
}

/** Measures the memory of a service whose rooms have long histories, under callbacks and reads. */
export const measureBusyRoomMemory = async (bench: Bench): Promise<readonly Measurement[]> => {
  const scale = bench.isQuick ? 10 : 1
  const reusedRooms = createBusyRooms('reused', 300 / scale, 1_000)
  const allRooms = [
    { ...reusedRooms, series: { ...reusedRooms.series, shape: 'reused' } } as const,
    createBusyRooms('busy', 10, 10_000 / scale),
  ]
  return [await measureMemory(bench, await startWithRooms(bench, allRooms), allRooms)]
}

/** Measures the history and the owner trail on a real EventStoreDB, whose projections provide their entries. */
export const measureBusyRoomsOnEventStore = async (bench: Bench): Promise<readonly Measurement[]> => {
  const server = process.env['TEST_EVENTSTORE_URL']
  if (server === undefined) {
    console.error('  Skipped because TEST_EVENTSTORE_URL is not set.')
    return []
  }
  const run = `busy${Date.now().toString(36)}`
  const allRooms = [createBusyRooms(run, shortRoomCount, 100), createBusyRooms(run, 1, bench.isQuick ? 1_000 : 10_000)]
  const directory = await bench.createDirectory('busy-room')
  const env = { EVENT_STORE_URL: server }
  await importRooms(directory, allRooms, env)
  const service = await startAndCatchUp(bench, directory, env)
  return measureReads(bench, service, allRooms, ['newest page of the history', 'owner trail'], 'EventStoreDB, ')
}
