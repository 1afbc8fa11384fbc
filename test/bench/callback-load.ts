import { readCpuTimeMs } from '../support/programs/process-stats.js'
import type { Bench } from './bench.js'
import type { Measurement, Target } from './measurement.js'
import type { LoadResult, CallbackSeries } from './generator/index.js'
import { waitUntilIdle } from './idle.js'

export interface CallbackLoad extends LoadResult {
  /** CPU time per callback in milliseconds, including the updates to derived data. */
  readonly cpuMs: number
}

export interface Receiver {
  readonly url: string
  readonly pid: number
}

/** A series can run ahead of the clock. If its timestamps were a minute off, every callback would be recorded as an anomaly. */
const headStartMs = 30_000

/**
 * Sends a callback series to one receiver in segments. Each segment continues the previous one, with timestamps close to the clock.
 * @param notBefore the earliest timestamp, in Unix milliseconds
 */
export const createCallbackSender = (bench: Bench, { url, pid }: Receiver, series: CallbackSeries, from = 0, notBefore = 0) => {
  const generator = bench.generator()
  let nextIndex = from
  let earliestEventTime = notBefore
  return async (options: { readonly connections: number; readonly seconds?: number; readonly count?: number }): Promise<CallbackLoad> => {
    const cpuMsBefore = readCpuTimeMs(pid)
    const firstEventTime = Math.max(Date.now() - headStartMs, earliestEventTime)
    const shiftedSeries = { ...series, startedAt: firstEventTime - nextIndex }
    const load = await generator.run({ url, series: shiftedSeries, from: nextIndex, seconds: bench.seconds, ...options })
    nextIndex += load.count
    earliestEventTime = firstEventTime + load.count
    // Let the derived data catch up, so that it does not slow down the next measurement.
    await waitUntilIdle(pid)
    return { ...load, cpuMs: (readCpuTimeMs(pid) - cpuMsBefore) / load.count }
  }
}

export interface Targets {
  readonly rate?: Target
  readonly p50?: Target
  readonly p99?: Target
  readonly cpuMs?: Target
}

/** Summarizes the callback rounds of the service and its baseline. */
export const compareCallbacks = (
  label: string,
  service: readonly CallbackLoad[],
  baseline: { readonly name: string; readonly loads: readonly CallbackLoad[] },
  targets: Targets = {},
): readonly Measurement[] => {
  const createMeasurement = (
    name: string,
    unit: Measurement['unit'],
    getValue: (load: CallbackLoad) => number,
    target?: Target,
  ): Measurement => ({
    what: `${label}: ${name}`,
    unit,
    values: service.map(getValue),
    baseline: { name: baseline.name, values: baseline.loads.map(getValue) },
    ...(target && { target }),
  })
  return [
    createMeasurement('callbacks per second', '/s', ({ rate }) => rate, targets.rate),
    createMeasurement('p50', 'ms', ({ p50 }) => p50, targets.p50),
    createMeasurement('p99', 'ms', ({ p99 }) => p99, targets.p99),
    createMeasurement('CPU time per callback', 'ms', ({ cpuMs }) => cpuMs, targets.cpuMs),
  ]
}
