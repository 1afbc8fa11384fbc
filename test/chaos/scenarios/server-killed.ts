import { setTimeout as delay } from 'node:timers/promises'
import { createSeededRandom } from '../../double/seeded-random.js'
import { verifyRun, type ChaosResult } from '../checks/verify-run.js'
import { runLoad } from '../harness/load.js'
import type { KillableServer } from '../harness/killable-server.js'
import { withTwoInstances } from './two-instances.js'
import { waitTimeoutMs } from '../harness/wait.js'

export interface ServerKillOptions {
  readonly server: KillableServer
  readonly seed: number
  readonly times: number
}

export interface ServerRecovery {
  /** Milliseconds from starting the server until it responded. */
  readonly startMs: number
  /** Milliseconds from the server's first response until each instance was ready. */
  readonly readyMs: readonly number[]
}

/** Runs two instances under load while the EventStoreDB server is repeatedly killed and restarted. */
export const runServerKillScenario = ({
  server,
  seed,
  times,
}: ServerKillOptions): Promise<ChaosResult & { readonly recoveries: readonly ServerRecovery[] }> =>
  withTwoInstances({ eventStoreUrl: server.url }, async (environment, clients, instances) => {
    const random = createSeededRandom(seed)
    let isStopped = false
    const load = runLoad(environment, clients, { seed, actions: Infinity, beforeAction: () => !isStopped })
    const recoveries: ServerRecovery[] = []
    try {
      for (let killIndex = 0; killIndex < times; killIndex += 1) {
        await delay(2000 + random() * 2000)
        await server.kill()
        // Make the third outage longer than the service's retry timeout.
        await delay(killIndex === 2 ? 15_000 : random() * 3000)
        const startMs = await server.start()
        const readyMs = await Promise.all(instances.map(({ url }) => measureTimeUntilReady(url)))
        console.log(
          `restart ${killIndex + 1}: server responded after ${Math.round(startMs)} ms, instances ready ${readyMs.map(Math.round).join(' and ')} ms later`,
        )
        recoveries.push({ startMs, readyMs })
      }
      await delay(2000)
    } finally {
      isStopped = true
    }
    const commands = await load
    const { violations, figures } = await verifyRun(environment, clients, commands, { eventStoreUrl: server.url })
    return { violations: [...violations, ...instances.flatMap((instance) => instance.listProblems())], figures, recoveries }
  })

/** Returns the milliseconds until the instance reports ready, or Infinity if that takes more than five minutes. */
const measureTimeUntilReady = async (url: string): Promise<number> => {
  const startTime = performance.now()
  let lastBody = 'nothing'
  while (performance.now() - startTime < waitTimeoutMs) {
    const [status, text] = await fetch(`${url}/health/ready`).then(
      async (response) => [response.status, await response.text()] as const,
      (error: unknown) => [0, String(error)] as const,
    )
    if (status === 200) {
      return performance.now() - startTime
    }
    if (text !== lastBody) {
      console.log(`  after ${Math.round(performance.now() - startTime)} ms: ${text.slice(0, 600)}`)
    }
    lastBody = text
    await delay(50)
  }
  return Infinity
}
