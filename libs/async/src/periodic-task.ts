export interface PeriodicTaskOptions {
  /** Milliseconds from the end of one run to the start of the next. If this is a function, it is called again after each run. */
  readonly intervalMs: number | (() => number)
  /** Performs one run. `stop()` aborts the signal, so that a long run can end early. */
  readonly run: (signal: AbortSignal) => unknown
  /** Receives the error of a failed run, and must not throw. The next run happens as scheduled. */
  readonly onError: (error: Error) => void
  /** Whether the first run begins in `start()` rather than after one interval. Default: false. */
  readonly runOnStart?: boolean
  /** Called before each interval. If it returns true, the interval begins only when `wake()` is called, or after 10 s. */
  readonly isIdle?: () => boolean
}

/** The longest delay that `setTimeout` supports. With a longer delay, it fires immediately. */
const maxTimerMs = 2 ** 31 - 1
const maxSleepMs = 10_000

/** Runs a background job repeatedly. Runs never overlap or queue up, and the timer does not keep the process alive. */
export class PeriodicTask {
  readonly #options: PeriodicTaskOptions
  /** Set while the task is started, and undefined otherwise. */
  #controller: AbortController | undefined
  #timer: ReturnType<typeof setTimeout> | undefined
  #currentRun: Promise<void> | undefined
  #endSleep: (() => void) | undefined

  constructor(options: PeriodicTaskOptions) {
    this.#options = options
  }

  /** Starts the task, or does nothing if it is already started. A stopped task can be started again. */
  start(): void {
    if (this.#controller) {
      return
    }
    this.#controller = new AbortController()
    const { signal } = this.#controller
    const begin = (): void => (this.#options.runOnStart ? this.#run(signal) : this.#schedule(signal))
    if (this.#currentRun) {
      // The task was restarted while its previous run was still in progress, so wait for that run to finish.
      void this.#currentRun.then(begin)
    } else {
      begin()
    }
  }

  /** Cancels the next run and waits for the current run to finish. Awaiting this method from inside a run causes a deadlock. */
  async stop(): Promise<void> {
    this.#controller?.abort()
    this.#controller = undefined
    clearTimeout(this.#timer)
    await this.#currentRun
  }

  /** Call this whenever `isIdle` may have become false. An idle task then runs after one interval. Otherwise, nothing changes. */
  wake(): void {
    this.#endSleep?.()
    this.#endSleep = undefined
  }

  #schedule(signal: AbortSignal): void {
    if (signal.aborted || !this.#options.isIdle?.()) {
      return this.#beginInterval(signal)
    }
    // With a promise, the task keeps its own asynchronous context. Otherwise, it would join the trace of the request that wakes it.
    const { promise: sleep, resolve } = Promise.withResolvers<void>()
    const timer = setTimeout(resolve, maxSleepMs).unref()
    this.#timer = timer
    this.#endSleep = resolve
    void sleep.then(() => {
      clearTimeout(timer)
      return this.#beginInterval(signal)
    })
  }

  #beginInterval(signal: AbortSignal): void {
    if (signal.aborted) {
      return
    }
    const { intervalMs } = this.#options
    const delayMs = typeof intervalMs === 'function' ? intervalMs() : intervalMs
    this.#timer = setTimeout(() => this.#run(signal), Math.min(delayMs, maxTimerMs)).unref()
  }

  #run(signal: AbortSignal): void {
    if (signal.aborted) {
      return
    }
    this.#currentRun = this.#runAndReport(signal).finally(() => {
      this.#currentRun = undefined
      this.#schedule(signal)
    })
  }

  async #runAndReport(signal: AbortSignal): Promise<void> {
    try {
      await this.#options.run(signal)
    } catch (error) {
      this.#options.onError(error instanceof Error ? error : new Error(String(error), { cause: error }))
    }
  }
}
