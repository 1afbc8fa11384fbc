import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry } from '@prometheus-io/client'
import { withTimeout } from '#async'
import { getDroppedLines } from '../logging/non-blocking-output.js'
import { replaceEventLoopLagSampler } from './event-loop-lag.js'

export const metricsRegistry = new Registry()
// The library's two samplers cannot be turned off, so they get the longest interval that a timer supports.
const samplerOptions = { eventLoopUtilizationTimeout: 2 ** 31 - 1, eventLoopMonitoringPrecision: 2 ** 31 - 1 }
collectDefaultMetrics({ register: metricsRegistry, ...samplerOptions })
replaceEventLoopLagSampler(metricsRegistry)
// `promtool check metrics` rejects two default metrics, because their names contain their types.
metricsRegistry.removeSingleMetric('nodejs_eventloop_utilization_histogram')
metricsRegistry.removeSingleMetric('nodejs_eventloop_utilization_summary')
metricsRegistry.registerMetric(
  new Counter({
    name: 'room_ledger_log_lines_dropped_total',
    help: 'Log lines that were dropped because their destination was full, stalled, or closed, by stream (stdout, stderr)',
    labelNames: ['stream'],
    registers: [],
    // The log buffers count dropped lines themselves, because they are created before the metrics library is loaded.
    collect() {
      this.reset()
      for (const { stream, count } of getDroppedLines()) {
        this.inc({ stream }, count)
      }
    },
  }),
)

/**
 * Registers a counter. Each name can be registered only once, so call this at the top level of a module.
 * @example const callbacksTotal = registerCounter('callbacks_total', 'Callbacks received, by result', ['result'])
 */
export const registerCounter = <Label extends string>(name: string, help: string, labelNames: readonly Label[]): Counter<Label> =>
  new Counter({ name, help, labelNames, registers: [metricsRegistry] })

/**
 * Registers a histogram of durations. Each name can be registered only once, so call this at the top level of a module.
 * @param buckets The upper bounds, in seconds.
 */
export const registerHistogram = <Label extends string>(
  name: string,
  help: string,
  labelNames: readonly Label[],
  buckets: readonly number[],
): Histogram<Label> => new Histogram({ name, help, labelNames, buckets: [...buckets], registers: [metricsRegistry] })

export interface GaugeSample<Label extends string> {
  readonly labels: Readonly<Record<Label, string>>
  readonly value: number
}

/** The timeout for reading one gauge, so that a slow gauge cannot stall the whole scrape. */
const readTimeoutMs = 2_000

/**
 * Registers a gauge. Registering a name again replaces the earlier gauge, so if a process starts several services, the metrics show the
 * latest one.
 * @param read Called on every scrape. If it fails or takes longer than 2 s, the gauge has no value in that scrape.
 */
export const registerGauge = (name: string, help: string, read: () => number | Promise<number>): void =>
  registerLabeledGauge(name, help, [], async () => [{ labels: {}, value: await read() }])

/**
 * Works like `registerGauge`, with one value for each combination of labels.
 * @example registerLabeledGauge('lag', 'Events behind', ['projection'], async () => [{ labels: { projection: 'owner-trail' }, value: 3 }])
 */
export const registerLabeledGauge = <Label extends string>(
  name: string,
  help: string,
  labelNames: readonly Label[],
  read: () => Promise<readonly GaugeSample<Label>[]>,
): void => {
  metricsRegistry.removeSingleMetric(name)
  const gauge: Gauge<string> = new Gauge<string>({
    name,
    help,
    labelNames,
    registers: [metricsRegistry],
    collect: async () => {
      const samples = await withTimeout(readTimeoutMs, read).catch(() => [])
      // Clear the previous values, because a stale value would look current.
      gauge.reset()
      if (labelNames.length === 0) {
        gauge.remove()
      }
      for (const { labels, value } of samples) {
        gauge.set(labels, value)
      }
    },
  })
}
