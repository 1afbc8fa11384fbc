import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import { measureInRounds } from '../rounds.js'

/** Measures the time from launch to readiness for ledgers that need no rebuild. */
export const measureStartup = async (bench: Bench): Promise<readonly Measurement[]> => {
  const middle = await bench.ledger('middle')
  const large = await bench.ledger('large')
  const startOf = async (folder: string): Promise<number> => {
    const begun = performance.now()
    const service = await bench.service(folder)
    await service.caughtUp()
    const seconds = (performance.now() - begun) / 1000
    await service.stop()
    return seconds
  }
  const seconds = await measureInRounds(bench.rounds, { middle: () => startOf(middle.folder), large: () => startOf(large.folder) })
  const [fewer, many] = [middle, large].map(({ events }) => `${events.toLocaleString('en')} events`)
  return [
    { what: `start with ${fewer}`, unit: 's', values: seconds.middle, target: { atMost: 3 } },
    {
      what: `start with ${many}`,
      unit: 's',
      values: seconds.large,
      baseline: { name: fewer!, values: seconds.middle },
      target: { atMost: 1.2 },
    },
  ]
}
