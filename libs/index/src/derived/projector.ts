import type { RewriteSummary } from '#store'

export interface ProjectorStatus {
  /** Everything in the log up to here has been looked at; -1n before the first event. */
  readonly position: bigint
  /** It was at the end of the log when it last read. */
  readonly caughtUp: boolean
  /** Of the file that it keeps: another one after each time that the file was replaced, or its rows were rewritten. */
  readonly fileId: string
}

/** Something that follows the log and keeps what it computes in a file, in this thread or in another one. */
export interface Projector {
  /** Begins to follow the log, or goes on from where it stopped; a store that is unavailable is asked again until it answers. */
  start(): Promise<void>
  /** Ends after the batch in hand; what is done is on disk. All that wait are answered. */
  stop(): Promise<void>
  status(): ProjectorStatus
  /** Waits until everything up to that log position is in; `false` when it is not in time, or at once when it does not run. */
  waitFor(position: bigint, timeoutMs?: number): Promise<boolean>
  /** Works out anew what came from these events: nothing of the old ones is answered when it resolves. */
  rewrite(change: RewriteSummary): Promise<void>
  /** Removes from the disk what it held before. */
  compact(): Promise<void>
  /** Forgets everything and reads the log from the beginning; resolves when that has begun. */
  rebuild(): Promise<void>
}
