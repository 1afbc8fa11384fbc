import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry } from 'prom-client'
import { withTimeout } from './with-timeout.js'
import { getDroppedLines } from './non-blocking-output.js'

export const metricsRegistry = new Registry()
collectDefaultMetrics({ register: metricsRegistry })
metricsRegistry.registerMetric(
  new Counter({
    name: 'room_ledger_log_lines_dropped_total',
    help: 'Log lines that were dropped because their destination was full, stalled, or closed, by stream (stdout, stderr)',
    labelNames: ['stream'],
    registers: [],
    // The buffers keep their own counts, because they are created before the metrics library is loaded.
    collect() {
      this.reset()
      for (const { stream, count } of getDroppedLines()) {
        this.inc({ stream }, count)
      }
    },
  }),
)

/**
 * Declares a counter in the service's one registry, once, where a module loads.
 * @example export const callbacksReceived = counter('callbacks_total', 'Callbacks by what became of them', ['result'])
 */
export const registerCounter = <Label extends string>(name: string, help: string, labelNames: readonly Label[]): Counter<Label> =>
  new Counter({ name, help, labelNames, registers: [metricsRegistry] })

/**
 * Declares a distribution of seconds, once, where a module loads.
 * @param buckets upper bounds, in seconds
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

/** Milliseconds: a look at the metrics must not hang on what is asked for a value. */
const patienceMs = 2_000

/**
 * Declares a value that goes up and down. A name that is declared again replaces the former: the metrics show the
 * service that started last in a process.
 * @param read called whenever the metrics are read. While it fails, or takes longer than 2 s, there is no value.
 */
export const registerGauge = (name: string, help: string, read: () => number | Promise<number>): void =>
  registerLabeledGauge(name, help, [], async () => [{ labels: {}, value: await read() }])

/**
 * The same with one value for each of several things, distinguished by labels.
 * @example gauges('room_ledger_projection_lag', 'Events behind', ['projection'], async () => [{ labels: { projection: 'owner-trail' }, value: 3 }])
 */
export const registerLabeledGauge = <Label extends string>(
  name: string,
  help: string,
  labelNames: readonly Label[],
  read: () => Promise<readonly GaugeSample<Label>[]>,
): void => {
  metricsRegistry.removeSingleMetric(name)
  const declared: Gauge<Label> = new Gauge({
    name,
    help,
    labelNames,
    registers: [metricsRegistry],
    collect: async () => {
      const samples = await withTimeout(patienceMs, read).catch(() => [])
      // An old value would look like a present one.
      declared.reset()
      if (labelNames.length === 0) {
        declared.remove()
      }
      for (const { labels, value } of samples) {
        declared.set(labels, value)
      }
    },
  })
}
