import { cp } from 'node:fs/promises'
import type { Bench } from '../bench.js'
import type { Figure } from '../figure.js'
import type { ReceiverOrder } from '../floors/receiver.js'
import type { SenderOrder } from '../floors/sender.js'
import { untilIdle } from '../idle.js'
import { alternate } from '../rounds.js'

const batch = 500

/** Measures delivering a whole ledger to a webhook. The baseline sends the same requests with bare undici. */
export const deliveries = async (bench: Bench): Promise<readonly Figure[]> => {
  // Use a copy, because webhook positions are written to the ledger.
  const folder = await bench.folder('deliveries')
  await cp((await bench.ledger('middle')).folder, folder, { recursive: true })
  const service = await bench.service(folder, { DELIVERY_ALLOW: '127.0.0.1' })
  await service.caughtUp()
  await untilIdle(service.pid)
  const receiver = bench.child('floors/receiver.ts')
  const sender = bench.child('floors/sender.ts')
  const count = (order: ReceiverOrder) => receiver.ask<{ url: string; rate: number }>(order)
  const { url } = await count({})
  const { seconds } = bench
  const { events } = (await (await service.get(`/v1/events?limit=${batch}`)).json()) as { events: readonly object[] }

  const bySender = (body: string, callers: number) => async (): Promise<number> => {
    const [{ rate }] = await Promise.all([count({ seconds }), sender.ask({ url, body, callers, seconds } satisfies SenderOrder)])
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
    await untilIdle(service.pid)
    return rate
  }
  const one = await alternate(bench.rounds, { webhook: byWebhook({}), undici: bySender(JSON.stringify(events[0]), 32) })
  const many = await alternate(bench.rounds, { webhook: byWebhook({ batch }), undici: bySender(JSON.stringify(events), 1) })
  const floor = (values: readonly number[]) => ({ name: 'bare undici', values })
  return [
    {
      what: 'webhook: events a second, one at a time',
      unit: '/s',
      values: one.webhook,
      floor: floor(one.undici),
      target: { atLeast: 0.1 },
    },
    { what: `webhook: events a second, in batches of ${batch}`, unit: '/s', values: many.webhook, floor: floor(many.undici) },
  ]
}
