import type { Bench } from '../bench.js'
import { createCallbackSender, compareCallbacks, type CallbackLoad } from '../callback-load.js'
import type { Measurement } from '../measurement.js'
import type { LoadResult, CallbackSeries } from '../generator/index.js'
import type { ClientJob } from '../baselines/client.js'
import { measureInRounds } from '../rounds.js'

/**
 * Measures callbacks for new rooms on a real EventStoreDB with running projections. The baselines are the bare client, with and without
 * Fastify. They append the same events to similar streams, so that the projections have the same amount of work.
 */
export const measureEventStore = async (bench: Bench): Promise<readonly Measurement[]> => {
  const server = process.env['TEST_EVENTSTORE_URL']
  if (server === undefined) {
    console.error('  Skipped because TEST_EVENTSTORE_URL is not set.')
    return []
  }
  const run = `bench${Date.now().toString(36)}`
  const createSeries = (suffix: string): CallbackSeries => ({
    run: `${run}${suffix}`,
    shape: 'lives',
    rooms: 10_000_000,
    startedAt: Date.now() - 6 * 3_600_000,
  })
  const service = await bench.service(await bench.createDirectory('eventstore'), { EVENT_STORE_URL: server })
  const sendToService = createCallbackSender(bench, service, createSeries('s'))
  await sendToService({ connections: 32, count: 2_000, seconds: 30 })
  const sendToFastify = createCallbackSender(bench, await bench.baseline(server), createSeries('f'))
  const client = bench.child('baselines/client.ts', [server])
  let from = 0
  const appendWithClient = async (callers: number): Promise<LoadResult> => {
    const job: ClientJob = { series: createSeries('c'), from, callers, seconds: bench.seconds }
    const load = await client.request<LoadResult>(job)
    from += load.count + callers
    return load
  }

  /** The server's projections fall behind in each round. Waiting for them keeps them from slowing down the next round. */
  const runAfterCatchUp = (round: () => Promise<LoadResult>): Promise<LoadResult> => service.caughtUp().then(round)

  const measurements: Measurement[] = []
  for (const connections of [1, 32, 128]) {
    const loads = await measureInRounds<'service' | 'fastify' | 'client', LoadResult>(bench.rounds, {
      service: () => runAfterCatchUp(() => sendToService({ connections })),
      fastify: () => runAfterCatchUp(() => service.whileSuspended(() => sendToFastify({ connections }))),
      client: () => runAfterCatchUp(() => service.whileSuspended(() => appendWithClient(connections))),
    })
    const label = `EventStoreDB, ${connections} connection${connections === 1 ? '' : 's'}`
    const targets = connections === 1 ? { p50: { atMost: 1.5 } } : { rate: { atLeast: 0.75 } }
    const baseline = { name: 'Fastify + bare client', loads: loads.fastify as readonly CallbackLoad[] }
    measurements.push(...compareCallbacks(label, loads.service as readonly CallbackLoad[], baseline, targets))
    const rates = {
      values: loads.service.map(({ rate }) => rate),
      baseline: { name: 'bare client', values: loads.client.map(({ rate }) => rate) },
    }
    measurements.push({ what: `${label}: callbacks per second`, unit: '/s', ...rates })
  }
  return measurements
}

/** Sends the same callbacks to a service on each store. Each service is suspended while the other is measured. */
export const measureCallbacksOnBothStores = async (bench: Bench): Promise<readonly Measurement[]> => {
  const server = process.env['TEST_EVENTSTORE_URL']
  if (server === undefined) {
    console.error('  Skipped because TEST_EVENTSTORE_URL is not set.')
    return []
  }
  const rooms = bench.isQuick ? 500 : 5_000
  const series: CallbackSeries = { run: 'bench', shape: 'lives', rooms, startedAt: Date.now() - 3_600_000 }
  const prepare = async (env: Readonly<Record<string, string>>) => {
    const service = await bench.service(await bench.createDirectory('callbacks'), env)
    const send = createCallbackSender(bench, service, series)
    const runRound = async (limits: { readonly count?: number; readonly seconds?: number } = {}): Promise<CallbackLoad> => {
      service.resume()
      const load = await send({ connections: 32, ...limits })
      await service.caughtUp()
      service.suspend()
      return load
    }
    // Send the first callback of each room before measuring.
    await runRound({ count: rooms, seconds: 30 })
    return runRound
  }
  const loads = await measureInRounds(bench.rounds, {
    sqlite: await prepare({}),
    server: await prepare({ EVENT_STORE_URL: server, EVENT_STORE_PREFIX: `rate${Date.now().toString(36)}` }),
  })
  return compareCallbacks('whole lives on EventStoreDB, 32 connections', loads.server, { name: 'SQLite', loads: loads.sqlite }, {})
}
