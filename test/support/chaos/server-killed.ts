import { setTimeout as delay } from 'node:timers/promises'
import { createSeededRandom } from '../../double/seeded-random.js'
import { verifyRun, type ChaosResult } from './verify-run.js'
import { runLoad } from './load.js'
import type { KillableServer } from './killable-server.js'
import { withTwoInstances } from './two-instances.js'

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
}: ServerKillOptions): Promise<ChaosResult & { readonly returns: readonly ServerRecovery[] }> =>
  withTwoInstances({ eventStoreUrl: server.url }, async (field, clients, instances) => {
    const roll = createSeededRandom(seed)
    let over = false
    const load = runLoad(field, clients, { seed, actions: Infinity, before: () => !over })
    const returns: ServerRecovery[] = []
    try {
      for (let time = 0; time < times; time += 1) {
        await delay(2000 + roll() * 2000)
        await server.kill()
        // Make the third outage longer than the service's retry timeout.
        await delay(time === 2 ? 15_000 : roll() * 3000)
        const startMs = await server.start()
        const readyMs = await Promise.all(instances.map(({ url }) => readyAfter(url)))
        console.log(
          `return ${time + 1}: server after ${Math.round(startMs)} ms, instances ready ${readyMs.map(Math.round).join(' and ')} ms later`,
        )
        returns.push({ startMs, readyMs })
      }
      await delay(2000)
    } finally {
      over = true
    }
    const asked = await load
    const { violations, figures } = await verifyRun(field, clients, asked, { eventStoreUrl: server.url })
    return { violations: [...violations, ...instances.flatMap((instance) => instance.complaints())], figures, returns }
  })

/** Returns the milliseconds until the instance reports ready, or Infinity if that takes more than a minute. */
const readyAfter = async (url: string): Promise<number> => {
  const begun = performance.now()
  let last = 'nothing'
  while (performance.now() - begun < 60_000) {
    const [status, text] = await fetch(`${url}/health/ready`).then(
      async (answer) => [answer.status, await answer.text()] as const,
      (error: unknown) => [0, String(error)] as const,
    )
    if (status === 200) {
      return performance.now() - begun
    }
    if (text !== last) {
      console.log(`  after ${Math.round(performance.now() - begun)} ms: ${text.slice(0, 600)}`)
    }
    last = text
    await delay(50)
  }
  return Infinity
}
