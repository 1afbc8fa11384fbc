import { setTimeout as sleep } from 'node:timers/promises'
import { restCommands } from '../wire/commands.js'
import { createRateLimiter, type Admission } from './rate-limiter.js'

type BreakerState = 'closed' | 'open' | 'probing'

/** Calls in a row without an answer after which the vendor counts as unavailable. */
export const missesToOpen = 10
const firstPauseMs = 1000
const maxPauseMs = 5000

/**
 * Tells from the calls if the vendor can be reached at all. One for the whole vendor: the faults it guards against, a lost
 * line or a host that hangs, strike all APIs alike. Time is taken from the monotonic clock: a clock that is set back must not
 * prolong a pause.
 * @param now milliseconds.
 */
export const createBreaker = (now: () => number = () => performance.now()) => {
  let misses = 0
  let probing = false
  let pauseMs = firstPauseMs
  let until = 0
  const isOpen = (): boolean => misses >= missesToOpen
  const state = (): BreakerState => (isOpen() ? (probing ? 'probing' : 'open') : 'closed')
  return {
    state,
    /** The vendor said something, whatever it was. */
    heard: (): void => {
      misses = 0
      probing = false
      pauseMs = firstPauseMs
    },
    /** The vendor could not be reached, did not answer in time, or a gateway answered in its place. @param probe it was the probe's. */
    missed: (probe = false): void => {
      // Calls from before the opening that fail later say nothing new.
      if (isOpen() && !probe) return
      misses += 1
      if (!isOpen()) return
      if (probe) pauseMs = Math.min(maxPauseMs, pauseMs * 2)
      probing = false
      until = now() + pauseMs
    },
    /** True for one caller when the pause is over: a single call of its own is to show whether the vendor is back. */
    claimProbe: (): boolean => {
      if (state() !== 'open' || now() < until) return false
      probing = true
      return true
    },
    /** Milliseconds after which it is worth asking again; 0 while it is closed. */
    retryAfterMs: (): number => (isOpen() ? Math.max(firstPauseMs, until - now()) : 0),
  }
}
type Breaker = ReturnType<typeof createBreaker>

/** Milliseconds that a call may wait for its turn: after that its caller has given up. */
export const maxQueueMs = 2000
/** Milliseconds that a call waits to hear whether the vendor is back. */
const maxProbeMs = 2000
/** The vendor's own limit on pages of the list (trtc 63405); on all others that we call it is 200. */
const listPerSecond = 10

/**
 * Decides which calls may be made; each API has a queue of its own.
 * @param rateLimit calls a second and API.
 * @param probe makes one harmless call, and reports its result to the breaker.
 */
export const createAdmission = (breaker: Breaker, rateLimit: number, cutOff: AbortSignal, probe: () => Promise<void>) => {
  const limiters = new Map<string, ReturnType<typeof createRateLimiter>>()
  /** For the probe, and for repetitions within a call: does not ask whether the vendor is available. */
  const reserve = (command: string, background: boolean): Admission => {
    const perSecond = command === restCommands.getRoomList ? Math.min(listPerSecond, rateLimit) : rateLimit
    const limiter = limiters.get(command) ?? createRateLimiter(perSecond, maxQueueMs, cutOff)
    limiters.set(command, limiter)
    return limiter.reserve(background)
  }
  return {
    reserve,
    admit: async (command: string, background: boolean): Promise<Admission> => {
      if (breaker.claimProbe()) await Promise.race([probe(), sleep(maxProbeMs, undefined, { ref: false })])
      if (breaker.state() !== 'closed') return { refused: 'away', retryAfterMs: breaker.retryAfterMs() }
      return reserve(command, background)
    },
    /** Calls of each API that wait for their turn. */
    queues: (): Readonly<Record<string, number>> =>
      Object.fromEntries([...limiters].map(([command, limiter]) => [command, limiter.waiting()])),
  }
}
