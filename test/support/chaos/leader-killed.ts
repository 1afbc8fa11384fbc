import { setTimeout as delay } from 'node:timers/promises'
import { createSeededRandom } from '../../double/seeded-random.js'
import { verifyRun, type ChaosResult } from './verify-run.js'
import { runLoad } from './load.js'
import type { KillableCluster } from './killable-cluster.js'
import { monitorReadiness, type OutageTracker } from './readiness.js'
import type { Exchange } from './relay.js'
import { withTwoInstances } from './two-instances.js'

export interface LeaderKillOptions {
  readonly cluster: KillableCluster
  readonly seed: number
  readonly times: number
}

/** The measurements of one failover, in milliseconds. */
export interface Failover {
  /** The longest interval around the kill in which no callback was acknowledged. */
  readonly gapMs: number
  /** The time from the kill until each instance became ready and stayed ready. 0 means that it was ready throughout. */
  readonly readyMs: readonly number[]
  /** The same measurement for the projections, which the service can run without for a while. */
  readonly projectionsMs: readonly number[]
}

/** Runs two instances under load while the cluster's leader is repeatedly killed and restarted as a follower. */
export const runLeaderKillScenario = ({
  cluster,
  seed,
  times,
}: LeaderKillOptions): Promise<ChaosResult & { readonly failovers: Failover[] }> =>
  withTwoInstances({ eventStoreUrl: cluster.url }, async (field, clients, instances) => {
    const roll = createSeededRandom(seed)
    let over = false
    const load = runLoad(field, clients, { seed, actions: Infinity, before: () => !over })
    const readiness = instances.map(({ url }) => monitorReadiness(url))
    const steady = (ms: number) => Promise.all(readiness.map((one) => one.steady(ms)))
    const failovers: Failover[] = []
    try {
      for (let time = 1; time <= times; time += 1) {
        await steady(1000 + roll() * 2000)
        const { killedAt, electedMs, startAgain } = await cluster.killLeader()
        await delay(5000)
        await steady(2000)
        const gapMs = maxGap(field.callbacks.exchanges, killedAt - 1000, performance.now())
        const after = (spells: OutageTracker): number => Math.max(0, spells.lastEnd() - killedAt)
        const readyMs = readiness.map(({ notReady }) => after(notReady))
        const projectionsMs = readiness.map(({ projectionsNotRunning }) => after(projectionsNotRunning))
        const figures = [
          `new leader after ${Math.round(await electedMs)} ms`,
          `gap in service ${Math.round(gapMs)} ms`,
          `ready again after ${readyMs.map(Math.round).join(' and ')} ms`,
          `projections after ${projectionsMs.map(Math.round).join(' and ')} ms`,
        ]
        console.log(`kill ${time}: ${figures.join(', ')}`)
        failovers.push({ gapMs, readyMs, projectionsMs })
        const backAt = performance.now()
        await startAgain()
        await steady(1000)
        const disturbedMs = readiness.map(({ notReady }) => Math.round(Math.max(0, notReady.lastEnd() - backAt)))
        if (Math.max(...disturbedMs) > 0) {
          console.log(`  when the node came back, not ready until ${disturbedMs.join(' and ')} ms after its start`)
        }
      }
    } finally {
      over = true
      await Promise.all(readiness.map((one) => one.stop()))
    }
    const asked = await load
    const { violations, figures } = await verifyRun(field, clients, asked, { eventStoreUrl: cluster.url })
    return { violations: [...violations, ...instances.flatMap((instance) => instance.complaints())], figures, failovers }
  })

/** Returns the longest interval without an acknowledgment between `from` and `to`, in milliseconds. */
const maxGap = (exchanges: readonly Exchange[], from: number, to: number): number => {
  const times = exchanges.flatMap(({ status, answeredAt = 0 }) =>
    status === 200 && answeredAt > from && answeredAt < to ? answeredAt : [],
  )
  const marks = [from, ...times.toSorted((a, b) => a - b), to]
  return Math.max(...marks.slice(1).map((mark, index) => mark - marks[index]!))
}
