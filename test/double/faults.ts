import { setTimeout as delay } from 'node:timers/promises'
import type { SeededRandom } from './seeded-random.js'
import { createSeededRandom } from './seeded-random.js'

/** The faults that the double can inject into a call. */
export type FaultKind =
  | 'drop-before' // Closes the connection before committing.
  | 'drop-after' // Commits, then closes the connection without responding.
  | 'late' // Waits, then handles the call normally.
  | 'late-answer' // Commits, then delays the response.
  | 'late-commit' // Delays the response. Until then, other appends conflict with the events, but reads do not return them.
  | 'not-leader' // Redirects to the leader without committing.
  | 'unavailable' // Fails with gRPC status 14 without committing.
  | 'cancelled' // Fails with gRPC status 1 without committing.
  | 'deadline' // Fails with gRPC status 4 without committing.
  | 'timeout-after' // Commits, then fails with gRPC status 10, as if replication had timed out.
  | 'denied' // Fails with an access denied error.
  | 'operation-failed' // Fails a projection command, as if the server were busy with another one.
  | 'slow' // Pauses before each event of a read.
  | 'break' // Closes the connection in the middle of a read or subscription.

export type Operation = 'append' | 'delete' | 'read' | 'subscribe' | 'features' | 'gossip' | 'projections'

export interface Fault {
  readonly kind: FaultKind
  /** The operation to affect. Defaults to any operation. */
  readonly on?: Operation
  /** The delay for `late`, `late-answer`, `late-commit`, and `slow`, in milliseconds. Defaults to 50. */
  readonly ms?: number
  /** The number of events to send before a `break`. Defaults to 1. */
  readonly after?: number
}

export interface RandomFaults {
  readonly seed: number
  /** The fraction of calls that get a fault, from 0 to 1. */
  readonly share: number
  readonly faults: readonly Fault[]
  /** The maximum number of faults to inject. */
  readonly atMost?: number
}

export interface Faults {
  /** Injects the fault into the next `times` matching calls. Queued faults are injected in the order they were added. */
  next(fault: Fault, times?: number): void
  /** Injects the fault into every matching call until `clear` is called. */
  always(fault: Fault): void
  /** Injects faults at random. The same seed and the same sequence of calls produce the same faults. */
  random(plan: RandomFaults): void
  clear(): void
  /** The faults injected so far. */
  readonly injected: readonly (Fault & { readonly on: Operation })[]
}

/** The double's view of the faults. It calls `take` once for each incoming call. */
export interface FaultPlan extends Faults {
  take(operation: Operation): Fault | undefined
}

export const createFaults = (): FaultPlan => {
  let queuedFaults: { fault: Fault; left: number }[] = []
  let randomState: { roll: SeededRandom; plan: RandomFaults; left: number } | undefined
  const injectedFaults: (Fault & { on: Operation })[] = []

  const pickFault = (operation: Operation): Fault | undefined => {
    const index = queuedFaults.findIndex(({ fault }) => fault.on === undefined || fault.on === operation)
    const queuedFault = queuedFaults[index]
    if (queuedFault) {
      queuedFault.left -= 1
      if (queuedFault.left <= 0) {
        queuedFaults.splice(index, 1)
      }
      return queuedFault.fault
    }
    if (!randomState || randomState.left <= 0 || randomState.roll() >= randomState.plan.share) {
      return undefined
    }
    const matchingFaults = randomState.plan.faults.filter(({ on }) => on === undefined || on === operation)
    const fault = matchingFaults[Math.floor(randomState.roll() * matchingFaults.length)]
    if (fault) {
      randomState.left -= 1
    }
    return fault
  }

  return {
    injected: injectedFaults,
    next: (fault, times = 1) => void queuedFaults.push({ fault, left: times }),
    always: (fault) => void queuedFaults.push({ fault, left: Infinity }),
    random: (plan) => {
      randomState = { roll: createSeededRandom(plan.seed), plan, left: plan.atMost ?? Infinity }
    },
    clear: () => {
      queuedFaults = []
      randomState = undefined
    },
    take: (operation) => {
      const fault = pickFault(operation)
      if (fault) {
        injectedFaults.push({ ...fault, on: operation })
      }
      return fault
    },
  }
}

export const waitForFaultDelay = async ({ ms = 50 }: Fault): Promise<void> => void (await delay(ms))
