import type { RewriteSummary } from '#store'

export interface ProjectorStatus {
  /** The last log position that has been processed, or -1n before the first event. */
  readonly position: bigint
  /** True once the projector has reached the end of the log. A failure or a rebuild resets it. */
  readonly caughtUp: boolean
  /** Changes whenever the file is replaced. */
  readonly fileId: string
  /** The number of failed attempts since the projector last made progress. */
  readonly failures: number
}

/** Subscribes to the event log and keeps a read-model database up to date, in this thread or in a worker thread. */
export interface Projector {
  /** Starts following the log from the last checkpoint. If the store is unavailable, retries until it responds. */
  start(): Promise<void>
  /** Finishes the current batch, closes the file, and resolves all pending `waitFor` calls. */
  stop(): Promise<void>
  status(): ProjectorStatus
  /** Waits until the log is processed up to `position`. Returns false on timeout, or immediately if the projector is stopped. */
  waitFor(position: bigint, timeoutMs?: number): Promise<boolean>
  /** Applies new events now, instead of collecting them for a larger transaction. `waitFor` and `readToEnd` do that themselves. */
  hurry(): void
  /**
   * Processes the events that any instance has recorded so far. Returns false if that takes `timeoutMs` after the store has responded.
   * Only a store that instances share supports it.
   * @throws StoreUnavailableError
   */
  readToEnd(timeoutMs: number): Promise<boolean>
  /** Updates the read model after stored events were modified. Once this resolves, no query returns data from the original events. */
  rewrite(change: RewriteSummary): Promise<void>
  /** Removes deleted and overwritten data from the disk. */
  compact(): Promise<void>
  /** Discards the file and replays the log from the beginning. Resolves when the rebuild has started. */
  rebuild(): Promise<void>
}
