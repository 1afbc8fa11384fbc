import { setTimeout as sleep } from 'node:timers/promises'
import type { Backoff } from '#async'

/** A clock for one process. Its readings may repeat, but never decrease. */
export interface Clock {
  /** Unix milliseconds. */
  now(): number
  /** RFC 3339 UTC with milliseconds, e.g. `2026-03-26T17:29:16.000Z`. */
  timestamp(): string
}

/**
 * Creates a clock that never goes backward, so that a later event never has an earlier `recordedAt`. When the wall clock is set back, this
 * clock runs at half speed until the wall clock has caught up. It does not stop, because timeouts could then be delayed by hours. At half
 * speed, they only take twice as long.
 *
 * @param wallClock returns Unix milliseconds
 * @param steadyClock returns monotonic milliseconds since an arbitrary moment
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
  // Under load, there are many calls per millisecond, and formatting a date takes microseconds.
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
 * Throttles `call`. After an idle period, a call goes through immediately. Calls during the following delay become a single call at the
 * end of that delay. While calls keep arriving, the delay grows according to `backoff`.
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
