import { setTimeout as delay } from 'node:timers/promises'
import { buildDerivedFiles } from '../aged-ledger.js'
import type { Bench } from '../bench.js'
import { noRegression } from '../compare-builds.js'
import { waitUntilIdle } from '../idle.js'
import type { Measurement } from '../measurement.js'
import { writeOperations } from '../operations-ledger.js'
import { measureInRounds } from '../rounds.js'
import type { Service } from '../service.js'
import { describePeakMemory, runUnderTraffic } from '../traffic.js'

const unfilteredPath = '/v1/operations?limit=50'
const destroysPath = `${unfilteredPath}&kind=destroy-room`
/** Short slices let both sides of a comparison meet the same speed of the machine. */
const slicesPerRound = 4

const downloadAll = async (service: Service, expectedRows: number): Promise<void> => {
  const csv = await (await service.get('/v1/audit/operations?format=csv')).text()
  const rowsWithOwner = csv.split(',anna,').length - 1
  if (rowsWithOwner !== expectedRows) {
    throw new Error(`The file names the owner in ${rowsWithOwner} of ${expectedRows} rows: ${csv.slice(0, 1_000)}`)
  }
}

/** Measures the filter by kind and the download of all operations. With `--release`, that release builds the room index. */
export async function* measureOperationLists(bench: Bench): AsyncGenerator<Measurement> {
  const count = bench.events / 10
  const ledger = await bench.keep(`operations-${count}`, async (directory) => {
    await writeOperations(bench, directory, count)
    return buildDerivedFiles(bench, directory, {}, bench.release)
  })
  const start = async (build?: string): Promise<Service> => {
    const started = await bench.service(await bench.copyDirectory(ledger.directory), {}, build)
    await started.caughtUp()
    await waitUntilIdle(started.pid)
    return started
  }
  const service = await start()
  const release = bench.release === undefined ? undefined : await start(bench.release)

  const reader = bench.generator()
  const timePage =
    ({ url, secret }: Service, path: string) =>
    async () =>
      (await reader.run({ url, secret, paths: [path], connections: 1, seconds: bench.seconds / slicesPerRound })).p50
  const { unfiltered, destroys, destroysWithRoom, released } = await measureInRounds(bench.rounds * slicesPerRound, {
    destroysWithRoom: timePage(service, `${destroysPath}&include=room&count=true`),
    destroys: timePage(service, destroysPath),
    unfiltered: timePage(service, unfilteredPath),
    ...(release && { released: timePage(release, unfilteredPath) }),
  })
  await release?.stop()
  const baseline = { name: 'an unfiltered page', values: unfiltered }
  const releaseComparison = released && { baseline: { name: 'earlier release', values: released }, target: noRegression }
  yield { what: 'a page of operations: median', unit: 'ms', values: unfiltered, ...releaseComparison }
  yield { what: 'a page of destroys: median', unit: 'ms', values: destroys, baseline, target: { atMost: 3 } }
  yield { what: 'a page of destroys with rooms and count: median', unit: 'ms', values: destroysWithRoom, baseline }

  const idle = await runUnderTraffic(service, () => delay(5_000 * bench.seconds))
  yield { what: 'without a download: p99 of callbacks', unit: 'ms', values: [idle.p99Ms] }
  const { seconds, p99Ms } = await runUnderTraffic(service, () => downloadAll(service, count))
  const work = `download of ${count.toLocaleString('en')} operations`
  yield { what: work, unit: 's', values: [seconds] }
  yield { what: `${work}: p99 of callbacks`, unit: 'ms', values: [p99Ms], target: { atMost: 250 } }
  yield { ...describePeakMemory(work, service), target: { atMost: 750 } }
}
