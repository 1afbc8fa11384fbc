import { AggregatorRegistry, type MetricObjectWithValues, type MetricValue } from '@prometheus-io/client'
import type { AuthenticatedRequest } from '../routes/decorators.js'
import { metricsRegistry } from './instruments.js'

type Metric = MetricObjectWithValues<MetricValue<string>>

/** The labels whose values name a consumer, a webhook, or a room. */
const isNameLabel = (metricName: string, label: string): boolean =>
  label === 'consumer' || label === 'webhook' || (label === 'stream' && metricName === 'room_ledger_read_model_stuck')

/** Series that differ only in a name become one, so that alerts still fire: counters add up, and a gauge keeps its highest value. */
const removeNames = (metric: Metric): Metric => {
  const isCounter = String(metric.type) === 'counter'
  const values = metric.values.map((sample) => ({
    ...sample,
    labels: Object.fromEntries(Object.entries(sample.labels).filter(([label]) => !isNameLabel(metric.name, label))),
  }))
  const hasNames = metric.values.some(({ labels }) => Object.keys(labels).some((label) => isNameLabel(metric.name, label)))
  return { ...metric, aggregator: isCounter ? 'sum' : 'first', values: hasNames ? values.toSorted((a, b) => b.value - a.value) : values }
}

/** Renders the metrics in the Prometheus format. Only a request with an accepted credential gets names. */
export const renderMetrics = async ({ requester }: AuthenticatedRequest): Promise<string> => {
  if (requester) {
    return metricsRegistry.metrics()
  }
  const metrics = await metricsRegistry.getMetricsAsJSON()
  return AggregatorRegistry.aggregate([metrics.map(removeNames)]).metrics()
}
