import { cp } from 'node:fs/promises'
import { basename } from 'node:path'
import { readCpuTimeMs } from '../../support/programs/process-stats.js'
import { activityEnd, buildDerivedFiles } from '../aged-ledger.js'
import type { Bench } from '../bench.js'
import { compareBuilds, noRegression } from '../compare-builds.js'
import type { CallbackSeries } from '../generator/index.js'
import { waitUntilIdle } from '../idle.js'
import { importCallbacks } from '../ledger.js'
import type { Measurement } from '../measurement.js'
import type { SlicedRun } from '../rounds.js'
import { checkout } from '../service.js'
import { describePeakMemory } from '../traffic.js'

const factsPerRoom = 1_000
const slices = 4

/** Polls the newest history and the whole owner trail of many long rooms in turn. The baseline is the `--release` checkout, if given. */
export async function* measureManyRooms(bench: Bench): AsyncGenerator<Measurement> {
  const rooms = bench.isQuick ? 10 : Math.min(300, Math.ceil(bench.events / 3_000))
  const series: CallbackSeries = { run: 'show', shape: 'rotatingOwners', rooms, startedAt: activityEnd }
  const ledger = await bench.keep(`many-rooms-${rooms}`, async (directory) => {
    await importCallbacks(directory, series, rooms * factsPerRoom)
    return buildDerivedFiles(bench, directory)
  })
  const paths = Array.from({ length: rooms }, (_, slot) => `/v1/rooms/show-${slot}`).flatMap((room) => [
    `${room}/history?order=desc`,
    `${room}/owners`,
  ])
  const label = `polling ${rooms} rooms of ${factsPerRoom.toLocaleString('en')} facts`
  const generator = bench.generator()

  /** Each build needs the `derived/` that it wrote itself. */
  const getLedgerFor = async (build: string) =>
    build === checkout
      ? ledger
      : bench.keep(`many-rooms-${rooms}-${basename(build)}`, async (copy) => {
          const filter = (file: string): boolean => !['derived', 'about.json'].includes(basename(file))
          await cp(ledger.directory, copy, { recursive: true, preserveTimestamps: true, filter })
          return buildDerivedFiles(bench, copy, {}, build)
        })

  async function* measure(build: string): SlicedRun<Measurement[]> {
    const service = await bench.service(await bench.copyDirectory((await getLedgerFor(build)).directory), {}, build)
    await service.caughtUp()
    await waitUntilIdle(service.pid)
    const { url, secret } = service
    async function* poll(pass: string, repetitions = 1): SlicedRun<Measurement[]> {
      const cpuBeforeMs = readCpuTimeMs(service.pid)
      const sliceLength = Math.ceil(paths.length / slices)
      let seconds = 0
      for (let start = 0; start < paths.length; start += sliceLength) {
        service.suspend()
        yield
        service.resume()
        const slice = paths.slice(start, start + sliceLength)
        const count = repetitions * slice.length
        seconds += count / (await generator.run({ url, secret, paths: slice, connections: 8, count, seconds: 600 })).rate
      }
      const requests = repetitions * paths.length
      const cpuMs = (readCpuTimeMs(service.pid) - cpuBeforeMs) / requests
      return [
        { what: `${label}, ${pass}`, unit: '/s', values: [requests / seconds] },
        { what: `${label}, ${pass}: CPU time per request`, unit: 'ms', values: [cpuMs], target: noRegression },
      ]
    }
    const first = yield* poll('first pass')
    const unchanged = yield* poll('unchanged rooms', 20)
    await generator.run({ url, series, from: rooms * factsPerRoom, connections: 8, count: 3 * rooms, seconds: 600 })
    const changed = yield* poll('after callbacks to every room')
    const memory = describePeakMemory(label, service)
    await service.stop()
    return [...first, ...unchanged, ...changed, { ...memory, target: noRegression }]
  }

  yield* await compareBuilds(bench, measure)
}
