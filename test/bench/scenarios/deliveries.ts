import { cp } from 'node:fs/promises'
import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import type { ReceiverJob } from '../baselines/receiver.js'
import type { SenderJob } from '../baselines/sender.js'
import { waitUntilIdle } from '../idle.js'
import { measureInRounds } from '../rounds.js'

const batchSize = 500

/** Measures delivering a whole ledger to a webhook. The baseline sends the same requests with bare undici. */
export const measureDeliveries = async (bench: Bench): Promise<readonly Measurement[]> => {
  // Use a copy, because webhook positions are written to the ledger.
  const directory = await bench.createDirectory('deliveries')
  await cp((await bench.ledger('middle')).directory, directory, { recursive: true })
  const service = await bench.service(directory, { DELIVERY_ALLOW: '127.0.0.1' })
  await service.caughtUp()
  await waitUntilIdle(service.pid)
  const receiver = bench.child('baselines/receiver.ts')
  const sender = bench.child('baselines/sender.ts')
  const countDeliveries = (job: ReceiverJob) => receiver.request<{ url: string; rate: number }>(job)
  const { url } = await countDeliveries({})
  const { seconds } = bench
  const { events } = (await (await service.get(`/v1/events?limit=${batchSize}`)).json()) as { events: readonly object[] }

  const createBaselineRound = (body: string, callers: number) => async (): Promise<number> => {
    const [{ rate }] = await Promise.all([
      countDeliveries({ seconds }),
      sender.request({ url, body, callers, seconds } satisfies SenderJob),
    ])
    return rate
  }
  const createWebhookRound = (webhookOptions: object) => async (): Promise<number> => {
    const countPromise = countDeliveries({ seconds })
    await service.send('PUT', '/v1/webhooks/bench', { url, from: 'start', ...webhookOptions })
    const { rate } = await countPromise
    await service.send('DELETE', '/v1/webhooks/bench')
    await waitUntilIdle(service.pid)
    return rate
  }
  const singleRates = await measureInRounds(bench.rounds, {
    webhook: createWebhookRound({}),
    undici: createBaselineRound(JSON.stringify(events[0]), 32),
  })
  const batchRates = await measureInRounds(bench.rounds, {
    webhook: createWebhookRound({ batch: batchSize }),
    undici: createBaselineRound(JSON.stringify(events), 1),
  })
  const createBaseline = (values: readonly number[]) => ({ name: 'bare undici', values })
  return [
    {
      what: 'webhook: events per second, one at a time',
      unit: '/s',
      values: singleRates.webhook,
      baseline: createBaseline(singleRates.undici),
      target: { atLeast: 0.1 },
    },
    {
      what: `webhook: events per second, in batches of ${batchSize}`,
      unit: '/s',
      values: batchRates.webhook,
      baseline: createBaseline(batchRates.undici),
    },
  ]
}
