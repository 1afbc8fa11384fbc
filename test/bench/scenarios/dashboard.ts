import { activitySettings, importActivity } from '../../support/activity/activity.js'
import { readCpuTimeMs } from '../../support/programs/process-stats.js'
import type { Bench } from '../bench.js'
import { waitUntilIdle } from '../idle.js'
import type { Measurement } from '../measurement.js'
import type { Service } from '../service.js'

const dayMs = 86_400_000

/** Compares the cost of a dashboard's widgets on two ledgers with the same daily activity, one ten times as old as the other. */
export const measureDashboard = async (bench: Bench): Promise<readonly Measurement[]> => {
  const until = Date.now()
  const startLedger = async (days: number): Promise<Service> => {
    const service = await bench.service(await bench.createDirectory('dashboard'), activitySettings)
    await importActivity(service, { hosts: bench.isQuick ? 20 : 200, days, until, includeLive: true, includeGifts: false })
    await service.caughtUp()
    await waitUntilIdle(service.pid)
    return service
  }
  const [young, old] = [await startLedger(31), await startLedger(310)]
  const widgets = {
    // A different filter in each request keeps the page cache from serving the count.
    'count of live rooms': (round: number) =>
      Array.from({ length: 20_000 }, (_, n) => `/v1/rooms?status=active&count=true&limit=1&updatedSince=${1e12 + round * dayMs + n}`),
    'count of live broadcasts': () => ['/v1/broadcasts?status=live&count=true&limit=1'],
    "a week's series": () => [`/v1/broadcasts/series?from=${until - 7 * dayMs}&to=${until}&step=hour`],
    "a month's ranking": () => [`/v1/broadcasts/summary?from=${until - 30 * dayMs}&sort=-giftCoins&limit=10`],
  }

  const reader = bench.generator()
  const measureCpuMs = async ({ url, secret, pid }: Service, paths: readonly string[]): Promise<number> => {
    const cpuMsBefore = readCpuTimeMs(pid)
    const { count } = await reader.run({ url, secret, paths, connections: 1, seconds: bench.seconds })
    return (readCpuTimeMs(pid) - cpuMsBefore) / count
  }
  const measurements: Measurement[] = []
  for (const [label, listPaths] of Object.entries(widgets)) {
    const values: number[] = []
    const baseline = { name: '31 days of history', values: [] as number[] }
    for (let round = 0; round < bench.rounds; round += 1) {
      const paths = listPaths(round)
      baseline.values.push(await measureCpuMs(young, paths))
      values.push(await measureCpuMs(old, paths))
    }
    measurements.push({ what: `${label}, 310 days of history: CPU time`, unit: 'ms', values, baseline, target: { atMost: 2 } })
  }
  return measurements
}
