import { join } from 'node:path'
import type { Bench } from '../bench.js'
import { callbackSender, compareCallbacks, type CallbackLoad, type Receiver } from '../callback-load.js'
import type { Figure } from '../figure.js'
import type { Series } from '../generator/index.js'
import { importCallbacks } from '../ledger.js'
import { alternate } from '../rounds.js'

const connections = 32
const startedAt = Date.now() - 6 * 3_600_000
const rooms = 2_000

const shapes: Readonly<Record<string, Series>> = {
  'one hot room': { run: 'hot', shape: 'endless', rooms: 1, startedAt },
  'facts in random order': { run: 'shuffled', shape: 'shuffled', rooms: 100, startedAt },
  'bodies of 10 KB': { run: 'padded', shape: 'padded', rooms, startedAt },
}

/** Measures less common callback workloads, to catch optimizations that help only the usual one. */
export const callbackShapes = async (bench: Bench): Promise<readonly Figure[]> => {
  const folder = await bench.folder('shapes')
  // These rooms are no longer cached when their next callback arrives.
  const facts = bench.isQuick ? 1_000 : 10_000
  const deep: Series = { run: 'deep', shape: 'endless', rooms: 10, startedAt }
  await importCallbacks(folder, deep, deep.rooms * facts)

  const service = await bench.service(folder)
  await service.caughtUp()
  const floor = await bench.floor(join(folder, 'floor.db'))
  const figures: Figure[] = []
  const measure = async (what: string, series: Series, from = 0): Promise<void> => {
    const sender = (receiver: Receiver, first: number) => {
      const send = callbackSender(bench, receiver, series, first)
      return (): Promise<CallbackLoad> => send({ connections, seconds: bench.seconds / 2 })
    }
    const loads = await alternate(bench.rounds, { service: sender(service, from), floor: sender(floor, from) })
    const [rate, , p99] = compareCallbacks(what, loads.service, { name: 'Fastify + SQLite file', loads: loads.floor })
    figures.push(rate!, p99!)
  }
  await measure(`10 rooms with ${facts.toLocaleString('en')} facts`, deep, deep.rooms * facts)
  for (const [what, series] of Object.entries(shapes)) {
    await measure(what, series)
  }
  return figures
}
