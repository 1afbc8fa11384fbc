import type { StatusReport } from './status.service.js'

/** How many events a feed consumer or a read model can fall behind before it is reported. Some lag is normal, because they read in batches. */
const maxNormalLag = 1_000

/** The rule for each kind of problem, most severe first. */
const rules = {
  store: ({ store }) => !store.ok,
  projections: ({ projections }) => projections.some(({ status }) => status !== 'Running'),
  vendor: ({ vendor }) => !vendor.reachable || vendor.breaker !== 'closed',
  checklist: ({ checklist }) => checklist.some(({ ok, isUrgent }) => !ok && isUrgent),
  clock: ({ clock }) => clock.problem !== null,
  drift: ({ drift }) => drift === 'held',
  callbacks: ({ callbacks }) => callbacks.outage !== null,
  'silent-instances': ({ silentInstances }) => silentInstances.length > 0,
  'failing-webhooks': ({ deliveries }) => deliveries.notTaken.length > 0,
  'paused-webhooks': ({ deliveries }) => deliveries.pausedByService.length > 0,
  gap: ({ recentGap }) => recentGap !== null,
  retention: ({ retention }) => Boolean(retention?.paused),
  forwards: ({ forwards }) => forwards.behind > 0,
  checkpoint: ({ checkpoint }) => checkpoint.refused !== null,
  streams: ({ streamProblems }) => streamProblems.length > 0,
  sink: ({ sink }) => sink.failure !== null,
  'room-index': ({ directory }) => directory.lag > maxNormalLag,
  tree: ({ tree }) => tree.lag > maxNormalLag,
  consumers: ({ consumers }) => consumers.greatestLag > maxNormalLag,
} satisfies Record<string, (status: StatusReport) => boolean>

export type HealthProblemKind = keyof typeof rules

/** Decides what needs action. */
export const findHealthProblems = (status: StatusReport): readonly HealthProblemKind[] =>
  (Object.keys(rules) as HealthProblemKind[]).filter((kind) => rules[kind](status))

/** The status of one instance. Counters are reset when the instance restarts. */
export interface ServiceStatus extends StatusReport {
  // The client recognizes a response by its first field, so that field must exist in the last release too.
  readonly version: string
  /** What needs action, most severe first. The other fields have the details. */
  readonly problems: readonly HealthProblemKind[]
}
