import { monitorEventLoopDelay, type Histogram } from 'node:perf_hooks'
import { Gauge, type Registry } from '@prometheus-io/client'

/** Each sample wakes the process. The library's default of 10 ms would cost more CPU time than all else that an idle service does. */
const samplingIntervalMs = 100

/** A sample is the time between two ticks of the sampler, in nanoseconds. It includes the interval, which is not lag. */
const toLagSeconds = (sampleNs: number): number => Math.max(0, sampleNs / 1e9 - samplingIntervalMs / 1e3)

const statistics: Readonly<Record<string, (samples: Histogram) => number>> = {
  min: ({ min }) => toLagSeconds(min),
  max: ({ max }) => toLagSeconds(max),
  mean: ({ mean }) => toLagSeconds(mean),
  stddev: ({ stddev }) => stddev / 1e9,
  p50: (samples) => toLagSeconds(samples.percentile(50)),
  p90: (samples) => toLagSeconds(samples.percentile(90)),
  p99: (samples) => toLagSeconds(samples.percentile(99)),
}

/**
 * Makes the default metrics `nodejs_eventloop_lag_…_seconds` use a slower sampler. They describe the time since the last scrape. With the
 * library's own option for the interval, an idle process would report that interval as its lag, and trigger alerts.
 */
export const replaceEventLoopLagSampler = (registry: Registry, samples: Histogram = startSampler()): void => {
  const entries = Object.entries(statistics)
  for (const [index, [statistic, calculate]] of entries.entries()) {
    const name = `nodejs_eventloop_lag_${statistic}_seconds`
    const { help } = registry.getSingleMetric(name) as unknown as { readonly help: string }
    registry.removeSingleMetric(name)
    const gauge: Gauge = new Gauge({
      name,
      help,
      registers: [registry],
      collect: () => {
        gauge.set(samples.count > 0 ? calculate(samples) : 0)
        // A scrape collects the metrics in the order of their registration.
        if (index === entries.length - 1) {
          samples.reset()
        }
      },
    })
  }
}

const startSampler = (): Histogram => {
  const samples = monitorEventLoopDelay({ resolution: samplingIntervalMs })
  samples.enable()
  return samples
}
