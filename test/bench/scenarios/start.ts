import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import { measureInRounds } from '../rounds.js'

export const timeStartup = async (bench: Bench, ...args: Parameters<Bench['service']>): Promise<number> => {
  const startedAt = performance.now()
  const service = await bench.service(...args)
  await service.caughtUp()
  const seconds = (performance.now() - startedAt) / 1000
  await service.stop()
  return seconds
}

/** Measures the time from launch to readiness for ledgers that need no rebuild. */
export const measureStartup = async (bench: Bench): Promise<readonly Measurement[]> => {
  const middle = await bench.ledger('middle')
  const large = await bench.ledger('large')
  const seconds = await measureInRounds(bench.rounds, {
    middle: () => timeStartup(bench, middle.directory),
    large: () => timeStartup(bench, large.directory),
  })
  const [middleLabel, largeLabel] = [middle, large].map(({ events }) => `${events.toLocaleString('en')} events`)
  return [
    { what: `start with ${middleLabel}`, unit: 's', values: seconds.middle, target: { atMost: 3 } },
    {
      what: `start with ${largeLabel}`,
      unit: 's',
      values: seconds.large,
      baseline: { name: middleLabel!, values: seconds.middle },
      target: { atMost: 1.2 },
    },
  ]
}
