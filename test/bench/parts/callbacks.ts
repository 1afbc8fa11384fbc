import { join } from 'node:path'
import type { Bench } from '../bench.js'
import { callbackSender, compareCallbacks } from '../callback-load.js'
import type { Figure } from '../figure.js'
import type { Series } from '../generator/index.js'
import { alternate } from '../rounds.js'

const mixes = { 'whole lives': 'lives', 'owner changes': 'handedOn' } as const

/** Measures realistic callbacks to 20,000 rooms. The baseline is Fastify with one synced SQLite file. */
export const callbacks = async (bench: Bench): Promise<readonly Figure[]> => {
  const figures: Figure[] = []
  for (const [mix, shape] of Object.entries(mixes)) {
    const folder = await bench.folder('callbacks')
    const rooms = bench.isQuick ? 2_000 : 20_000
    const series: Series = { run: 'bench', shape, rooms, startedAt: Date.now() - 3_600_000 }
    const service = await bench.service(folder)
    const toService = callbackSender(bench, service, series)
    const toFile = callbackSender(bench, await bench.floor(join(folder, 'floor.db')), series)
    // Send the first callback of each room before measuring.
    for (const send of [toService, toFile]) {
      await send({ connections: 32, count: rooms, seconds: 60 })
    }

    for (const connections of shape === 'lives' ? [32, 1] : [32]) {
      const loads = await alternate(bench.rounds, { service: () => toService({ connections }), file: () => toFile({ connections }) })
      const what = `${mix}, ${connections === 1 ? 'one callback after another' : `${connections} connections`}`
      const targets = connections === 1 ? {} : { rate: { atLeast: 0.5 }, p99: { atMost: 3 } }
      figures.push(...compareCallbacks(what, loads.service, { name: 'Fastify + SQLite file', loads: loads.file }, targets))
    }
    figures.push({ what: `${mix}: resident memory after them`, unit: 'MB', values: [service.memoryMb()], target: { atMost: 400 } })
    await service.stop()
  }
  return figures
}
