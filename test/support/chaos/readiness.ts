import { setTimeout as delay } from 'node:timers/promises'

/** Tracks the periods during which a health condition was failing. */
export interface OutageTracker {
  /** Returns the `performance.now()` time at which the last period ended, 0 if there was none, or Infinity if it is ongoing. */
  lastEnd(): number
}

/**
 * Continuously polls an instance's readiness endpoint.
 * @schemaName Readiness
 */
export interface ReadinessMonitor {
  readonly notReady: OutageTracker
  /** The periods in which the instance was not ready, a projection was faulted, or the store did not report projection states. */
  readonly projectionsNotRunning: OutageTracker
  /**
   * Resolves once the instance has been ready, with its projections running, for `ms` milliseconds.
   * @throws Error if that does not happen within two minutes
   */
  steady(ms: number): Promise<void>
  stop(): Promise<void>
}

const patience = 120_000

const createOutageTracker = () => {
  let end = 0
  return {
    lastEnd: () => end,
    see: (well: boolean): void => {
      if (!well) {
        end = Infinity
      } else if (end === Infinity) {
        end = performance.now()
      }
    },
  }
}

export const monitorReadiness = (url: string): ReadinessMonitor => {
  const notReady = createOutageTracker()
  const projectionsNotRunning = createOutageTracker()
  const over = new AbortController()
  let last: string | undefined
  const look = async (): Promise<void> => {
    const [status, text] = await fetch(`${url}/health/ready`).then(
      async (answer) => [answer.status, await answer.text()] as const,
      (error: unknown) => [0, String(error)] as const,
    )
    notReady.see(status === 200)
    const why = /"state":"unknown"|"stateReason":"[^"]*"/.exec(text)?.[0]
    projectionsNotRunning.see(status === 200 && why === undefined)
    const told = status === 200 ? why && `projections: ${why}` : `not ready: ${/"errors":.*/.exec(text)?.[0] ?? text}`
    if (told !== undefined && told !== last) {
      console.log(`  ${url} ${told.slice(0, 300)}`)
    }
    last = told
  }
  const following = (async () => {
    for (; !over.signal.aborted; await delay(50)) {
      await look()
    }
  })()
  return {
    notReady,
    projectionsNotRunning,
    steady: async (ms) => {
      const since = performance.now()
      const well = (): boolean => performance.now() - Math.max(since, notReady.lastEnd(), projectionsNotRunning.lastEnd()) > ms
      for (; !well(); await delay(50)) {
        if (performance.now() - since > patience) {
          throw new Error(`${url} does not become ready`)
        }
      }
    },
    stop: async () => {
      over.abort()
      await following
    },
  }
}
