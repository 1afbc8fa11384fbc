import { parseApiTime } from '#formats'
import { parseTimeOrDate } from '../common/dto/parse-time.js'
import type { ResponseContent } from '../infrastructure/read-consistency.service.js'

/** The reasons why the response of a GET route can be incomplete. */
export interface CompletenessRules {
  /** The response depends on the room index, which can be behind the event log. */
  readonly readsIndex: boolean
  /** The route finds its record in the room index, but then reads it from the event log. */
  readonly looksUpInIndex: boolean
  /** The response covers data that retention can empty. */
  readonly canExpire: boolean
  /** Without a time parameter, the response describes only the present. */
  readonly isCurrentByDefault: boolean
  /** The response lacks the callbacks that wait in the inbox. */
  readonly dependsOnInbox: boolean
  /** The route must respond during a store outage. */
  readonly worksWithoutStore: boolean
  /** What the route returns if the request has neither `format` nor `count`. */
  readonly content: ResponseContent
  /**
   * Set if the response reports coverage gaps: those between `from` and `to`, of a room's trail, or of an owner lookup. `restores` is like
   * `range`, but for the ledger's own records, which only a restore can lose.
   */
  readonly coveragePeriod: 'range' | 'restores' | 'trail' | 'lookup' | undefined
}

// Index lag, expiry, and the inbox apply to every GET route under /v1 that is not exempted here, so no new route is silently incomplete.
// In a path, `{}` is a parameter, and a trailing `/*` matches the path and everything below it.

/** It has no callbacks, and never expires. */
const accessLogPath = '/v1/audit/access-log'

/** Routes that read neither the room index nor data that expires. `/v1/status` reports the state of both in its own fields. */
const unrelatedPaths = [
  '/v1/audit/checkpoints/*',
  '/v1/audit/proofs/*',
  '/v1/audit/public-key',
  '/v1/audit/public-keys',
  '/v1/audit/restores',
  '/v1/consumers/*',
  '/v1/coverage',
  '/v1/erasures/*',
  '/v1/events/status',
  '/v1/forwards',
  '/v1/keys',
  '/v1/legal-holds/*',
  '/v1/projections',
  '/v1/status',
  '/v1/vendor/*',
  '/v1/webhooks/*',
]

/** Routes that read their result from the event log, so they are complete even while the index is behind. */
const eventLogPaths = [
  accessLogPath,
  '/v1/audit/events/{}',
  '/v1/audit/evidence',
  '/v1/audit/export',
  '/v1/audit/owner',
  '/v1/audit/report',
  '/v1/events/*',
  '/v1/operations/{}',
  '/v1/quarantine',
  '/v1/rooms/{}',
  '/v1/rooms/{}/history',
  '/v1/rooms/{}/owners',
]

/** Routes that report on the running service, and never on the past. */
const monitoringPaths = ['/v1/audit/anomalies/open', '/v1/callbacks/*', '/v1/drift']

const singleRecordPaths = ['/v1/audit/events/{}', '/v1/audit/owner', '/v1/operations/{}', '/v1/rooms/{}']

const contentByPath: Readonly<Record<string, ResponseContent>> = {
  '/v1/audit/anomalies/open': 'totals',
  '/v1/audit/evidence': 'file',
  '/v1/audit/export': 'file',
  '/v1/audit/report': 'file',
  '/v1/broadcasts/series': 'totals',
  '/v1/broadcasts/summary': 'totals',
}

const coveragePeriodByPath: Readonly<Record<string, CompletenessRules['coveragePeriod']>> = {
  [accessLogPath]: 'restores',
  '/v1/audit/activity': 'restores',
  '/v1/audit/broadcasts': 'range',
  '/v1/audit/evidence': 'range',
  '/v1/audit/export': 'range',
  '/v1/audit/operations': 'restores',
  '/v1/audit/owner': 'lookup',
  '/v1/audit/owner-changes': 'range',
  '/v1/audit/report': 'trail',
  '/v1/broadcasts': 'range',
  '/v1/broadcasts/series': 'range',
  '/v1/broadcasts/summary': 'range',
  '/v1/operations': 'restores',
  '/v1/owner-changes': 'range',
  '/v1/rooms/{}/operations': 'restores',
  '/v1/rooms/{}/owners': 'trail',
}

/** Returns the rules for a GET route, or undefined if it is always complete. `route` is in Fastify's or OpenAPI's notation. */
export const findCompletenessRules = (route: string): CompletenessRules | undefined => {
  const path = route.replaceAll(/:\w+|\{\w+\}/g, '{}')
  const isOneOf = (patterns: readonly string[]): boolean =>
    patterns.some((pattern) => (pattern.endsWith('/*') ? `${path}/`.startsWith(pattern.slice(0, -1)) : path === pattern))
  if (!path.startsWith('/v1/') || isOneOf(unrelatedPaths)) {
    return undefined
  }
  return {
    readsIndex: !isOneOf(eventLogPaths),
    looksUpInIndex: path === '/v1/operations/{}',
    canExpire: !isOneOf([...monitoringPaths, accessLogPath]),
    isCurrentByDefault: isOneOf(singleRecordPaths),
    // The feed delivers the waiting callbacks after its cursor, so its reader misses nothing.
    dependsOnInbox: !isOneOf([...monitoringPaths, accessLogPath, '/v1/events/*']),
    worksWithoutStore: path === '/v1/callbacks',
    content: contentByPath[path] ?? 'records',
    coveragePeriod: coveragePeriodByPath[path],
  }
}

export type RawQuery = Readonly<Record<string, unknown>>

export const readQueryTime = (query: RawQuery, name: string): string | null => parseTimeOrDate(String(query[name]), query['zone'])

export const findResponseContent = ({ content }: CompletenessRules, { format, count }: RawQuery): ResponseContent => {
  if (format === 'csv') {
    return 'file'
  }
  return count === 'true' ? 'totals' : content
}

/** Returns true if a request covers any time before `cutoff`. */
export const reachesBefore = (cutoff: string, route: string, query: RawQuery, isCurrentByDefault: boolean): boolean => {
  const readTime = (name: string): string | null => readQueryTime(query, name)
  if (route.startsWith('/v1/events')) {
    // A cursor says nothing about time, and its reader has already received the events before it.
    const after = String(query['lastEventId'] ?? query['after'] ?? 'start')
    return after === 'start' || (parseApiTime(after) ?? cutoff) < cutoff
  }
  if (query['status'] === 'active' || query['status'] === 'live') {
    return false
  }
  const [at, knownAt] = [readTime('at'), readTime('knownAt')]
  if ((at ?? cutoff) < cutoff || (knownAt ?? cutoff) < cutoff) {
    return true
  }
  // A history or an owner trail lists everything up to `at`. The other routes describe only that moment.
  const moment = /\/(history|owners)$/.test(route) ? null : at
  // A list of operations can have both `from` and `since`, and then starts at the later one.
  const latestStart = ['from', 'since', 'updatedSince']
    .flatMap((name) => readTime(name) ?? [])
    .toSorted()
    .at(-1)
  const start = moment ?? latestStart ?? null
  return start === null ? !isCurrentByDefault : start < cutoff
}
