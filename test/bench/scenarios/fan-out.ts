import { runFeedFanOutScenario } from '../../chaos/scenarios/feed-fan-out.js'
import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'

/** Measures delivering every event to 1,000 subscribers, and the effect on callbacks. */
export const measureFanOut = async ({ rounds, isQuick }: Bench): Promise<readonly Measurement[]> => {
  const seconds = isQuick ? 2 : 5
  const { figures, violations } = await runFeedFanOutScenario({ subscribers: 1000, rate: 200, seconds, rounds, warmSeconds: 2 * seconds })
  if (violations.length > 0) {
    throw new Error(violations.join('\n'))
  }
  const [withoutSubscribers, withSubscribers] = figures['callbacks p99 ms']
  const baseline = { name: 'without subscribers', values: withoutSubscribers! }
  return [
    { what: 'feed: 1,000 subscribers, 200 events/s: delivery p50', unit: 'ms', values: figures['delivery p50 ms'] },
    {
      what: 'feed: 1,000 subscribers, 200 events/s: delivery p99',
      unit: 'ms',
      values: figures['delivery p99 ms'],
      target: { atMost: 300 },
    },
    { what: "feed: 1,000 subscribers, callbacks' p99", unit: 'ms', values: withSubscribers!, baseline, target: { atMost: 1.2 } },
  ]
}
