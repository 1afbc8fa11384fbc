import type { ListEvents } from './follow-events.js'
import { eventTypes } from './generated/routes.js'
import { retry, type RetryOptions } from './retry.js'
import { rejectOnAbort, runWithTimeout } from './timers.js'

/** The service responds at once, and a lost request occupies one of a browser's six connections until it times out. */
const requestTimeoutMs = 10_000

/** Reads the cursor at the end of the feed, which changes with every event, and with a restore that loses events. */
export class FeedEndReader {
  private readonly closing = new AbortController()
  /** A request can outlast the `read` that sent it. The next `read` continues with it, so that its failure is still reported. */
  private request: Promise<{ cursor: string }> | undefined

  constructor(
    private readonly listEvents: ListEvents,
    private readonly options: RetryOptions,
  ) {}

  /** Retries temporary failures. Returns undefined after the timeout, or if the signal is aborted. */
  read(timeoutMs: number): Promise<string | undefined> {
    const { signal, onRetry } = this.options
    return runWithTimeout(timeoutMs, signal, (timeout) => retry(() => this.readOnce(timeout), { signal: timeout, onRetry }))
  }

  close(): void {
    this.closing.abort()
  }

  private async readOnce(timeout: AbortSignal): Promise<string> {
    this.request ??= runWithTimeout(requestTimeoutMs, this.closing.signal, (signal) =>
      rejectOnAbort(this.listEvents({ after: 'now', types: eventTypes, wait: 0 }, { signal }), signal),
    )
    try {
      return (await rejectOnAbort(this.request, timeout)).cursor
    } finally {
      if (!timeout.aborted) {
        this.request = undefined
      }
    }
  }
}
