import { setTimeout as delay } from 'node:timers/promises'
import { createSeededRandom } from '../../double/seeded-random.js'
import { verifyRun, type ChaosResult } from '../checks/verify-run.js'
import { runLoad } from '../harness/load.js'
import type { KillableCluster } from '../harness/killable-cluster.js'
import { monitorReadiness, type OutageTracker } from '../checks/readiness.js'
import type { Exchange } from '../harness/relay.js'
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
  withTwoInstances({ eventStoreUrl: cluster.url }, async (environment, clients, instances) => {
    const random = createSeededRandom(seed)
    let isStopped = false
    const load = runLoad(environment, clients, { seed, actions: Infinity, beforeAction: () => !isStopped })
    const readiness = instances.map(({ url }) => monitorReadiness(url))
    const waitUntilStable = (ms: number) => Promise.all(readiness.map((monitor) => monitor.waitUntilStable(ms)))
    const failovers: Failover[] = []
    try {
      for (let killNumber = 1; killNumber <= times; killNumber += 1) {
        await waitUntilStable(1000 + random() * 2000)
        const { killedAt, electedMs, restart } = await cluster.killLeader()
        await delay(5000)
        await waitUntilStable(2000)
        const gapMs = findLongestGap(environment.callbacks.exchanges, killedAt - 1000, performance.now())
        const getRecoveryMs = (outages: OutageTracker): number => Math.max(0, outages.lastEnd() - killedAt)
        const readyMs = readiness.map(({ notReady }) => getRecoveryMs(notReady))
        const projectionsMs = readiness.map(({ projectionsNotRunning }) => getRecoveryMs(projectionsNotRunning))
        const figures = [
          `new leader after ${Math.round(await electedMs)} ms`,
          `gap in service ${Math.round(gapMs)} ms`,
          `ready again after ${readyMs.map(Math.round).join(' and ')} ms`,
          `projections after ${projectionsMs.map(Math.round).join(' and ')} ms`,
        ]
        console.log(`kill ${killNumber}: ${figures.join(', ')}`)
        failovers.push({ gapMs, readyMs, projectionsMs })
        const restartedAt = performance.now()
        await restart()
        await waitUntilStable(1000)
        const notReadyMs = readiness.map(({ notReady }) => Math.round(Math.max(0, notReady.lastEnd() - restartedAt)))
        if (Math.max(...notReadyMs) > 0) {
          console.log(`  the instances were not ready until ${notReadyMs.join(' and ')} ms after the node restarted`)
        }
      }
    } finally {
      isStopped = true
      await Promise.all(readiness.map((monitor) => monitor.stop()))
    }
    const commands = await load
    const { violations, figures } = await verifyRun(environment, clients, commands, { eventStoreUrl: cluster.url })
    return { violations: [...violations, ...instances.flatMap((instance) => instance.listProblems())], figures, failovers }
  })

/** Returns the longest interval without an acknowledgment between `from` and `to`, in milliseconds. */
const findLongestGap = (exchanges: readonly Exchange[], from: number, to: number): number => {
  const times = exchanges.flatMap(({ status, respondedAt = 0 }) =>
    status === 200 && respondedAt > from && respondedAt < to ? respondedAt : [],
  )
  const boundaries = [from, ...times.toSorted((a, b) => a - b), to]
  return Math.max(...boundaries.slice(1).map((boundary, index) => boundary - boundaries[index]!))
}
