import { cpuMsOf } from '../support/process-figures.js'
import type { Bench } from './bench.js'
import type { Figure, Target } from './figure.js'
import type { Load, Series } from './generator/index.js'
import { untilIdle } from './idle.js'

export interface CallbackLoad extends Load {
  /** CPU time per callback in milliseconds, including the updates to derived data. */
  readonly cpuMs: number
}

export interface Receiver {
  readonly url: string
  readonly pid: number
}

/** A series can run ahead of the clock. If its timestamps were a minute off, every callback would be recorded as an anomaly. */
const headStartMs = 30_000

/** Sends a callback series to one receiver in segments. Each segment continues the previous one, with timestamps close to the clock. */
export const callbackSender = (bench: Bench, { url, pid }: Receiver, series: Series, from = 0) => {
  const generator = bench.generator()
  let sent = from
  let happenedBy = 0
  return async (options: { readonly connections: number; readonly seconds?: number; readonly count?: number }): Promise<CallbackLoad> => {
    const cpu = cpuMsOf(pid)
    const first = Math.max(Date.now() - headStartMs, happenedBy)
    const now = { ...series, startedAt: first - sent }
    const load = await generator.run({ url, series: now, from: sent, seconds: bench.seconds, ...options })
    sent += load.count
    happenedBy = first + load.count
    // Let the derived data catch up, so that it does not slow down the next measurement.
    await untilIdle(pid)
    return { ...load, cpuMs: (cpuMsOf(pid) - cpu) / load.count }
  }
}

export interface Targets {
  readonly rate?: Target
  readonly p50?: Target
  readonly p99?: Target
}

/** Summarizes the callback rounds of the service and its baseline. */
export const compareCallbacks = (
  what: string,
  service: readonly CallbackLoad[],
  floor: { readonly name: string; readonly loads: readonly CallbackLoad[] },
  targets: Targets = {},
): readonly Figure[] => {
  const figure = (name: string, unit: Figure['unit'], valueOf: (load: CallbackLoad) => number, target?: Target): Figure => ({
    what: `${what}: ${name}`,
    unit,
    values: service.map(valueOf),
    floor: { name: floor.name, values: floor.loads.map(valueOf) },
    ...(target && { target }),
  })
  return [
    figure('callbacks a second', '/s', ({ rate }) => rate, targets.rate),
    figure('p50', 'ms', ({ p50 }) => p50, targets.p50),
    figure('p99', 'ms', ({ p99 }) => p99, targets.p99),
    figure('processor time each', 'ms', ({ cpuMs }) => cpuMs),
  ]
}
