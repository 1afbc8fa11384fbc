import { startReceiver } from '../../support/receiver.js'
import type { Bench } from '../bench.js'
import { createCallbackSender } from '../callback-load.js'
import type { Measurement } from '../measurement.js'
import type { CallbackSeries } from '../generator/index.js'
import { measureInRounds } from '../rounds.js'

/** Measures callbacks with forwarding to a healthy backend and to one that never responds. The baseline does not forward. */
export const measureForwarding = async (bench: Bench): Promise<readonly Measurement[]> => {
  const [well, hanging] = [await startReceiver(), await startReceiver(() => new Promise(() => undefined))]
  const senderTo = async (name: string, env: Record<string, string>) => {
    const series: CallbackSeries = { run: 'bench', shape: 'lives', rooms: bench.isQuick ? 200 : 2_000, startedAt: Date.now() - 3_600_000 }
    const send = createCallbackSender(bench, await bench.service(await bench.folder(name), env), series)
    return () => send({ connections: 8 })
  }
  try {
    const loads = await measureInRounds(bench.rounds, {
      alone: await senderTo('alone', {}),
      well: await senderTo('well', { LIVE_CALLBACK_FORWARD_URL: well.url }),
      hanging: await senderTo('hanging', { LIVE_CALLBACK_FORWARD_URL: hanging.url }),
    })
    const baseline = { name: 'no forwarding', values: loads.alone.map(({ p99 }) => p99) }
    const p99 = (what: string, measured: typeof loads.alone): Measurement => ({
      what,
      unit: 'ms',
      values: measured.map(({ p99 }) => p99),
      baseline,
    })
    return [
      { ...p99("a backend that never answers: callbacks' p99", loads.hanging), target: { atMost: 1.1 } },
      p99("a backend that takes all: callbacks' p99", loads.well),
    ]
  } finally {
    await Promise.all([well.close(), hanging.close()])
  }
}
