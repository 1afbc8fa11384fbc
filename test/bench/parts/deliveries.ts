import { cp } from 'node:fs/promises'
import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import type { ReceiverJob } from '../baselines/receiver.js'
import type { SenderJob } from '../baselines/sender.js'
import { waitUntilIdle } from '../idle.js'
import { measureInRounds } from '../rounds.js'

const batch = 500

/** Measures delivering a whole ledger to a webhook. The baseline sends the same requests with bare undici. */
export const measureDeliveries = async (bench: Bench): Promise<readonly Measurement[]> => {
  // Use a copy, because webhook positions are written to the ledger.
  const folder = await bench.folder('deliveries')
  await cp((await bench.ledger('middle')).folder, folder, { recursive: true })
  const service = await bench.service(folder, { DELIVERY_ALLOW: '127.0.0.1' })
  await service.caughtUp()
  await waitUntilIdle(service.pid)
  const receiver = bench.child('baselines/receiver.ts')
  const sender = bench.child('baselines/sender.ts')
  const count = (order: ReceiverJob) => receiver.ask<{ url: string; rate: number }>(order)
  const { url } = await count({})
  const { seconds } = bench
  const { events } = (await (await service.get(`/v1/events?limit=${batch}`)).json()) as { events: readonly object[] }

  const bySender = (body: string, callers: number) => async (): Promise<number> => {
    const [{ rate }] = await Promise.all([count({ seconds }), sender.ask({ url, body, callers, seconds } satisfies SenderJob)])
    return rate
  }
  const byWebhook = (more: object) => async (): Promise<number> => {
    const call = async (method: string, body?: object): Promise<void> => {
      const headers = { Authorization: `Bearer ${service.secret}`, ...(body && { 'Content-Type': 'application/json' }) }
      const answer = await fetch(`${service.url}/v1/webhooks/bench`, { method, headers, ...(body && { body: JSON.stringify(body) }) })
      if (!answer.ok) {
        throw new Error(await answer.text())
      }
    }
    const counting = count({ seconds })
    await call('PUT', { url, from: 'start', ...more })
    const { rate } = await counting
    await call('DELETE')
    await waitUntilIdle(service.pid)
    return rate
  }
  const one = await measureInRounds(bench.rounds, { webhook: byWebhook({}), undici: bySender(JSON.stringify(events[0]), 32) })
  const many = await measureInRounds(bench.rounds, { webhook: byWebhook({ batch }), undici: bySender(JSON.stringify(events), 1) })
  const baseline = (values: readonly number[]) => ({ name: 'bare undici', values })
  return [
    {
      what: 'webhook: events per second, one at a time',
      unit: '/s',
      values: one.webhook,
      baseline: baseline(one.undici),
      target: { atLeast: 0.1 },
    },
    { what: `webhook: events per second, in batches of ${batch}`, unit: '/s', values: many.webhook, baseline: baseline(many.undici) },
  ]
}
