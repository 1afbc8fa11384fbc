import { generateActivity, toImportLine } from '../../support/activity/generate-activity.js'
import { readCpuTimeMs } from '../../support/programs/process-stats.js'
import type { Bench } from '../bench.js'
import { waitUntilIdle } from '../idle.js'
import { importLines } from '../ledger.js'
import type { Measurement } from '../measurement.js'

const dayMs = 86_400_000
/** The queries read no other facts, and those would make the larger ledger take hours to generate. */
const broadcastCommands = /AfterCreateRoom|AfterDestroyRoom|AfterChangeOwner/

/** Returns each query with the nearest one that asks nothing about endings, categories, weeks, or owner changes. */
const listQueries = (until: number, owner: string): Record<string, readonly [path: string, baselinePath: string]> => {
  const [month, year] = [30, 365].map((days) => `from=${until - days * dayMs}&to=${until}`)
  const endedInMonth = `endedFrom=${until - 30 * dayMs}&endedTo=${until}`
  return {
    "a host's endings": [`?owner=${owner}&ending=owner,command,other&limit=50`, `?owner=${owner}&limit=50`],
    'broadcasts that ended in a month': [`?${endedInMonth}&count=true&limit=50`, `?${month}&count=true&limit=50`],
    'a year by ending': [`/summary?by=ending&${year}`, `/summary?by=room&${year}&limit=5`],
    'a year by category': [`/summary?by=category&${year}`, `/summary?by=room&${year}&limit=5`],
    'endings of a month': [`/summary?by=ending&${endedInMonth}`, `/summary?by=room&${month}&limit=5`],
    'a year in weeks': [`/series?step=week&${year}`, `/series?step=day&${year}`],
    'a year in months': [`/series?step=month&${year}`, `/series?step=day&${year}`],
  }
}

const measureLedger = async (bench: Bench, hosts: number): Promise<readonly Measurement[]> => {
  const ledger = await bench.keep(`wall-${hosts}`, async (directory) => {
    const until = Date.now()
    const activity = generateActivity({ hosts, days: 365, until, includeLive: true, includeGifts: false })
    await importLines(directory, activity.filter(({ body }) => broadcastCommands.test(body.CallbackCommand)).map(toImportLine))
    return { until }
  })
  const service = await bench.service(ledger.directory, { RECONCILE_RATE: '0' })
  await service.caughtUp()
  await waitUntilIdle(service.pid)
  const { url, secret, pid } = service
  const { items, total } = (await (await service.get('/v1/broadcasts?status=ended&count=true&limit=1')).json()) as {
    items: { owners: { account: string }[] }[]
    total: number
  }
  const reader = bench.generator()
  const measureCpuMs = async (path: string): Promise<number> => {
    const cpuMsBefore = readCpuTimeMs(pid)
    const { count } = await reader.run({ url, secret, paths: [`/v1/broadcasts${path}`], connections: 1, seconds: bench.seconds })
    return (readCpuTimeMs(pid) - cpuMsBefore) / count
  }
  const measurements: Measurement[] = []
  for (const [label, [path, baselinePath]] of Object.entries(listQueries(ledger.until, items[0]!.owners[0]!.account))) {
    const values: number[] = []
    const baseline = { name: 'nearest query', values: [] as number[] }
    for (let round = 0; round < bench.rounds; round += 1) {
      baseline.values.push(await measureCpuMs(baselinePath))
      values.push(await measureCpuMs(path))
    }
    measurements.push({
      what: `${label}, of ${total.toLocaleString('en')}: CPU time`,
      unit: 'ms',
      values,
      baseline,
      target: { atMost: 1.5 },
    })
  }
  await service.stop()
  return measurements
}

/** Measures the queries of an operations wall on a year of 600 hosts, and on ten times as many. */
export const measureWall = async (bench: Bench): Promise<readonly Measurement[]> => {
  const hosts = bench.isQuick ? 6 : 600
  return [...(await measureLedger(bench, hosts)), ...(await measureLedger(bench, 10 * hosts))]
}
