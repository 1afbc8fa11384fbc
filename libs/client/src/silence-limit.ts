import type { Route } from './route.js'

/** The service closes a connection that is idle for two minutes, so a response cannot come later than this. */
const defaultTimeoutMs = 125_000
/** The only request that the service exempts from that limit. */
const erasureTimeoutMs = 3_600_000

/** Ends a request on which the service stays silent. It limits each wait, so a long download can take any time. */
export class SilenceLimit {
  private readonly controller = new AbortController()
  private readonly timeoutMs: number
  /** Aborts when a wait has timed out. */
  readonly signal: AbortSignal = this.controller.signal

  constructor({ method, path }: Route) {
    this.timeoutMs = method.toUpperCase() === 'POST' && path === '/v1/erasures' ? erasureTimeoutMs : defaultTimeoutMs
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
    // A custom `fetch` can return another kind of stream.
    if (!body?.getReader) {
      return body
    }
    const reader = body.getReader()
    this.signal.addEventListener('abort', () => void reader.cancel().catch(() => undefined))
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
