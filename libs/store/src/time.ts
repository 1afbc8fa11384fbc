import { setTimeout as sleep } from 'node:timers/promises'

/** A clock for one process: its readings may repeat, but never fall. */
export interface Clock {
  /** Unix milliseconds. */
  now(): number
  /** RFC 3339 UTC with milliseconds, e.g. `2026-03-26T17:29:16.000Z`. */
  timestamp(): string
}

/**
 * A clock that never goes back, so that what is recorded later never carries an earlier `recordedAt`. When the wall clock is
 * set back, this one runs at half the speed until the other has caught up: timeouts take twice as long, not hours.
 *
 * @param wallClock Unix milliseconds; a test gives its own.
 * @param steadyClock milliseconds since any moment; it cannot be set
 */
export const createClock = (wallClock: () => number = Date.now, steadyClock: () => number = () => performance.now()): Clock => {
  let latest = Number.NEGATIVE_INFINITY
  let read = 0
  const now = (): number => {
    const steady = steadyClock()
    latest = Math.max(wallClock(), latest + (steady - read) / 2)
    read = steady
    return Math.floor(latest)
  }
  // Under load it is asked many times in a millisecond, and a text takes microseconds to make.
  let last = { at: NaN, text: '' }
  const timestamp = (): string => {
    const at = now()
    if (at !== last.at) last = { at, text: new Date(at).toISOString() }
    return last.text
  }
  return { now, timestamp }
}

/** Waits between attempts, in milliseconds: each twice as long as the one before, up to the longest. */
export interface Backoff {
  /** How long to wait after this failure. */
  next(): number
  /** An attempt has succeeded: the next failure waits the first time again. */
  reset(): void
}

/** The pause after another failure: twice the one before, within bounds. @param before 0 after a success */
export const nextPause = (before: number, first: number, max: number): number => Math.min(max, Math.max(first, before * 2))

/** @param first @param max milliseconds */
export const createBackoff = (first: number, max: number): Backoff => {
  let wait = 0
  return {
    next: () => (wait = nextPause(wait, first, max)),
    reset: () => void (wait = 0),
  }
}

/**
 * Makes one call of many. After a rest it is made at once; what is asked for in the pause after it becomes one call at its end. While more
 * keeps coming, the pauses grow.
 */
export const createThrottle = (call: () => void, pauses: Backoff): (() => void) => {
  let calledAt = -Infinity
  let pauseMs = 0
  let waiting: NodeJS.Timeout | undefined
  const callNow = (): void => {
    waiting = undefined
    calledAt = performance.now()
    pauseMs = pauses.next()
    call()
  }
  return () => {
    if (waiting) return
    const restMs = calledAt + pauseMs - performance.now()
    if (restMs > 0) return void (waiting = setTimeout(callNow, restMs))
    pauses.reset()
    callNow()
  }
}

/** Waits so many milliseconds, or until the signal is given. It never fails. */
export const pauseFor = (ms: number, signal: AbortSignal): Promise<void> => sleep(ms, undefined, { signal }).catch(() => undefined)
