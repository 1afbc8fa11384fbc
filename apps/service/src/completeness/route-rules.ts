import { parseApiTime } from '#formats'
import { parseTimeOrDate } from '../common/dto/parse-time.js'
import type { ResponseContent } from '../infrastructure/read-consistency.service.js'
import { findCoveragePeriodRule, type CoveragePeriodRule } from './coverage-rules.js'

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
  /** The period whose coverage gaps the response reports, unless the route is exempt. */
  readonly coveragePeriod: CoveragePeriodRule | undefined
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
  '/v1/status/*',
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
    coveragePeriod: findCoveragePeriodRule(path),
  }
}

export type RawQuery = Readonly<Record<string, unknown>>

export const readQueryTime = (query: RawQuery, name: string): string | null => parseTimeOrDate(String(query[name]), query['zone'])

/**
 * Returns the period that a list selects by. If it selects by two times, such as `from` and `endedFrom`, the period includes both.
 * An open end is null.
 */
export const readSelectedPeriod = (query: RawQuery): { readonly from: string | null; readonly to: string | null } => {
  const readSorted = (...names: string[]): readonly string[] => names.flatMap((name) => readQueryTime(query, name) ?? []).toSorted()
  // A list of operations can have both `from` and `since`, and then starts at the later one.
  const starts = [...readSorted('from', 'since', 'updatedSince').slice(-1), ...readSorted('endedFrom')]
  const [from = null] = starts.toSorted()
  const to = readSorted('to', 'until', 'endedTo').at(-1) ?? null
  // Broadcasts that started before June and ended after July have no bound on either side.
  return from !== null && to !== null && to < from ? { from: null, to: null } : { from, to }
}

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
  const start = moment ?? readSelectedPeriod(query).from
  return start === null ? !isCurrentByDefault : start < cutoff
}
