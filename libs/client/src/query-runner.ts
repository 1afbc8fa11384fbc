import { LedgerConnectionError } from './errors.js'
import { isTemporary, retry, type RetryOptions } from './retry.js'
import { rejectOnAbort, runWithTimeout, sleep } from './timers.js'

const minIntervalMs = 1_000
/** After this time, a run is presumed to have lost a response. */
const runTimeoutMs = 45_000

/** Runs the query of a watch, at most once a second. */
export class QueryRunner<Result> {
  private earliestRunAt = 0

  constructor(
    private readonly query: () => Promise<Result>,
    private readonly options: RetryOptions,
  ) {}

  /** Resolves when the next run may start, or the signal is aborted. */
  waitUntilReady(): Promise<void> {
    return sleep(this.earliestRunAt - performance.now(), this.options.signal)
  }

  /**
   * Repeats the query until it has a result. Returns undefined if the signal is aborted.
   *
   * A slow run looks like one that lost a response. So a run that times out is repeated, but its result still counts if it comes first.
   */
  run(): Promise<{ result: Result } | undefined> {
    const { signal } = this.options
    let finishedRun: Promise<Result> | undefined
    let settleAttempt: (run: Promise<Result>) => void
    const startRun = (): Promise<Result> =>
      new Promise((resolve, reject) => {
        settleAttempt = resolve
        const run = this.callQuery()
        const finish = (): void => settleAttempt((finishedRun = run))
        // A temporary failure ends only the run's own attempt, which may have timed out already.
        run.then(finish, (error: unknown) => (isTemporary(error) ? reject(error) : finish()))
      })

    return retry(async () => {
      await this.waitUntilReady()
      signal?.throwIfAborted()
      return { result: await runWithTimeout(runTimeoutMs, signal, (timeout) => rejectOnAbort(finishedRun ?? startRun(), timeout)) }
    }, this.options)
  }

  private async callQuery(): Promise<Result> {
    this.earliestRunAt = performance.now() + minIntervalMs
    try {
      return await this.query()
    } catch (error) {
      throw isFetchFailure(error) ? new LedgerConnectionError(error) : error
    }
  }
}

/**
 * Recognizes the failure of a query that has its own timeout, or that uses `fetch` or `ledger.http`. This is stricter than
 * `isNetworkFailure`, because a query can run any code, and a programming error must not be retried.
 */
const isFetchFailure = (error: unknown): boolean =>
  (error instanceof Error && error.name === 'TimeoutError') ||
  (error instanceof TypeError && /^(fetch failed|terminated|Failed to fetch|Load failed|NetworkError)/.test(error.message))
