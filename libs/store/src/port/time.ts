import { setTimeout as sleep } from 'node:timers/promises'
import type { Backoff } from '#async'

/** The largest expected difference between the clocks of two instances, or of two runs of one instance. */
export const maxInstanceSkewMs = 60_000

/** A clock for one process. Its readings may repeat, but never decrease. */
export interface Clock {
  /** Unix milliseconds. */
  now(): number
  /** RFC 3339 UTC with milliseconds, e.g. `2026-03-26T17:29:16.000Z`. */
  timestamp(): string
}

/**
 * Creates a clock that never goes backward, so that a later event never has an earlier `recordedAt`. When the wall clock is set back, this
 * clock runs at half speed until the wall clock has caught up. Stopping the clock instead could delay timeouts by hours, whereas half speed
 * only doubles them.
 *
 * @param wallClock Returns Unix milliseconds.
 * @param steadyClock Returns monotonic milliseconds since an arbitrary moment.
 */
export const createClock = (wallClock: () => number = Date.now, steadyClock: () => number = () => performance.now()): Clock => {
  let latest = Number.NEGATIVE_INFINITY
  let lastSteady = 0
  const now = (): number => {
    const steady = steadyClock()
    latest = Math.max(wallClock(), latest + (steady - lastSteady) / 2)
    lastSteady = steady
    return Math.floor(latest)
  }
  // Cache the formatted timestamp, because formatting a date takes microseconds and there are many calls per millisecond under load.
  let cached = { at: NaN, timestamp: '' }
  const timestamp = (): string => {
    const at = now()
    if (at !== cached.at) {
      cached = { at, timestamp: new Date(at).toISOString() }
    }
    return cached.timestamp
  }
  return { now, timestamp }
}

/**
 * Throttles `call`. The first call after an idle period runs immediately and starts a delay. All calls during that delay are combined into
 * one call at its end. While calls keep arriving, the delay grows according to `backoff`.
 */
export const createThrottle = (call: () => void, backoff: Backoff): (() => void) => {
  let calledAt = -Infinity
  let delayMs = 0
  let timer: NodeJS.Timeout | undefined
  const callNow = (): void => {
    timer = undefined
    calledAt = performance.now()
    delayMs = backoff.next()
    call()
  }
  return () => {
    if (timer) {
      return
    }
    const remainingMs = calledAt + delayMs - performance.now()
    if (remainingMs > 0) {
      timer = setTimeout(callNow, remainingMs)
      return
    }
    backoff.reset()
    callNow()
  }
}

/** Waits for `ms` milliseconds or until the signal aborts. Never rejects. */
export const pauseFor = (ms: number, signal: AbortSignal): Promise<void> => sleep(ms, undefined, { signal }).catch(() => undefined)
