import { join } from 'node:path'
import { readChartMemoryLimitMb } from '../../deploy/support/chart.js'
import { readPeakResidentMb } from '../../support/programs/process-stats.js'
import type { Bench } from '../bench.js'
import { createCallbackSender, compareCallbacks } from '../callback-load.js'
import type { Measurement } from '../measurement.js'
import type { CallbackSeries } from '../generator/index.js'
import { measureInRounds } from '../rounds.js'

const mixes = { 'whole lives': 'lives', 'owner changes': 'handedOn' } as const

/** Measures realistic callbacks to 20,000 rooms. The baseline is Fastify with one synced SQLite file. */
export const measureCallbacks = async (bench: Bench): Promise<readonly Measurement[]> => {
  const measurements: Measurement[] = []
  for (const [mix, shape] of Object.entries(mixes)) {
    const directory = await bench.createDirectory('callbacks')
    const rooms = bench.isQuick ? 2_000 : 20_000
    const series: CallbackSeries = { run: 'bench', shape, rooms, startedAt: Date.now() - 3_600_000 }
    const service = await bench.service(directory)
    const sendToService = createCallbackSender(bench, service, series)
    const sendToBaseline = createCallbackSender(bench, await bench.baseline(join(directory, 'baseline.db')), series)
    // Send the first callback of each room before measuring.
    for (const send of [sendToService, sendToBaseline]) {
      await send({ connections: 32, count: rooms, seconds: 60 })
    }

    for (const connections of shape === 'lives' ? [32, 1] : [32]) {
      const loads = await measureInRounds(bench.rounds, {
        service: () => sendToService({ connections }),
        file: () => sendToBaseline({ connections }),
      })
      const label = `${mix}, ${connections === 1 ? '1 connection' : `${connections} connections`}`
      const targets = connections === 1 ? {} : { p99: { atMost: 3 } }
      measurements.push(...compareCallbacks(label, loads.service, { name: 'Fastify + SQLite file', loads: loads.file }, targets))
    }
    measurements.push({ what: `${mix}: resident memory afterward`, unit: 'MB', values: [service.memoryMb()] })
    await service.caughtUp()
    measurements.push({
      what: `${mix}: peak memory, against the Helm chart's limit`,
      unit: 'MB',
      values: [readPeakResidentMb(service.pid)],
      target: { atMost: readChartMemoryLimitMb() },
    })
    await service.stop()
  }
  return measurements
}
