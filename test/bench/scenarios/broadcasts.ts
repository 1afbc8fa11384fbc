import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import type { LoadResult, CallbackSeries } from '../generator/index.js'
import { waitUntilIdle } from '../idle.js'
import { importCallbacks } from '../ledger.js'

const dayMs = 86_400_000

/** Measures broadcast lists and summaries on a very large ledger while callbacks arrive. Each room has ten broadcasts. */
export const measureBroadcasts = async (bench: Bench): Promise<readonly Measurement[]> => {
  const count = bench.events
  const rooms = count / 10
  const end = Date.now()
  const ledger = await bench.keep(`broadcasts-${count}`, async (directory) => {
    const series: CallbackSeries = { run: 'show', shape: 'broadcasts', rooms, startedAt: end - count * 3000 - dayMs / 24 }
    await importCallbacks(directory, series, 2 * count)
    return { startedAt: series.startedAt, end }
  })
  const service = await bench.service(ledger.directory)
  await service.caughtUp()
  await waitUntilIdle(service.pid)
  const requestedAt = performance.now()
  await (await service.get('/v1/broadcasts?limit=1')).text()
  const firstListSeconds = (performance.now() - requestedAt) / 1000

  const daysAgo = (days: number): string => new Date(ledger.end - days * dayMs).toISOString()
  const queries = {
    'newest broadcasts': '?limit=50',
    'broadcasts of an owner': '?owner=host-77&limit=50',
    'most viewers of a week': `?from=${daysAgo(7)}&sort=-viewers&limit=50`,
    'longest of a day': `?from=${daysAgo(2)}&to=${daysAgo(1)}&sort=-seconds&limit=50`,
    'live broadcasts by viewers': '?status=live&sort=-viewers&limit=50',
    'summary of a day by owner': `/summary?by=owner&from=${daysAgo(2)}&to=${daysAgo(1)}&limit=100`,
    'summary of an owner by day': '/summary?by=day&owner=host-77',
    'summary of a room by day': '/summary?by=day&roomId=show-77',
    'summary of a month by owner': `/summary?by=owner&from=${daysAgo(30)}&limit=100`,
    'summary of a month by day': `/summary?by=day&from=${daysAgo(30)}`,
  }
  const [vendor, reader] = [bench.generator(), bench.generator()]
  const series: CallbackSeries = { run: 'live', shape: 'lives', rooms: 1000, startedAt: Date.now() - 60_000 }
  let from = 0
  const measurements: Measurement[] = [
    { what: `first list after a start, of ${count.toLocaleString('en')}`, unit: 's', values: [firstListSeconds] },
  ]
  for (const [label, query] of Object.entries(queries)) {
    const loads: LoadResult[] = []
    for (let round = 0; round < bench.rounds; round += 1) {
      const { seconds } = bench
      const [callbacks, reads] = await Promise.all([
        vendor.run({ url: service.url, series, from, connections: 8, seconds, perSecond: 100 }),
        reader.run({ url: service.url, secret: service.secret, paths: [`/v1/broadcasts${query}`], connections: 1, seconds }),
      ])
      from += callbacks.count
      loads.push(reads)
    }
    measurements.push({
      what: `${label}, of ${count.toLocaleString('en')}: p99`,
      unit: 'ms',
      values: loads.map(({ p99 }) => p99),
      target: { atMost: 200 },
    })
  }
  return measurements
}
