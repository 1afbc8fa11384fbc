import type { Bench } from '../bench.js'
import { callbackSender, compareCallbacks, type CallbackLoad } from '../callback-load.js'
import type { Figure } from '../figure.js'
import type { Load, Series } from '../generator/index.js'
import type { ClientOrder } from '../floors/client.js'
import { alternate } from '../rounds.js'

/**
 * Measures callbacks for new rooms on a real EventStoreDB with running projections. The baselines are the bare client, with and without
 * Fastify. They append the same events to similar streams, so that the projections have the same amount of work.
 */
export const eventStore = async (bench: Bench): Promise<readonly Figure[]> => {
  const server = process.env['TEST_EVENTSTORE_URL']
  if (server === undefined) {
    console.error('  not run: TEST_EVENTSTORE_URL names no server')
    return []
  }
  const run = `bench${Date.now().toString(36)}`
  const series = (who: string): Series => ({
    run: `${run}${who}`,
    shape: 'lives',
    rooms: 10_000_000,
    startedAt: Date.now() - 6 * 3_600_000,
  })
  const service = await bench.service(await bench.folder('eventstore'), { EVENT_STORE_URL: server })
  const toService = callbackSender(bench, service, series('s'))
  await toService({ connections: 32, count: 2_000, seconds: 30 })
  const toFastify = callbackSender(bench, await bench.floor(server), series('f'))
  const client = bench.child('floors/client.ts', [server])
  let from = 0
  const byClient = async (callers: number): Promise<Load> => {
    const order: ClientOrder = { series: series('c'), from, callers, seconds: bench.seconds }
    const load = await client.ask<Load>(order)
    from += load.count + callers
    return load
  }

  /** The server's projections fall behind in each round. Waiting for them keeps them from slowing down the next round. */
  const rested = (round: () => Promise<Load>): Promise<Load> => service.caughtUp().then(round)

  const figures: Figure[] = []
  for (const connections of [1, 32, 128]) {
    const loads = await alternate<'service' | 'fastify' | 'client', Load>(bench.rounds, {
      service: () => rested(() => toService({ connections })),
      fastify: () => rested(() => service.paused(() => toFastify({ connections }))),
      client: () => rested(() => service.paused(() => byClient(connections))),
    })
    const what = `EventStoreDB, ${connections} connection${connections === 1 ? '' : 's'}`
    const targets = connections === 1 ? { p50: { atMost: 1.5 } } : { rate: { atLeast: 0.75 } }
    const floor = { name: 'Fastify + bare client', loads: loads.fastify as readonly CallbackLoad[] }
    figures.push(...compareCallbacks(what, loads.service as readonly CallbackLoad[], floor, targets))
    const rates = {
      values: loads.service.map(({ rate }) => rate),
      floor: { name: 'bare client', values: loads.client.map(({ rate }) => rate) },
    }
    figures.push({ what: `${what}: callbacks a second`, unit: '/s', ...rates })
  }
  return figures
}
