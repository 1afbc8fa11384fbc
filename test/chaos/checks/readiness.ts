import { setTimeout as delay } from 'node:timers/promises'

/** Tracks the periods during which a health condition was failing. */
export interface OutageTracker {
  /** Returns the `performance.now()` time at which the last period ended, 0 if there was none, or Infinity if it is ongoing. */
  lastEnd(): number
}

/** Continuously polls an instance's readiness endpoint. */
export interface ReadinessMonitor {
  readonly notReady: OutageTracker
  /** The periods in which the instance was not ready, a projection was faulted, or the store did not report projection states. */
  readonly projectionsNotRunning: OutageTracker
  /**
   * Resolves once the instance has been ready, with its projections running, for `ms` milliseconds.
   * @throws Error if that does not happen within two minutes
   */
  waitUntilStable(ms: number): Promise<void>
  stop(): Promise<void>
}

const timeoutMs = 120_000

const createOutageTracker = () => {
  let end = 0
  return {
    lastEnd: () => end,
    record: (isHealthy: boolean): void => {
      if (!isHealthy) {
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
  const abortController = new AbortController()
  let lastMessage: string | undefined
  const poll = async (): Promise<void> => {
    const [status, text] = await fetch(`${url}/health/ready`).then(
      async (response) => [response.status, await response.text()] as const,
      (error: unknown) => [0, String(error)] as const,
    )
    notReady.record(status === 200)
    const projectionProblem = /"state":"unknown"|"stateReason":"[^"]*"/.exec(text)?.[0]
    projectionsNotRunning.record(status === 200 && projectionProblem === undefined)
    const message =
      status === 200 ? projectionProblem && `projections: ${projectionProblem}` : `not ready: ${/"errors":.*/.exec(text)?.[0] ?? text}`
    if (message !== undefined && message !== lastMessage) {
      console.log(`  ${url} ${message.slice(0, 300)}`)
    }
    lastMessage = message
  }
  const pollLoop = (async () => {
    for (; !abortController.signal.aborted; await delay(50)) {
      await poll()
    }
  })()
  return {
    notReady,
    projectionsNotRunning,
    waitUntilStable: async (ms) => {
      const since = performance.now()
      const isHealthy = (): boolean => performance.now() - Math.max(since, notReady.lastEnd(), projectionsNotRunning.lastEnd()) > ms
      for (; !isHealthy(); await delay(50)) {
        if (performance.now() - since > timeoutMs) {
          throw new Error(`Timed out waiting for ${url} to become ready.`)
        }
      }
    },
    stop: async () => {
      abortController.abort()
      await pollLoop
    },
  }
}
