import type { Anomaly } from './room-anomalies.js'

/** True for a change that no callback reported. Its `occurredAt` is only the time by which it had happened. */
export const hasUnknownTime = ({ kind }: Pick<Anomaly, 'kind'>): boolean =>
  kind === 'owner-change-unreported' || kind === 'owner-gap' || kind === 'confirmed-by-reconciliation'
