import type { Bench } from '../bench.js'
import { createCallbackSender, type CallbackLoad } from '../callback-load.js'
import type { Measurement } from '../measurement.js'
import type { LoadResult, CallbackSeries } from '../generator/index.js'
import { waitUntilIdle } from '../idle.js'
import { importCallbacks } from '../ledger.js'
import { measureInRounds } from '../rounds.js'

const connections = 32
const startedAt = Date.now() - 6 * 3_600_000

/** Each case has a room count, the number of facts per room, and whether the facts span many broadcasts or one. */
const listHistoryCases = (isQuick: boolean): readonly (readonly [rooms: number, facts: number, shape: 'reused' | 'endless'])[] =>
  isQuick
    ? [
        [1, 1_000, 'endless'],
        [100, 200, 'reused'],
      ]
    : [
        [1, 1_000, 'endless'],
        [300, 1_000, 'reused'],
        [10, 10_000, 'reused'],
        [10, 100_000, 'reused'],
      ]

const pages: Readonly<Record<string, { readonly path: (room: string) => string; readonly atLeast: number }>> = {
  'GET of a room': { path: (room) => `/v1/rooms/${room}`, atLeast: 0.4 },
  'page of its history': { path: (room) => `/v1/rooms/${room}/history?limit=50`, atLeast: 0.2 },
  'newest page of its history': { path: (room) => `/v1/rooms/${room}/history?limit=50&order=desc`, atLeast: 0.2 },
  'page of its owners': { path: (room) => `/v1/rooms/${room}/owners?limit=50`, atLeast: 0.2 },
}

/** Measures how the cost of a callback and of an uncached page changes as a room grows. */
const measureGrowth = async (bench: Bench): Promise<readonly Measurement[]> => {
  const directory = await bench.createDirectory('growth')
  const lengths = bench.isQuick ? [10, 100, 1_000] : [10, 100, 1_000, 10_000, 100_000]
  // Use many short rooms, because the measurement's own callbacks would otherwise make them long.
  const createSeries = (facts: number): CallbackSeries => ({
    run: `of-${facts}`,
    shape: 'reused',
    rooms: Math.ceil(10_000 / facts),
    startedAt,
  })
  for (const facts of lengths) {
    await importCallbacks(directory, createSeries(facts), facts * createSeries(facts).rooms)
  }
  const service = await bench.service(directory)
  await service.caughtUp()
  await waitUntilIdle(service.pid)
  const generator = bench.generator()
  let requestCount = 0
  const readers = lengths.slice(1).map((facts) => {
    // Each request has a distinct filter that matches everything, so that none is served from the cache.
    const path = () => `/v1/rooms/of-${facts}-0/history?limit=50&order=desc&from=${new Date((requestCount += 1)).toISOString()}`
    const read = (): Promise<LoadResult> =>
      generator.run({
        url: service.url,
        secret: service.secret,
        paths: Array.from({ length: 50 }, path),
        connections: 1,
        count: 50,
        seconds: 60,
      })
    return [`${facts}`, read] as const
  })
  const reads = await measureInRounds(bench.rounds, Object.fromEntries(readers))
  const senders = lengths.map((facts) => {
    const send = createCallbackSender(bench, service, createSeries(facts), facts * createSeries(facts).rooms)
    return [`${facts}`, (): Promise<CallbackLoad> => send({ connections: 1, count: 500 })] as const
  })
  const loads = await measureInRounds(bench.rounds, Object.fromEntries(senders))
  await service.stop()
  const compareWithShortest = <Result>(
    label: string,
    resultsByFactCount: Record<string, readonly Result[]>,
    getValue: (result: Result) => number,
  ): Measurement[] => {
    const [shortest, baseline] = Object.entries(resultsByFactCount)[0]!
    return Object.entries(resultsByFactCount).map(([facts, results]) => ({
      what: `a room of ${Number(facts).toLocaleString('en')} facts: ${label}`,
      unit: 'ms',
      values: results.map(getValue),
      baseline: { name: `of ${shortest} facts`, values: baseline.map(getValue) },
      target: { atMost: 1.5 },
    }))
  }
  return [
    ...compareWithShortest('CPU time per callback', loads, ({ cpuMs }) => cpuMs),
    ...compareWithShortest('uncached page', reads, ({ p50 }) => p50),
  ]
}

/** Compares rooms that have a long history with the same number of new rooms in the same service. */
export const measureLongHistories = async (bench: Bench): Promise<readonly Measurement[]> => {
  const measurements = [...(await measureGrowth(bench))]
  const { url: bareUrl } = await bench.baseline()
  for (const [rooms, facts, shape] of listHistoryCases(bench.isQuick)) {
    const directory = await bench.createDirectory('past')
    const oldSeries: CallbackSeries = { run: 'old', shape, rooms, startedAt }
    await importCallbacks(directory, oldSeries, rooms * facts)
    const service = await bench.service(directory)
    await service.caughtUp()
    await waitUntilIdle(service.pid)

    const createSender = (series: CallbackSeries, from = 0) => {
      const send = createCallbackSender(bench, service, series, from)
      return (): Promise<CallbackLoad> => send({ connections, seconds: bench.seconds / 2 })
    }
    const loads = await measureInRounds(bench.rounds, {
      old: createSender(oldSeries, rooms * facts),
      fresh: createSender({ run: 'fresh', shape: 'lives', rooms, startedAt }),
    })
    const roomsLabel = rooms === 1 ? 'one hot room' : `${rooms} rooms of ${facts.toLocaleString('en')} facts`
    const compare = (
      label: string,
      unit: Measurement['unit'],
      getValue: (load: CallbackLoad) => number,
      target?: Measurement['target'],
    ): Measurement => ({
      what: `${roomsLabel}: ${label}`,
      unit,
      values: loads.old.map(getValue),
      baseline: { name: 'new rooms', values: loads.fresh.map(getValue) },
      ...(target && { target }),
    })
    measurements.push(
      compare('callbacks per second', '/s', ({ rate }) => rate, { atLeast: 0.7 }),
      compare('p99', 'ms', ({ p99 }) => p99, { atMost: 2 }),
      compare('CPU time per callback', 'ms', ({ cpuMs }) => cpuMs),
    )

    const generator = bench.generator()
    const seconds = bench.seconds / 2
    for (const [label, { path, atLeast }] of Object.entries(pages)) {
      const paths = Array.from({ length: rooms }, (_, slot) => path(`old-${slot}`))
      const reads = await measureInRounds(bench.rounds, {
        service: (): Promise<LoadResult> => generator.run({ url: service.url, secret: service.secret, paths, connections, seconds }),
        bare: (): Promise<LoadResult> => generator.run({ url: bareUrl, secret: '', paths: ['/v1/rooms/a-room'], connections, seconds }),
      })
      const [values, baseline] = [reads.service, reads.bare].map((results) => results.map(({ rate }) => rate))
      measurements.push({
        what: `${roomsLabel}: ${label}`,
        unit: '/s',
        values: values!,
        baseline: { name: 'bare Fastify', values: baseline! },
        target: { atLeast },
      })
    }
    measurements.push({ what: `${roomsLabel}: resident memory`, unit: 'MB', values: [service.memoryMb()], target: { atMost: 400 } })
    await service.stop()
  }
  return measurements
}
