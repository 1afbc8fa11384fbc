import { createHistogram } from 'node:perf_hooks'
import { Registry } from '@prometheus-io/client'
import { expect, it } from 'vitest'
import { replaceEventLoopLagSampler } from '../src/observability/event-loop-lag.js'
import { metricsRegistry } from '../src/observability/instruments.js'

it('reports the lag since the last scrape, without the interval between samples', async () => {
  const registry = Registry.merge([metricsRegistry])
  const samples = createHistogram()
  replaceEventLoopLagSampler(registry, samples)
  const scrape = async () => {
    const lines = (await registry.metrics()).matchAll(/^nodejs_eventloop_lag_(\w+)_seconds (.+)$/gm)
    return Object.fromEntries(lines.map(([, statistic, seconds]) => [statistic, Number(Number(seconds).toFixed(2))]))
  }

  for (const sampleMs of [99, 100, 101, 500]) {
    samples.record(sampleMs * 1e6)
  }

  expect(await scrape()).toEqual({ min: 0, max: 0.4, mean: 0.1, stddev: 0.17, p50: 0, p90: 0.4, p99: 0.4 })
  expect(await scrape()).toEqual({ min: 0, max: 0, mean: 0, stddev: 0, p50: 0, p90: 0, p99: 0 })
})
