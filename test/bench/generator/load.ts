import { percentile } from '../measurement.js'

/** The throughput and latency of one load run. */
export interface LoadResult {
  readonly count: number
  readonly seconds: number
  /** Requests per second. */
  readonly rate: number
  /** In milliseconds. */
  readonly p50: number
  readonly p99: number
}

/** @param latenciesMs the latency of each request in milliseconds @param startedAt the `performance.now()` value at the first request */
export const summarizeLoad = (latenciesMs: readonly number[], startedAt: number): LoadResult => {
  const seconds = (performance.now() - startedAt) / 1000
  return {
    count: latenciesMs.length,
    seconds,
    rate: latenciesMs.length / seconds,
    p50: percentile(latenciesMs, 0.5),
    p99: percentile(latenciesMs, 0.99),
  }
}
