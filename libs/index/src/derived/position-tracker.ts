/**
 * How far a reader of the log has come, and who waits for it.
 * @param position everything in the log up to here has been looked at; -1n before the first event
 * @param hurry called when somebody begins to wait
 */
export const createPositionTracker = (position: bigint, hurry?: () => void) => {
  const waits = new Set<{ readonly wanted: bigint; readonly end: (reached: boolean) => void }>()
  return {
    /** Resolves the waits for that position. */
    set: (reached: bigint): void => {
      position = reached
      for (const { wanted, end } of waits) {
        if (wanted <= reached) {
          end(true)
        }
      }
    },
    /** Resolves `true` when the position is reached, `false` after the time, or when `endWaits` is called first. Without a time it waits on. */
    waitFor: async (wanted: bigint, timeoutMs?: number): Promise<boolean> => {
      if (position >= wanted) {
        return true
      }
      hurry?.()
      const { promise, resolve } = Promise.withResolvers<boolean>()
      const wait = { wanted, end: resolve }
      const timer = timeoutMs === undefined ? undefined : setTimeout(resolve, timeoutMs, false)
      waits.add(wait)
      try {
        return await promise
      } finally {
        clearTimeout(timer)
        waits.delete(wait)
      }
    },
    /** Answers all that wait now: the reader does not go on. */
    endWaits: (): void => {
      for (const { end } of waits) {
        end(false)
      }
    },
  }
}
