import { Mutex } from '#async'
import { pauseFor } from '#store'
import type { DeliveryState } from './delivery-state.js'

/**
 * The interval between saves under steady traffic, and so the period that a crash can repeat. If the saves stop while deliveries are
 * pending, another instance takes over.
 */
export const maxSaveIntervalMs = 2_000
/** After a quiet period, this many saves do not wait for the interval, so that the stored progress of a rarely used target is current. */
const saveBurst = 5

/**
 * Saves the delivery state after it changes, until the signal aborts. Each save is an event that stays in the log, so successful
 * deliveries are saved in intervals. A change to the retries is saved sooner.
 */
export const createStateWriter = (
  initialState: DeliveryState,
  saveState: (state: DeliveryState) => Promise<unknown>,
  onError: (error: unknown) => void,
  signal: AbortSignal,
) => {
  const mutex = new Mutex()
  let savedState = initialState
  let unsavedState: DeliveryState | undefined
  let writeLoop: Promise<void> | undefined
  /** The time from which the rate limit allows the next save, as a `performance.now()` timestamp. */
  let nextSaveAt = -Infinity
  let batchingDelay = new AbortController()
  let rateLimitDelay = new AbortController()

  const hasChanges = (): boolean => unsavedState !== undefined && !signal.aborted
  const hasRetryChange = (): boolean =>
    unsavedState !== undefined && (unsavedState.lanes !== savedState.lanes || unsavedState.restsUntil !== savedState.restsUntil)
  const saveChanges = async (): Promise<void> => {
    if (hasChanges()) {
      savedState = unsavedState!
      unsavedState = undefined
      await saveState(savedState)
    }
  }
  const runWriteLoop = async (): Promise<void> => {
    while (hasChanges()) {
      const now = performance.now()
      nextSaveAt = Math.min(Math.max(nextSaveAt, now - (saveBurst - 1) * maxSaveIntervalMs), now) + maxSaveIntervalMs
      batchingDelay = new AbortController()
      await mutex.runExclusive(saveChanges)
      // The state grows with the number of delayed streams, so write less often when there are many.
      const delayMs = Math.min(maxSaveIntervalMs, 100 + 20 * Object.keys(savedState.lanes).length)
      await pauseFor(delayMs, AbortSignal.any([signal, batchingDelay.signal]))
      if (nextSaveAt > performance.now() && !hasRetryChange()) {
        rateLimitDelay = new AbortController()
        await pauseFor(nextSaveAt - performance.now(), AbortSignal.any([signal, rateLimitDelay.signal]))
      }
    }
    writeLoop = undefined
  }
  return {
    save: (state: DeliveryState): void => {
      if (signal.aborted) {
        return
      }
      unsavedState = state
      if (hasRetryChange()) {
        rateLimitDelay.abort()
      }
      writeLoop ??= runWriteLoop().catch(onError)
    },
    /** Ends the short delay in which changes are combined, if there is one. */
    skipDelay: (): void => batchingDelay.abort(),
    /** Saves the changes now. It never throws. */
    flush: (): Promise<void> => mutex.runExclusive(saveChanges).catch(onError),
    /** Waits for the last write to finish. */
    drain: async (): Promise<void> => {
      await writeLoop
      await mutex.runExclusive(async () => undefined)
    },
  }
}
