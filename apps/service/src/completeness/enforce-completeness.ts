import type { FastifyInstance, FastifyReply, FastifyRequest, onSendHookHandler, preHandlerAsyncHookHandler } from 'fastify'
import type { RetentionService } from '#ledger'
import { assertIndexComplete, expiredBeforeHeader, type CompletenessMarks } from '../common/completeness.js'
import type { ReadConsistencyService } from '../infrastructure/read-consistency.service.js'
import { findCoverageMarks, type CoverageMarkDeps } from './coverage-marks.js'
import type { QueryGate } from './query-gate.js'
import { findCompletenessRules, findResponseContent, reachesBefore, type CompletenessRules, type RawQuery } from './route-rules.js'

export interface CompletenessDeps extends CoverageMarkDeps {
  readonly readConsistency: ReadConsistencyService
  readonly gate: QueryGate
  readonly retention: Pick<RetentionService, 'expiredBefore'>
}

/**
 * Makes every query response complete, marked as incomplete, or a 503. Before the handler runs, the request waits for the data it needs.
 * Afterward, a JSON response gets the `CompletenessMarks` that apply. `route-rules.ts` says which routes are covered.
 */
export const enforceCompleteness = (fastify: FastifyInstance, deps: CompletenessDeps): void => {
  fastify.decorateRequest('getCompletenessMarks')
  fastify.decorateRequest('queryDeadline')
  fastify.addHook('onRoute', (route) => {
    const rules = route.method === 'GET' || route.method === 'HEAD' ? findCompletenessRules(route.url) : undefined
    if (!rules) {
      return
    }
    const { preHandler, onSend } = createHooks(route.url, rules, deps)
    route.preHandler = [route.preHandler ?? [], preHandler].flat()
    // Run first, because later hooks log the status and measure the body.
    route.onSend = [onSend, route.onSend ?? []].flat()
  })
}

const createHooks = (route: string, rules: CompletenessRules, deps: CompletenessDeps) => {
  const { readConsistency, gate, retention } = deps
  const findExpiredBefore = (request: FastifyRequest, { statusCode }: FastifyReply): string | undefined => {
    const cutoff = rules.canExpire ? retention.expiredBefore() : undefined
    // A record that was not found may have expired.
    const isCurrentByDefault = rules.isCurrentByDefault && statusCode !== 404
    return cutoff !== undefined && reachesBefore(cutoff, route, request.query as RawQuery, isCurrentByDefault) ? cutoff : undefined
  }

  const preHandler: preHandlerAsyncHookHandler = async (request, reply) => {
    const read = await gate.waitForData(request, rules)
    const inboxBacklog = rules.dependsOnInbox ? read.inboxBacklog : undefined
    const { coverageGaps, resolvedGaps, coveredSince, negligibleGaps, interval } = await findCoverageMarks(request, rules, deps)
    request.getCompletenessMarks = () => ({
      indexLag: read.getLag(),
      expiredBefore: findExpiredBefore(request, reply),
      inboxBacklog,
      coverageGaps,
      resolvedGaps,
      coveredSince,
    })
    // Streamed responses bypass `onSend`.
    setExposedHeader(reply, expiredBeforeHeader, findExpiredBefore(request, reply))
    setExposedHeader(reply, 'Ledger-Coverage-Gaps', coverageGaps?.count.toString())
    setExposedHeader(reply, 'Ledger-Brief-Restarts', negligibleGaps?.toString())
    setExposedHeader(reply, 'Ledger-Resolved-Gaps', resolvedGaps?.toString())
    setExposedHeader(reply, 'Ledger-Coverage-Period', interval)
    setExposedHeader(reply, 'Ledger-Covered-Since', coveredSince)
  }

  const onSend: onSendHookHandler = (request, reply, payload, done) => {
    const marks = request.getCompletenessMarks?.() ?? {}
    const isTotal = findResponseContent(rules, request.query as RawQuery) === 'totals'
    const isJson = String(reply.getHeader('Content-Type')).startsWith('application/json')
    // A rebuild may have started during the request.
    if (reply.statusCode === 200 && (!isJson || (isTotal && readConsistency.isIndexRebuilding))) {
      assertIndexComplete(request)
    }
    setExposedHeader(reply, expiredBeforeHeader, marks.expiredBefore)
    if (reply.statusCode === 404) {
      return done(null, markNotFound(payload, marks))
    }
    done(null, reply.statusCode === 200 && isJson ? markJson(payload, marks) : payload)
  }
  return { preHandler, onSend }
}

const setExposedHeader = (reply: FastifyReply, name: string, value: string | undefined): void => {
  if (value === undefined) {
    return
  }
  // A page on another origin can read only the headers that CORS exposes.
  const exposedHeaders = reply.getHeader('Access-Control-Expose-Headers')
  if (exposedHeaders !== undefined && !reply.hasHeader(name)) {
    void reply.header('Access-Control-Expose-Headers', `${String(exposedHeaders)}, ${name}`)
  }
  void reply.header(name, value)
}

/** Every response is a non-empty object. The fields are appended to its JSON, because many pages are cached in serialized form. */
const markJson = (payload: unknown, marks: CompletenessMarks): unknown => {
  const fields = JSON.stringify(marks)
  if (fields === '{}') {
    return payload
  }
  const ending = `,${fields.slice(1)}`
  // A long page is cached as bytes, which a string operation would decode and encode again.
  return Buffer.isBuffer(payload) ? Buffer.concat([payload.subarray(0, -1), Buffer.from(ending)]) : String(payload).slice(0, -1) + ending
}

const markNotFound = (payload: unknown, { expiredBefore, inboxBacklog }: CompletenessMarks): unknown => {
  if (expiredBefore === undefined && inboxBacklog === undefined) {
    return payload
  }
  const problem = JSON.parse(String(payload)) as { readonly detail: string }
  const sentences = [
    problem.detail,
    expiredBefore && `Records from before ${expiredBefore} may have expired under the retention policy.`,
    inboxBacklog && 'The callbacks in the inbox are not recorded yet.',
  ]
  return JSON.stringify({ ...problem, detail: sentences.filter(Boolean).join(' '), expiredBefore, inboxBacklog })
}
