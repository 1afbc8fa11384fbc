import { backoffDelay } from '#async'
import type { Projections, ProjectionStatus } from '#store/projections'
import type { Log } from '../startup/adapters.js'

/** Milliseconds between two looks. */
const everyMs = 1_000
const maxWaitMs = 300_000
/** Milliseconds that one may be stopped: a rebuild, or another release that deploys its text, stops it for a moment. */
const graceMs = 5_000

/**
 * Enables a projection again that does not run, less and less often while that does not help: a server that was too busy for a
 * moment faults one that has nothing wrong with it (EventStoreDB gives a handler 250 ms), and leaves it so for good; and people stop
 * what they do not know. It goes on from its checkpoint, so nothing is missed or emitted twice.
 */
export const createReviver = (projections: Projections, log: Log) => {
  const down = new Map<string, { restarts: number; at: number }>()
  let timer: NodeJS.Timeout | undefined
  let running: Promise<void> | undefined

  const revive = async ({ name, status, stateReason }: ProjectionStatus): Promise<void> => {
    const { restarts, at } = down.get(name) ?? { restarts: 0, at: status === 'Faulted' ? 0 : performance.now() + graceMs }
    down.set(name, { restarts, at })
    if (performance.now() < at) return
    log('error', `projection ${name} is ${status.toLowerCase()} and is enabled again: ${stateReason}`)
    await projections.enable(name)
    // The pause grows only after a successful enable, not when a server between two leaders refuses it.
    const delayMs = backoffDelay(restarts + 1, { initialMs: everyMs, maxMs: maxWaitMs })
    down.set(name, { restarts: restarts + 1, at: performance.now() + delayMs })
  }
  const look = async (): Promise<void> => {
    if (down.size === 0 && (await projections.areRunning())) return
    for (const state of await projections.status()) {
      if (state.status !== 'Running') await revive(state)
      else if (state.caughtUp) down.delete(state.name)
    }
  }

  return {
    start: (): void => {
      timer = setInterval(() => {
        running ??= look()
          .catch((error: unknown) => log('warn', `the projections cannot be looked at: ${(error as Error).message}`))
          .finally(() => (running = undefined))
      }, everyMs)
    },
    stop: async (): Promise<void> => {
      clearInterval(timer)
      await running
    },
  }
}
