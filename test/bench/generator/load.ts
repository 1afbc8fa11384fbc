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

/** @param took the latency of each request in milliseconds @param begun the `performance.now()` value at the first request */
export const summarizeLoad = (took: readonly number[], begun: number): LoadResult => {
  const seconds = (performance.now() - begun) / 1000
  return { count: took.length, seconds, rate: took.length / seconds, p50: percentile(took, 0.5), p99: percentile(took, 0.99) }
}
