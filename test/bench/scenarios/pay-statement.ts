import { activitySettings } from '../../support/activity/activity.js'
import { getAgedLedger } from '../aged-ledger.js'
import type { Bench } from '../bench.js'
import { compareBuilds } from '../compare-builds.js'
import { waitUntilIdle } from '../idle.js'
import type { Measurement } from '../measurement.js'
import type { SlicedRun } from '../rounds.js'

const statementPath = '/v1/broadcasts/summary?by=owner-day&from=2026-02-01&to=2026-03-01&zone=Asia/Jakarta&wholeSeconds=true&format=csv'
const repetitions = 30

/** Downloads the last month's pay statement of an aged ledger. The baseline is the `--release` checkout, if given. */
export const measurePayStatement = async (bench: Bench): Promise<readonly Measurement[]> => {
  const ledger = await getAgedLedger(bench, bench.events)

  async function* measure(build: string): SlicedRun<Measurement[]> {
    const service = await bench.service(await bench.copyDirectory(ledger.directory), activitySettings, build)
    await service.caughtUp()
    await waitUntilIdle(service.pid)
    async function* download(label: string, path: string, count: number): SlicedRun<Measurement> {
      let totalMs = 0
      for (let done = 0; done < count; done += 1) {
        yield
        const startedAt = performance.now()
        const csv = await (await service.get(path)).text()
        totalMs += performance.now() - startedAt
        if (!csv.includes('2026-02-')) {
          throw new Error(`The statement has no rows: ${csv}`)
        }
      }
      return { what: `a month's pay statement, ${label}`, unit: 'ms', values: [totalMs / count], target: { atMost: 1.2 } }
    }
    const measurements = [
      yield* download('first after a start', statementPath, 1),
      yield* download('repeated', statementPath, repetitions),
      yield* download('with a minimum length', `${statementPath}&minSeconds=1800`, repetitions),
    ]
    await service.stop()
    return measurements
  }

  return compareBuilds(bench, measure)
}
