/** Tracks whether the server was restored from an older backup while the store was open. */
export interface LogReplacements {
  /** The number of replacements detected so far. Each one invalidates all caches. */
  readonly count: number
  /** When the last replacement was detected, in Unix milliseconds. */
  readonly lastDetectedAt?: number | undefined
  /**
   * Updates `count`, with one small read if the log has not changed.
   *
   * @throws StoreUnavailableError
   */
  check(): Promise<void>
}

/** How a process keeps up with the other writers. A store that is not shared is always up to date. */
export interface SharedAccess {
  /** True if the store is a server that other instances write to as well, so that every read costs a round trip. */
  readonly isShared: boolean

  /**
   * Loads the rewrites that other processes have made, and applies them to all later reads.
   *
   * @returns The position of the last rewrite, or -1n if there is none. A subscriber that has passed this position has been notified of
   * every rewrite.
   * @throws StoreUnavailableError
   */
  readonly syncRewrites: () => Promise<bigint>

  /** Returns the position of the newest rewrite that this process has begun to load, or -1n. It does not read the store. */
  readonly getNewestSeenRewrite: () => bigint

  readonly logReplacements: LogReplacements

  /**
   * Returns a version that changes when one of the streams receives an event, when any event is rewritten, and when the server is restored.
   * It can also change for other reasons. Returns undefined if the streams must be read in any case. Concurrent calls share their reads.
   * See `StreamPoller`.
   *
   * @throws StoreUnavailableError
   */
  readonly readStreamsVersion: (streams: readonly string[]) => Promise<number | undefined>

  /**
   * Appends a small event, which only the cluster's current leader can commit. Later reads then include every acknowledged event. It
   * appends at most once a second, so a call can wait that long.
   *
   * @throws StoreUnavailableError
   */
  readonly confirmLeader: () => Promise<void>

  /** Makes all subscriptions read new events now, instead of waiting for a larger batch. */
  readonly wakeFollowers: () => void

  /**
   * Wakes the subscriptions, and returns a position at which they have all their events from before this call. Waiting for `head` would
   * take more reads, because a busy log usually ends with a projection's entry, which no subscription receives.
   *
   * @throws StoreUnavailableError
   */
  readonly readFollowedEnd: () => Promise<bigint>
}
