/**
 * Tracks how far a projector has read the log, and lets callers wait for a position.
 * @param position The last position that has been processed, or -1n before the first event.
 * @param onWait Asks the projector to read now. It is called when a caller starts to wait, and after progress that falls short.
 */
export const createPositionTracker = (position: bigint, onWait?: () => void) => {
  const waiters = new Set<{ readonly target: bigint; readonly resolve: (reached: boolean) => void }>()
  return {
    /** Updates the position and releases the callers that were waiting for it. */
    set: (reached: bigint): void => {
      const hasAdvanced = reached > position
      position = reached
      for (const { target, resolve } of waiters) {
        if (target <= reached) {
          resolve(true)
        } else if (hasAdvanced) {
          onWait?.()
        }
      }
    },
    /**
     * Resolves to true when the target is reached, or to false on timeout or `endWaits`. By default, there is no timeout.
     * @param options.isReading True if the caller has already asked the projector to read.
     */
    waitFor: async (target: bigint, timeoutMs?: number, { isReading = false } = {}): Promise<boolean> => {
      if (position >= target) {
        return true
      }
      if (!isReading) {
        onWait?.()
      }
      const { promise, resolve } = Promise.withResolvers<boolean>()
      const waiter = { target, resolve }
      const timer = timeoutMs === undefined ? undefined : setTimeout(resolve, timeoutMs, false)
      waiters.add(waiter)
      try {
        return await promise
      } finally {
        clearTimeout(timer)
        waiters.delete(waiter)
      }
    },
    /** Resolves all pending `waitFor` calls to false. Call this when the projector stops. */
    endWaits: (): void => {
      for (const { resolve } of waiters) {
        resolve(false)
      }
    },
  }
}
