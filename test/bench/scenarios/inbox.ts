import { setTimeout as delay } from 'node:timers/promises'
import { readCpuTimeMs, readPeakResidentMb } from '../../support/programs/process-stats.js'
import { runProgram, waitForUrl } from '../../support/programs/program.js'
import { buildTestSettings, writeKey } from '../../support/service/test-settings.js'
import type { Bench } from '../bench.js'
import { compareCallbacks, createCallbackSender, type Receiver } from '../callback-load.js'
import type { CallbackSeries } from '../generator/index.js'
import type { Measurement } from '../measurement.js'
import { measureInRounds } from '../rounds.js'
import { checkout } from '../service.js'

const connections = 32

const createSeries = (): CallbackSeries => ({ run: 'bench', shape: 'lives', rooms: 2_000, startedAt: Date.now() - 3_600_000 })

const startProgram = async (args: string[], directory: string, build: string): Promise<Receiver & AsyncDisposable> => {
  await writeKey(directory)
  const program = runProgram(args, { ...buildTestSettings(directory), NODE_ENV: 'production' }, directory, build)
  const stop = async (): Promise<void> => {
    program.kill('SIGTERM')
    await program.ended
  }
  return { url: await waitForUrl(program), pid: program.pid, [Symbol.asyncDispose]: stop }
}

/**
 * Measures what the inbox costs a healthy store. The baseline is the built checkout in `BENCH_BASELINE`, such as the last release. Without
 * one, it is this build with the inbox disabled.
 */
export const measureInboxOverhead = async (bench: Bench): Promise<readonly Measurement[]> => {
  const otherBuild = process.env['BENCH_BASELINE']
  const baselineDirectory = await bench.createDirectory('baseline')
  await using otherProgram = otherBuild ? await startProgram(['serve'], baselineDirectory, otherBuild) : undefined
  const baseline = otherProgram ?? (await bench.service(baselineDirectory, { LIVE_CALLBACK_INBOX_MB: '0' }))
  const sendToBaseline = createCallbackSender(bench, baseline, createSeries())
  const sendToService = createCallbackSender(bench, await bench.service(await bench.createDirectory('inbox')), createSeries())
  const load = { connections, count: bench.isQuick ? 500 : 5_000, seconds: 120 }
  const loads = await measureInRounds(bench.rounds, { service: () => sendToService(load), baseline: () => sendToBaseline(load) })
  const name = otherBuild ? 'BENCH_BASELINE' : 'inbox disabled'
  return compareCallbacks('healthy store', loads.service, { name, loads: loads.baseline }, { rate: { atLeast: 0.95 } })
}

/** Fills the inbox with `--inbox-only`, and measures the drain against live callbacks to the same process. */
export const measureInboxDrain = async (bench: Bench): Promise<readonly Measurement[]> => {
  const count = bench.isQuick ? 2_000 : 100_000
  const directory = await bench.createDirectory('drain')
  await using inboxOnly = await startProgram(['serve', '--inbox-only'], directory, checkout)
  const fill = await bench.generator().run({ url: inboxOnly.url, series: createSeries(), from: 0, connections, count, seconds: 600 })
  await inboxOnly[Symbol.asyncDispose]()

  const startedAt = performance.now()
  const service = await bench.service(directory)
  while (JSON.parse(await (await service.get('/v1/callbacks')).text()).inbox.waiting > 0) {
    await delay(200)
  }
  const drainRate = fill.count / ((performance.now() - startedAt) / 1000)
  await service.caughtUp()
  const drainCpuMs = readCpuTimeMs(service.pid) / fill.count
  const peakMb = readPeakResidentMb(service.pid)
  const live = await createCallbackSender(bench, service, createSeries(), fill.count)({ connections, count: count / 5, seconds: 120 })

  const label = `a backlog of ${fill.count.toLocaleString('en')}`
  const baseline = { name: 'live callbacks', values: [live.rate] }
  return [
    { what: `${label}: accepted into the inbox`, unit: '/s', values: [fill.rate], baseline },
    { what: `${label}: drained, including startup`, unit: '/s', values: [drainRate], baseline, target: { atLeast: 0.5 } },
    { what: `${label}: CPU time per callback`, unit: 'ms', values: [drainCpuMs], baseline: { ...baseline, values: [live.cpuMs] } },
    { what: `${label}: peak memory`, unit: 'MB', values: [peakMb], target: { atMost: 500 } },
  ]
}
