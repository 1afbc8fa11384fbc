import type { LogReader } from '../port/event-store.js'

/** Settings on the server, such as an ACL, can change the result of a read without changing the version. */
const maxSkippingMs = 10_000

/**
 * Lets a periodic task notice what other instances write to a few streams, without reading those streams each time. Pollers that run at
 * the same moment share one check of the log, so give the task `msUntilNextSecond` as its interval.
 */
export class StreamPoller {
  private readonly store: Pick<LogReader, 'readStreamsVersion'>
  private readonly streams: readonly string[]
  /** The last read that succeeded. `startedAt` is on the clock of `performance.now()`. */
  private lastRead: { readonly version: number | undefined; readonly startedAt: number } | undefined

  constructor(store: Pick<LogReader, 'readStreamsVersion'>, streams: readonly string[]) {
    this.store = store
    this.streams = streams
  }

  /**
   * Calls `read`, unless its last call succeeded and the streams have not changed since.
   * @throws StoreUnavailableError, or the error of `read`
   */
  async readIfChanged(read: () => Promise<void>): Promise<void> {
    const { lastRead } = this
    // After a failure, the next poll reads in any case.
    this.lastRead = undefined
    const version = await this.store.readStreamsVersion(this.streams)
    const startedAt = performance.now()
    if (version !== undefined && version === lastRead?.version && startedAt - lastRead.startedAt < maxSkippingMs) {
      this.lastRead = lastRead
      return
    }
    await read()
    this.lastRead = { version, startedAt }
  }
}
