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
  const series = (who: string): CallbackSeries => ({
    run: `${run}${who}`,
    shape: 'lives',
    rooms: 10_000_000,
    startedAt: Date.now() - 6 * 3_600_000,
  })
  const service = await bench.service(await bench.folder('eventstore'), { EVENT_STORE_URL: server })
  const toService = createCallbackSender(bench, service, series('s'))
  await toService({ connections: 32, count: 2_000, seconds: 30 })
  const toFastify = createCallbackSender(bench, await bench.baseline(server), series('f'))
  const client = bench.child('baselines/client.ts', [server])
  let from = 0
  const byClient = async (callers: number): Promise<LoadResult> => {
    const order: ClientJob = { series: series('c'), from, callers, seconds: bench.seconds }
    const load = await client.ask<LoadResult>(order)
    from += load.count + callers
    return load
  }

  /** The server's projections fall behind in each round. Waiting for them keeps them from slowing down the next round. */
  const rested = (round: () => Promise<LoadResult>): Promise<LoadResult> => service.caughtUp().then(round)

  const figures: Measurement[] = []
  for (const connections of [1, 32, 128]) {
    const loads = await measureInRounds<'service' | 'fastify' | 'client', LoadResult>(bench.rounds, {
      service: () => rested(() => toService({ connections })),
      fastify: () => rested(() => service.paused(() => toFastify({ connections }))),
      client: () => rested(() => service.paused(() => byClient(connections))),
    })
    const what = `EventStoreDB, ${connections} connection${connections === 1 ? '' : 's'}`
    const targets = connections === 1 ? { p50: { atMost: 1.5 } } : { rate: { atLeast: 0.75 } }
    const baseline = { name: 'Fastify + bare client', loads: loads.fastify as readonly CallbackLoad[] }
    figures.push(...compareCallbacks(what, loads.service as readonly CallbackLoad[], baseline, targets))
    const rates = {
      values: loads.service.map(({ rate }) => rate),
      baseline: { name: 'bare client', values: loads.client.map(({ rate }) => rate) },
    }
    figures.push({ what: `${what}: callbacks per second`, unit: '/s', ...rates })
  }
  return figures
}
