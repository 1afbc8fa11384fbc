import type { Bench } from '../bench.js'
import { createCallbackSender, compareCallbacks, type CallbackLoad } from '../callback-load.js'
import type { CallbackSeries } from '../generator/index.js'
import type { Measurement } from '../measurement.js'
import { measureInRounds } from '../rounds.js'

const connectionCounts = [32, 128]
const warmUpCallbacks = 1_500
/** Long enough for any fixed number of callbacks. */
const noTimeLimit = { seconds: 600 }

/**
 * Measures owner changes on a real EventStoreDB, for rooms that the instance has not cached. The rooms are created first, the service is
 * restarted, and each room then gets one callback. The baseline is Fastify with the bare client, which knows every stream's revision.
 * The target is on CPU time, because the rate also depends on how much CPU the server gets.
 */
export const measureCacheMisses = async (bench: Bench): Promise<readonly Measurement[]> => {
  const server = process.env['TEST_EVENTSTORE_URL']
  if (server === undefined) {
    console.error('  Skipped because TEST_EVENTSTORE_URL is not set.')
    return []
  }
  const count = bench.isQuick ? 200 : 1_000
  // `measureInRounds` adds a round that is not counted.
  const rooms = warmUpCallbacks + connectionCounts.length * (bench.rounds + 1) * count
  const run = `miss${Date.now().toString(36)}`
  const createSeries = (receiver: string): CallbackSeries => ({ run: run + receiver, shape: 'endless', rooms, startedAt: 0 })
  const roomCreationLoad = { connections: 128, count: rooms, ...noTimeLimit }

  const directory = await bench.createDirectory('cache-misses')
  const firstInstance = await bench.service(directory, { EVENT_STORE_URL: server })
  await createCallbackSender(bench, firstInstance, createSeries('s'))(roomCreationLoad)
  const sendToFastify = createCallbackSender(bench, await bench.baseline(server), createSeries('f'))
  await sendToFastify(roomCreationLoad)
  await firstInstance.caughtUp()
  await firstInstance.stop()

  const service = await bench.service(directory, { EVENT_STORE_URL: server })
  await service.caughtUp()
  // The baseline is warm from creating its rooms. Give the restarted service as many callbacks, or its CPU time would include compilation.
  await createCallbackSender(bench, service, createSeries('w'))({ ...roomCreationLoad, count: rooms - warmUpCallbacks })
  const sendToService = createCallbackSender(bench, service, createSeries('s'), rooms)
  await sendToService({ connections: 32, count: warmUpCallbacks, ...noTimeLimit })

  const measurements: Measurement[] = []
  for (const connections of connectionCounts) {
    const load = { connections, count, ...noTimeLimit }
    // The server's projections fall behind in each round. Waiting for them keeps them from slowing down the next round.
    const loads = await measureInRounds<'service' | 'fastify', CallbackLoad>(bench.rounds, {
      service: () => service.caughtUp().then(() => sendToService(load)),
      fastify: () => service.caughtUp().then(() => service.whileSuspended(() => sendToFastify(load))),
    })
    const baseline = { name: 'Fastify + bare client', loads: loads.fastify }
    measurements.push(...compareCallbacks(`Uncached rooms, ${connections} connections`, loads.service, baseline, { cpuMs: { atMost: 3 } }))
  }
  return measurements
}
