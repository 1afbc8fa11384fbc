import { expect, it } from 'vitest'
import { findFailingWebhooks } from '../../src/deliveries/webhook-status.js'

it('lists the webhooks with delivery failures, ordered by their oldest undelivered event', () => {
  const states = [
    { name: 'working', state: 'active', lag: 0, since: undefined } as const,
    { name: 'billing', state: 'failing', lag: 1, since: '2026-03-26T17:00:00.000Z' } as const,
    { name: 'resting', state: 'paused', lag: 9, since: '2026-03-01T17:00:00.000Z' } as const,
    { name: 'crm', state: 'failed', lag: 5, since: '2026-03-20T17:00:00.000Z' } as const,
  ]
  expect(findFailingWebhooks(states)).toEqual([
    { name: 'crm', state: 'failed', since: '2026-03-20T17:00:00.000Z' },
    { name: 'billing', state: 'failing', since: '2026-03-26T17:00:00.000Z' },
  ])
})
