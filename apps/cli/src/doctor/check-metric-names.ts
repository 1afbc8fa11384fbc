import { feedStreams, readConsumerRegistry } from '#feed'
import { webhookStreamNames } from '#feed/deliveries'
import type { Settings } from '#platform/settings'
import type { EventLog } from '#store'
import { createNoteFinding, type DoctorFinding } from './finding.js'

/** A scraper without a key gets no error from a public `/metrics`, so its operator would not learn why the names are missing. */
export const checkMetricNames = async (
  { metricsScope }: Pick<Settings, 'metricsScope'>,
  log: EventLog,
): Promise<readonly DoctorFinding[]> => {
  if (metricsScope !== undefined) {
    return []
  }
  const registries = await Promise.all([feedStreams, webhookStreamNames].map(({ registry }) => readConsumerRegistry(log, registry)))
  const message =
    '/metrics names consumers and webhooks only for a key with metrics:read. Give your scraper one, and then set METRICS_SCOPE=metrics:read'
  return registries.some(({ size }) => size > 0) ? [createNoteFinding('metrics', message)] : []
}
