import { generateActivity, toImportLine } from '../../support/activity/generate-activity.js'
import { readCpuTimeMs } from '../../support/programs/process-stats.js'
import type { Bench } from '../bench.js'
import { waitUntilIdle } from '../idle.js'
import { importLines } from '../ledger.js'
import type { Measurement } from '../measurement.js'

const dayMs = 86_400_000
/** The queries read no other facts, and those would make the larger ledger take hours to generate. */
const broadcastCommands = /AfterCreateRoom|AfterDestroyRoom|AfterChangeOwner/

/** Returns each query with the nearest one that asks nothing about endings, categories, weeks, or who acted. */
const listQueries = (until: number, owner: string, roomId: string): Record<string, readonly [path: string, baselinePath: string]> => {
  const [month, year] = [30, 365].map((days) => `from=${until - days * dayMs}&to=${until}`)
  const endedInMonth = `endedFrom=${until - 30 * dayMs}&endedTo=${until}`
  const room = `roomId=${encodeURIComponent(roomId)}`
  return {
    "a host's endings": [`broadcasts?owner=${owner}&ending=owner,command,other&limit=50`, `broadcasts?owner=${owner}&limit=50`],
    'broadcasts that ended in a month': [`broadcasts?${endedInMonth}&count=true&limit=50`, `broadcasts?${month}&count=true&limit=50`],
    'a year by ending': [`broadcasts/summary?by=ending&${year}`, `broadcasts/summary?by=room&${year}&limit=5`],
    'a year by category': [`broadcasts/summary?by=category&${year}`, `broadcasts/summary?by=room&${year}&limit=5`],
    'endings of a month': [`broadcasts/summary?by=ending&${endedInMonth}`, `broadcasts/summary?by=room&${month}&limit=5`],
    'a year in weeks': [`broadcasts/series?step=week&${year}`, `broadcasts/series?step=day&${year}`],
    'a year in months': [`broadcasts/series?step=month&${year}`, `broadcasts/series?step=day&${year}`],
    "a month's takedowns": [
      `broadcasts?takedown=true&${endedInMonth}&sort=endedAt&count=true&limit=50`,
      `broadcasts?ending=command,other&${endedInMonth}&sort=endedAt&count=true&limit=50`,
    ],
    'takedowns by host': [`broadcasts/summary?by=owner&takedown=true&${year}`, `broadcasts/summary?by=owner&ending=command,other&${year}`],
    "a host's month by counted time": [
      `broadcasts?owner=${owner}&${month}&sort=-countedSeconds&limit=50`,
      `broadcasts?owner=${owner}&${month}&sort=-seconds&limit=50`,
    ],
    'one broadcast': [`broadcasts?${room}&life=1`, `broadcasts?${room}&limit=1`],
    "one broadcast's report": [`audit/report?${room}&life=1`, `audit/report?${room}`],
    "one broadcast's evidence": [`audit/evidence?${room}&life=1`, `audit/evidence?${room}`],
    'owner changes by outsiders': ['owner-changes?initiator=other&count=true&limit=50', 'owner-changes?count=true&limit=50'],
    'outside actions': ['audit/anomalies?kind=outside-action&limit=50', 'audit/anomalies?limit=50'],
  }
}

/** The generated hosts always act for themselves. This lets an outsider make one in a hundred transfers and endings. */
const withOutsider = <Callback extends { readonly body: object }>(callback: Callback, index: number): Callback =>
  index % 100 === 0 ? { ...callback, body: { ...callback.body, Operator_Account: 'outsider' } } : callback

const measureLedger = async (bench: Bench, hosts: number): Promise<readonly Measurement[]> => {
  const ledger = await bench.keep(`wall-${hosts}`, async (directory) => {
    const until = Date.now()
    const activity = generateActivity({ hosts, days: 365, until, includeLive: true, includeGifts: false })
    const callbacks = activity.filter(({ body }) => broadcastCommands.test(body.CallbackCommand))
    const { rate } = await importLines(directory, callbacks.map(withOutsider).map(toImportLine))
    return { until, importRate: rate }
  })
  const service = await bench.service(ledger.directory, { RECONCILE_RATE: '0' })
  await service.caughtUp()
  await waitUntilIdle(service.pid)
  const { url, secret, pid } = service
  const { items, total } = (await (await service.get('/v1/broadcasts?status=ended&count=true&limit=1')).json()) as {
    items: { roomId: string; owners: { account: string }[] }[]
    total: number
  }
  const reader = bench.generator()
  const measureCpuMs = async (path: string): Promise<number> => {
    const cpuMsBefore = readCpuTimeMs(pid)
    const { count } = await reader.run({ url, secret, paths: [`/v1/${path}`], connections: 1, seconds: bench.seconds })
    return (readCpuTimeMs(pid) - cpuMsBefore) / count
  }
  const measurements: Measurement[] = [{ what: `the import of ${hosts} hosts: lines`, unit: '/s', values: [ledger.importRate] }]
  for (const [label, [path, baselinePath]] of Object.entries(listQueries(ledger.until, items[0]!.owners[0]!.account, items[0]!.roomId))) {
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
export async function* measureWall(bench: Bench): AsyncGenerator<Measurement> {
  const hosts = bench.isQuick ? 6 : 600
  yield* await measureLedger(bench, hosts)
  yield* await measureLedger(bench, 10 * hosts)
}
