import type { Bench } from '../bench.js'
import { createCallbackSender } from '../callback-load.js'
import type { Measurement } from '../measurement.js'
import type { LoadResult } from '../generator/index.js'
import { waitUntilIdle } from '../idle.js'
import type { Ledger } from '../ledger.js'
import { measureInRounds } from '../rounds.js'
import { listEndpointPaths } from './reads.js'

/** Compares a large ledger with a medium one. Callbacks and reads should barely depend on the size. */
export const measureScale = async (bench: Bench): Promise<readonly Measurement[]> => {
  const generator = bench.generator()
  const prepareLoads = async (ledger: Ledger): Promise<Readonly<Record<string, () => Promise<LoadResult>>>> => {
    const service = await bench.service(await bench.copyDirectory(ledger.directory))
    await service.caughtUp()
    await waitUntilIdle(service.pid)
    const { url, secret } = service
    const rooms = bench.isQuick ? 2_000 : 20_000
    const send = createCallbackSender(bench, service, { run: 'more', shape: 'lives', rooms, startedAt: Date.now() })
    await send({ connections: 32, count: rooms, seconds: 60 })
    const read = (page: string) => () =>
      generator.run({ url, secret, paths: listEndpointPaths(ledger, page), connections: 32, seconds: bench.seconds / 2 })
    const reads = ['room', 'page of the history', 'list of rooms', 'rooms of an owner'].map((page) => [page, read(page)])
    return { ...Object.fromEntries(reads), callbacks: () => send({ connections: 32 }) }
  }
  const [middle, large] = [await bench.ledger('middle'), await bench.ledger('large')]
  const [middleLoads, largeLoads] = [await prepareLoads(middle), await prepareLoads(large)]
  const [middleLabel, largeLabel] = [middle, large].map(({ events }) => `${events.toLocaleString('en')} events`)

  const measurements: Measurement[] = []
  for (const loadName of Object.keys(largeLoads)) {
    const loads = await measureInRounds(bench.rounds, { large: largeLoads[loadName]!, middle: middleLoads[loadName]! })
    const [values, baseline] = [loads.large, loads.middle].map((results) => results.map(({ rate }) => rate))
    measurements.push({
      what: `${loadName}, ${largeLabel}`,
      unit: '/s',
      values: values!,
      baseline: { name: middleLabel!, values: baseline! },
      target: { atLeast: 0.83 },
    })
  }
  return measurements
}
