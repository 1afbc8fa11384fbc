import { startReceiver } from '../../support/servers/receiver.js'
import type { Bench } from '../bench.js'
import { createCallbackSender } from '../callback-load.js'
import type { Measurement } from '../measurement.js'
import type { CallbackSeries } from '../generator/index.js'
import { measureInRounds } from '../rounds.js'

/** Measures callbacks with forwarding to a healthy backend and to one that never responds. The baseline does not forward. */
export const measureForwarding = async (bench: Bench): Promise<readonly Measurement[]> => {
  const [healthy, hanging] = [await startReceiver(), await startReceiver(() => new Promise(() => undefined))]
  const createSender = async (name: string, env: Record<string, string>) => {
    const series: CallbackSeries = { run: 'bench', shape: 'lives', rooms: bench.isQuick ? 200 : 2_000, startedAt: Date.now() - 3_600_000 }
    const send = createCallbackSender(bench, await bench.service(await bench.createDirectory(name), env), series)
    return () => send({ connections: 8 })
  }
  try {
    const loads = await measureInRounds(bench.rounds, {
      baseline: await createSender('baseline', {}),
      healthy: await createSender('healthy', { LIVE_CALLBACK_FORWARD_URL: healthy.url }),
      hanging: await createSender('hanging', { LIVE_CALLBACK_FORWARD_URL: hanging.url }),
    })
    const baseline = { name: 'no forwarding', values: loads.baseline.map(({ p99 }) => p99) }
    const createP99Measurement = (label: string, results: typeof loads.baseline): Measurement => ({
      what: label,
      unit: 'ms',
      values: results.map(({ p99 }) => p99),
      baseline,
    })
    return [
      { ...createP99Measurement("a backend that never answers: callbacks' p99", loads.hanging), target: { atMost: 1.1 } },
      createP99Measurement("a backend that takes all: callbacks' p99", loads.healthy),
    ]
  } finally {
    await Promise.all([healthy.close(), hanging.close()])
  }
}
