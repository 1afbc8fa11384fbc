import type { Forwards } from '#feed/deliveries'
import { counter, gauges, type HealthCheck } from '#platform'

const forwarded = counter(
  'room_ledger_forwards_total',
  'Attempts to forward a callback: taken, failed (it is tried again), or lost (not recorded, and not tried again)',
  ['target', 'result'],
)

export const countForward = (target: string, result: 'taken' | 'failed' | 'lost'): void => forwarded.inc({ target, result })

export const measureForwards = ({ waiting }: Forwards): void =>
  gauges(
    'room_ledger_forward_waiting_seconds',
    'How long a recorded callback has been waiting for a backend to take it; 0 = none waits. Absent while the store does not answer',
    ['target'],
    async () => (await waiting()).map(({ name, seconds }) => ({ labels: { target: name }, value: seconds })),
  )

/** Seconds after which a backend counts as behind. */
const tooLong = 60

export const countBackends = async ({ waiting }: Forwards) => {
  const all = await waiting()
  return { backends: all.length, behind: all.filter(({ seconds }) => seconds > tooLong).length }
}

/**
 * Reports if the backends take the callbacks. Informational: the service works without. It names no backend, because `/health/ready` is
 * public.
 */
export const forwardsCheck = (forwards: Forwards): HealthCheck => ({
  name: 'forwards',
  informational: true,
  check: async () => {
    const detail = await countBackends(forwards)
    return { ok: detail.behind === 0, detail }
  },
})
