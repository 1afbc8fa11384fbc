import { cp } from 'node:fs/promises'
import { basename } from 'node:path'
import { activityEnd, buildDerivedFiles } from '../aged-ledger.js'
import type { Bench } from '../bench.js'
import type { CallbackSeries } from '../generator/index.js'
import { waitUntilIdle } from '../idle.js'
import { importCallbacks } from '../ledger.js'
import type { Measurement } from '../measurement.js'
import { describePeakMemory } from '../traffic.js'

const factsPerRoom = 1_000

/** Polls the newest history and the whole owner trail of many long rooms in turn. The baseline is the `--release` checkout, if given. */
export async function* measureManyRooms(bench: Bench): AsyncGenerator<Measurement> {
  const rooms = bench.isQuick ? 10 : 300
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

  const measure = async (directory: string, build?: string) => {
    const service = await bench.service(await bench.copyDirectory(directory), {}, build)
    await service.caughtUp()
    await waitUntilIdle(service.pid)
    const { url, secret } = service
    const poll = () => generator.run({ url, secret, paths, connections: 8, count: paths.length, seconds: 600 })
    const first = await poll()
    const unchanged = await poll()
    await generator.run({ url, series, from: rooms * factsPerRoom, connections: 8, count: 3 * rooms, seconds: 600 })
    const changed = await poll()
    const memory = describePeakMemory(label, service)
    await service.stop()
    return { passes: { 'first pass': first, 'unchanged rooms': unchanged, 'after callbacks to every room': changed }, memory }
  }
  const measureRelease = async (build: string) => {
    const { directory } = await bench.keep(`many-rooms-${rooms}-${basename(build)}`, async (copy) => {
      const filter = (file: string): boolean => !['derived', 'about.json'].includes(basename(file))
      await cp(ledger.directory, copy, { recursive: true, preserveTimestamps: true, filter })
      return buildDerivedFiles(bench, copy, {}, build)
    })
    return measure(directory, build)
  }

  const current = await measure(ledger.directory)
  const earlier = bench.release === undefined ? undefined : await measureRelease(bench.release)
  for (const [pass, { rate, p99 }] of Object.entries(current.passes)) {
    const baseline = earlier && { name: 'earlier release', values: [earlier.passes[pass].rate] }
    const target = baseline && !bench.isQuick && pass !== 'first pass' ? { atLeast: 5 } : undefined
    yield { what: `${label}, ${pass}`, unit: '/s', values: [rate], baseline, target }
    yield { what: `${label}, ${pass}: p99`, unit: 'ms', values: [p99] }
  }
  yield current.memory
}
