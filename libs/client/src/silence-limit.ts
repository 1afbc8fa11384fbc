import type { Route } from './route.js'

/** The service closes a connection that is idle for two minutes, so a response cannot come later than this. */
const defaultTimeoutMs = 125_000
/** The only request that the service exempts from that limit. */
const erasureTimeoutMs = 3_600_000

/** Ends a request on which the service stays silent. It limits each wait, so a long download can take any time. */
export class SilenceLimit {
  private readonly controller = new AbortController()
  private readonly timeoutMs: number
  /** Aborts when a wait has timed out, or with the caller's signal. `AbortSignal.any` can leak memory if that signal is long-lived. */
  readonly signal: AbortSignal = this.controller.signal
  private readonly forwardAbort = (): void => this.controller.abort(this.callerSignal?.reason)
  private isStreaming = false

  constructor(
    { method, path }: Route,
    private readonly callerSignal: AbortSignal | undefined,
  ) {
    this.timeoutMs = method.toUpperCase() === 'POST' && path === '/v1/erasures' ? erasureTimeoutMs : defaultTimeoutMs
    callerSignal?.addEventListener('abort', this.forwardAbort)
    if (callerSignal?.aborted) {
      this.forwardAbort()
    }
  }

  /** Stops following the caller's signal, which may outlive many requests. A watched body follows it until the body ends. */
  release(): void {
    if (!this.isStreaming) {
      this.callerSignal?.removeEventListener('abort', this.forwardAbort)
    }
  }

  /** @throws an error named `TimeoutError`, even if the work ignores the signal */
  wait<Result>(work: Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        const error = Object.assign(new Error(`No response for ${this.timeoutMs / 1000} s.`), { name: 'TimeoutError' })
        reject(error)
        this.controller.abort(error)
      }, this.timeoutMs)
      // In Node, an abandoned request must not keep the process alive.
      Object(timer).unref?.()
      work.finally(() => clearTimeout(timer)).then(resolve, reject)
    })
  }

  /** Limits the wait for each chunk. The time that the consumer takes between chunks does not count. */
  watchBody(body: Response['body']): Response['body'] {
    this.isStreaming = body !== null
    // A custom `fetch` can return another kind of stream.
    if (!body?.getReader) {
      return body
    }
    const reader = body.getReader()
    const finish = (): void => {
      this.isStreaming = false
      this.release()
    }
    reader.closed.then(finish, finish)
    return new ReadableStream(
      {
        pull: async (controller) => {
          const { done, value } = await this.wait(reader.read())
          return done ? controller.close() : controller.enqueue(value)
        },
        cancel: (reason) => reader.cancel(reason),
      },
      { highWaterMark: 0 },
    )
  }
}
