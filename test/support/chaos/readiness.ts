import { setTimeout as delay } from 'node:timers/promises'

/** When something was not so. */
export interface Spells {
  /** Milliseconds of `performance.now()` at which the last one ended; 0 = there was none, Infinity = it goes on. */
  lastEnd(): number
}

/** Asks an instance all the time how it is. */
export interface Readiness {
  readonly notReady: Spells
  /** Ready or not: a projection was faulted, or the store did not tell how they are. */
  readonly projectionsNotRunning: Spells
  /** Returns when it has been ready, with running projections, for that many milliseconds. @throws when it does not become so in two minutes */
  steady(ms: number): Promise<void>
  stop(): Promise<void>
}

const patience = 120_000

const createSpells = () => {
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

export const followReadiness = (url: string): Readiness => {
  const notReady = createSpells()
  const projectionsNotRunning = createSpells()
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
