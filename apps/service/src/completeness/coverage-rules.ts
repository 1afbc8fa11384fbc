// Says for each GET route under /v1 in which period a missed callback could change its response. In a path, `{}` is a parameter.

/**
 * - `range`: the times that the request selects by, such as `from` and `to`, or `endedFrom` and `endedTo`. Without them, all time.
 * - `restores`: like `range`, but for the ledger's own records, which only a restore can lose.
 * - `life`: from the start of the room's life to `at`, because its state is the result of every change until then.
 * - `history`: like `range`, but an end that the request leaves open is that of the room's trail.
 * - `on-air`: `life` with `at`, and `history` without it.
 * - `trail` and `lookup`: see `room-spans.ts` in `#ledger/coverage`.
 */
export type CoveragePeriodRule = 'range' | 'restores' | 'life' | 'history' | 'on-air' | 'trail' | 'lookup'

const pathsByRule: Readonly<Record<CoveragePeriodRule, readonly string[]>> = {
  range: [
    '/v1/accounts/{}/ownerships',
    '/v1/audit/anomalies',
    '/v1/audit/broadcasts',
    '/v1/audit/evidence',
    '/v1/audit/export',
    '/v1/audit/owner-changes',
    '/v1/broadcasts',
    '/v1/broadcasts/series',
    '/v1/broadcasts/summary',
    '/v1/owner-changes',
    '/v1/rooms',
    '/v1/search',
  ],
  restores: ['/v1/audit/access-log', '/v1/audit/activity', '/v1/audit/operations', '/v1/operations', '/v1/rooms/{}/operations'],
  life: ['/v1/rooms/{}'],
  history: ['/v1/rooms/{}/history'],
  'on-air': ['/v1/rooms/{}/on-air'],
  trail: ['/v1/audit/report', '/v1/rooms/{}/owners'],
  lookup: ['/v1/audit/owner'],
}

const exemptPaths = [
  // One record, which says nothing about the time around it.
  '/v1/audit/events/{}',
  '/v1/operations/{}',
  // What was received, in the order of its arrival. These lists claim no state and no period.
  '/v1/consumers/{}/events',
  '/v1/events',
  '/v1/events/stream',
  '/v1/quarantine',
  // The gaps themselves, and the vendor's own response.
  '/v1/coverage',
  '/v1/vendor/rooms',
  // The running service.
  '/v1/audit/anomalies/open',
  '/v1/callbacks',
  '/v1/callbacks/missing',
  '/v1/drift',
  '/v1/events/status',
  '/v1/forwards',
  '/v1/projections',
  '/v1/status',
  '/v1/status/summary',
  // Signatures, settings, and administrators' decisions.
  '/v1/audit/checkpoints',
  '/v1/audit/checkpoints/latest',
  '/v1/audit/proofs/consistency',
  '/v1/audit/proofs/inclusion',
  '/v1/audit/public-key',
  '/v1/audit/public-keys',
  '/v1/audit/restores',
  '/v1/consumers',
  '/v1/consumers/{}',
  '/v1/erasures',
  '/v1/erasures/{}',
  '/v1/keys',
  '/v1/legal-holds',
  '/v1/webhooks',
  '/v1/webhooks/{}',
  '/v1/webhooks/{}/attempts',
]

/** A test compares these paths with the routes, so a new route needs a rule or an exemption. */
export const pathsWithCoverageRule: readonly string[] = [...Object.values(pathsByRule).flat(), ...exemptPaths]

/** Returns undefined only for a route that is exempted by name. */
export const findCoveragePeriodRule = (path: string): CoveragePeriodRule | undefined => {
  const rules = Object.keys(pathsByRule) as CoveragePeriodRule[]
  return exemptPaths.includes(path) ? undefined : (rules.find((rule) => pathsByRule[rule].includes(path)) ?? 'range')
}
