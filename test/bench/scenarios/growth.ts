import { globSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { getHost } from '../../support/activity/generate-activity.js'
import { activitySettings } from '../../support/activity/activity.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { runProgram, waitForUrl } from '../../support/programs/program.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { activityEnd, getAgedLedger, newcomer } from '../aged-ledger.js'
import type { Bench } from '../bench.js'
import { erase } from '../erase.js'
import { waitUntilIdle } from '../idle.js'
import type { Measurement } from '../measurement.js'
import { measureInRounds } from '../rounds.js'
import { checkout, type Service } from '../service.js'
import { describePeakMemory, describeSlowestCallback, runUnderTraffic } from '../traffic.js'

type Instance = Service & { readonly directory: string }
type Pair<Value> = Readonly<Record<'small' | 'large', Value>>

const busiestHost = getHost(0)
const lastDays = (days: number): string => `from=${activityEnd - days * 86_400_000}&to=${activityEnd}`

/** The requests that have the same result at both sizes. */
const requests = {
  'export by account': `/v1/audit/export?account=${newcomer}`,
  'export of one day': `/v1/audit/export?${lastDays(1)}`,
  "export of the busiest host's day": `/v1/audit/export?account=${busiestHost.account}&${lastDays(1)}`,
  "export of the busiest room's day": `/v1/audit/export?roomId=${busiestHost.roomId}&${lastDays(1)}`,
  'quarantine list': '/v1/quarantine',
  "a week's owner changes": `/v1/owner-changes?${lastDays(7)}`,
  "one person's activity": `/v1/audit/activity?person=${busiestHost.account}&${lastDays(7)}`,
  'count of live rooms': '/v1/rooms?status=active&count=true&limit=1',
  'count of live broadcasts': '/v1/broadcasts?status=live&count=true&limit=1',
  "a week's series by hour": `/v1/broadcasts/series?step=hour&${lastDays(7)}`,
  "a month's ranking": `/v1/broadcasts/summary?by=owner&sort=-giftCoins&limit=10&${lastDays(30)}`,
  "the busiest room's day on air": `/v1/rooms/${busiestHost.roomId}/on-air?${lastDays(2)}`,
}

/** Compares a realistic application's ledger after about a year with the last tenth of that ledger. */
export async function* measureGrowth(bench: Bench): AsyncGenerator<Measurement> {
  const ledgers = await mapPair({ small: bench.events / 10, large: bench.events }, (events) => getAgedLedger(bench, events))
  const compare = (what: string, unit: Measurement['unit'], { small, large }: Pair<number | readonly number[]>, atMost?: number) => ({
    what,
    unit,
    values: [large].flat(),
    baseline: { name: 'small ledger', values: [small].flat() },
    ...(atMost && { target: { atMost } }),
  })
  const describeWork = (work: string, { small, large }: Pair<{ seconds: number; slowestMs: number }>) => [
    compare(work, 's', { small: small.seconds, large: large.seconds }, 12),
    describeSlowestCallback(work, Math.max(small.slowestMs, large.slowestMs)),
  ]
  const start = async (directory: string): Promise<Instance> => ({ ...(await bench.service(directory, activitySettings)), directory })
  yield compare('events', '', await mapPair(ledgers, ({ count }) => count))

  const directories = await mapPair(ledgers, ({ directory }) => bench.copyDirectory(directory))
  const instances = await mapPair(directories, async (directory) => {
    const instance = await start(directory)
    return { ...instance, ...(await runUnderTraffic(instance, () => waitForRebuild(instance))) }
  })
  yield* describeWork('rebuild', instances)
  yield describePeakMemory('rebuild', instances.large)
  await waitUntilIdle(instances.large.pid)

  for (const [name, path] of Object.entries(requests)) {
    const downloads = await mapPair(instances, (instance) => () => timeDownload(instance, path))
    yield compare(name, 'ms', await measureInRounds(2 * bench.rounds + 1, downloads), 2)
  }
  const tasks = {
    'all these requests': (instance: Instance) => Array.fromAsync(Object.values(requests), (path) => timeDownload(instance, path)),
    'full export': (instance: Instance) => timeDownload(instance, '/v1/audit/export'),
    backup: async ({ directory }: Instance) => backUp(directory, join(await bench.createDirectory('backup'), 'copy')),
  }
  for (const [name, task] of Object.entries(tasks)) {
    yield* describeWork(name, await mapPair(instances, (instance) => runUnderTraffic(instance, () => task(instance))))
  }
  yield describePeakMemory('all of the above', instances.large)
  await mapPair(instances, (instance) => instance.stop())
  yield compare('size of the store', 'MB', await mapPair(directories, (directory) => sumFileSizesMb(directory, 'room-ledger.db')))
  yield compare('size of derived/', 'MB', await mapPair(directories, (directory) => sumFileSizesMb(directory, 'derived/*.db')))

  const eraseIn = async (directory: string, hasTraffic: boolean) => {
    const instance = await start(directory)
    await instance.caughtUp()
    await waitUntilIdle(instance.pid)
    const task = () => erase(instance, busiestHost.account, 'respond-async')
    const result = hasTraffic ? await runUnderTraffic(instance, task) : { seconds: (await task()).completionSeconds, slowestMs: 0 }
    const memory = describePeakMemory('erasure of the busiest host', instance)
    await instance.stop()
    return { ...result, memory }
  }
  const quietErasure = await eraseIn(await bench.copyDirectory(directories.large), false)
  const erasures = await mapPair(directories, (directory) => eraseIn(directory, true))
  yield* describeWork('erasure of the busiest host', erasures)
  yield erasures.large.memory
  const baseline = { name: 'without traffic', values: [quietErasure.seconds] }
  yield { what: 'erasure under traffic', unit: 's', values: [erasures.large.seconds], baseline, target: { atMost: 2 } }

  yield compare('port open after a start', 's', await mapPair(directories, (directory) => timeStartAndKill(directory, true)), 2)
  yield compare('port open after SIGKILL', 's', await mapPair(directories, (directory) => timeStartAndKill(directory, false)), 2)
}

/** Runs a step for one ledger after the other. */
const mapPair = async <Value, Result>({ small, large }: Pair<Value>, step: (value: Value) => Result): Promise<Pair<Awaited<Result>>> => ({
  small: await step(small),
  large: await step(large),
})

/** Under traffic, the lag is rarely zero, so this waits only until both read models have reached the end of the log once. */
const waitForRebuild = async (service: Service): Promise<void> => {
  const isReady = async (path: string): Promise<boolean> => {
    const response = await service.get(path)
    return !(await response.text()).includes('"caughtUp":false') && response.ok
  }
  // An export needs a complete Merkle tree.
  while (!(await isReady('/health/ready')) || !(await isReady(requests['export by account']))) {
    await delay(200)
  }
}

/** @returns milliseconds */
const timeDownload = async (service: Service, path: string): Promise<number> => {
  const startedAt = performance.now()
  const response = await service.get(path)
  if (!response.ok) {
    throw new Error(`${path} returned ${response.status}: ${await response.text()}`)
  }
  await response.body!.pipeTo(new WritableStream())
  return performance.now() - startedAt
}

const backUp = async (directory: string, target: string): Promise<void> => {
  const program = runProgram(['backup', target], buildTestSettings(directory), directory, checkout)
  if ((await program.ended).code !== 0) {
    throw new Error(`The backup failed: ${program.output()}`)
  }
}

const sumFileSizesMb = (directory: string, pattern: string): number =>
  globSync(join(directory, pattern)).reduce((sum, file) => sum + statSync(file).size / 1e6, 0)

/**
 * Returns the seconds until a new process can accept callbacks, and then kills it.
 * @param opensFiles Waits for the rest of the startup before the kill, so that the next start finds files that were not closed.
 */
const timeStartAndKill = async (directory: string, opensFiles: boolean): Promise<number> => {
  const port = await findFreePort()
  const startedAt = performance.now()
  const program = runProgram(['serve'], { ...buildTestSettings(directory), ...activitySettings, PORT: String(port) }, directory, checkout)
  while (!(await fetch(`http://127.0.0.1:${port}/health/callbacks`).catch(() => undefined))?.ok) {
    if (program.hasEnded()) {
      throw new Error(`The service did not start: ${program.output()}`)
    }
    await delay(20)
  }
  const seconds = (performance.now() - startedAt) / 1000
  if (opensFiles) {
    await waitForUrl(program)
  }
  program.kill('SIGKILL')
  await program.ended
  return seconds
}
