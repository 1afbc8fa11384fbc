import { join } from 'node:path'
import type { Bench } from '../bench.js'
import { createCallbackSender, compareCallbacks, type CallbackLoad, type Receiver } from '../callback-load.js'
import type { Measurement } from '../measurement.js'
import type { CallbackSeries } from '../generator/index.js'
import { importCallbacks } from '../ledger.js'
import { measureInRounds } from '../rounds.js'

const connections = 32
const startedAt = Date.now() - 6 * 3_600_000
const rooms = 2_000

const shapes: Readonly<Record<string, CallbackSeries>> = {
  'one hot room': { run: 'hot', shape: 'endless', rooms: 1, startedAt },
  'facts in random order': { run: 'shuffled', shape: 'shuffled', rooms: 100, startedAt },
  'bodies of 10 KB': { run: 'padded', shape: 'padded', rooms, startedAt },
}

/** Measures less common callback workloads, to catch optimizations that help only the most common workload. */
export const measureWorkloadShapes = async (bench: Bench): Promise<readonly Measurement[]> => {
  const directory = await bench.createDirectory('shapes')
  // These rooms are no longer cached when their next callback arrives.
  const facts = bench.isQuick ? 1_000 : 10_000
  const longRooms: CallbackSeries = { run: 'deep', shape: 'endless', rooms: 10, startedAt }
  await importCallbacks(directory, longRooms, longRooms.rooms * facts)

  const service = await bench.service(directory)
  await service.caughtUp()
  const baseline = await bench.baseline(join(directory, 'baseline.db'))
  const measurements: Measurement[] = []
  const measure = async (label: string, series: CallbackSeries, from = 0): Promise<void> => {
    const createSender = (receiver: Receiver, firstIndex: number) => {
      const send = createCallbackSender(bench, receiver, series, firstIndex)
      return (): Promise<CallbackLoad> => send({ connections, seconds: bench.seconds / 2 })
    }
    const loads = await measureInRounds(bench.rounds, { service: createSender(service, from), baseline: createSender(baseline, from) })
    const [rate, , p99] = compareCallbacks(label, loads.service, { name: 'Fastify + SQLite file', loads: loads.baseline })
    measurements.push(rate!, p99!)
  }
  await measure(`10 rooms with ${facts.toLocaleString('en')} facts`, longRooms, longRooms.rooms * facts)
  for (const [label, series] of Object.entries(shapes)) {
    await measure(label, series)
  }
  return measurements
}
