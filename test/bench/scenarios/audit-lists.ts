import type { Bench } from '../bench.js'
import { waitUntilIdle } from '../idle.js'
import { importCallbacks } from '../ledger.js'
import type { Measurement } from '../measurement.js'

/** Compares a page of owner changes, and of one person's activity, with the same page on a ledger a tenth as large. */
export const measureAuditLists = async (bench: Bench): Promise<readonly Measurement[]> => {
  const startService = async (events: number) => {
    const ledger = await bench.keep(`audit-lists-${events}`, async (directory) => {
      await importCallbacks(directory, { run: 'show', shape: 'reused', rooms: events / 200, startedAt: Date.now() - 86_400_000 }, events)
      return {}
    })
    const service = await bench.service(ledger.directory)
    await service.caughtUp()
    await waitUntilIdle(service.pid)
    return service
  }
  const [small, large] = [await startService(bench.events / 10), await startService(bench.events)]
  const { items } = (await (await small.get('/v1/owner-changes?limit=1')).json()) as { items: { actor: { id: string } }[] }
  const person = items[0]!.actor.id
  const paths = {
    'owner changes': '/v1/owner-changes?limit=50',
    'owner changes by one person': `/v1/owner-changes?by=${person}&limit=20`,
    "one person's activity": `/v1/audit/activity?person=${person}&limit=20`,
  }
  const reader = bench.generator()
  const measureMedian = async ({ url, secret }: typeof small, path: string): Promise<number> =>
    (await reader.run({ url, secret, paths: [path], connections: 1, seconds: bench.seconds })).p50

  const measurements: Measurement[] = []
  for (const [label, path] of Object.entries(paths)) {
    const [values, baselineValues]: [number[], number[]] = [[], []]
    for (let round = 0; round < bench.rounds; round += 1) {
      baselineValues.push(await measureMedian(small, path))
      values.push(await measureMedian(large, path))
    }
    const baseline = { name: 'a tenth of the events', values: baselineValues }
    measurements.push({ what: `a page of ${label}: median`, unit: 'ms', values, baseline, target: { atMost: 2 } })
  }
  return measurements
}
