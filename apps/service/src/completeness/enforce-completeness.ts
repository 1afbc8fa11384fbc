import type { FastifyInstance, FastifyReply, FastifyRequest, onSendHookHandler, preHandlerHookHandler } from 'fastify'
import type { RetentionService } from '#ledger'
import { assertIndexComplete, expiredBeforeHeader } from '../common/completeness.js'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import type { ReadConsistencyService } from '../infrastructure/read-consistency.service.js'
import { findCompletenessRules, reachesBefore, type CompletenessRules, type RawQuery } from './route-rules.js'

export interface CompletenessDeps {
  readonly readConsistency: ReadConsistencyService
  readonly retention: Pick<RetentionService, 'expiredBefore'>
}

/**
 * Makes every query response complete, marked as incomplete, or a 503. Before the handler runs, the request waits for the room index.
 * Afterward, a JSON response gets `indexLag` and `expiredBefore` where they apply. `route-rules.ts` says which routes are covered.
 */
export const enforceCompleteness = (fastify: FastifyInstance, deps: CompletenessDeps): void => {
  fastify.decorateRequest('getCompletenessMarks')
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

const createHooks = (route: string, rules: CompletenessRules, { readConsistency, retention }: CompletenessDeps) => {
  const findExpiredBefore = (request: FastifyRequest, { statusCode }: FastifyReply): string | undefined => {
    const cutoff = rules.canExpire ? retention.expiredBefore() : undefined
    // A record that was not found may have expired.
    const isCurrentByDefault = rules.isCurrentByDefault && statusCode !== 404
    return cutoff !== undefined && reachesBefore(cutoff, route, request.query as RawQuery, isCurrentByDefault) ? cutoff : undefined
  }

  const preHandler: preHandlerHookHandler = (request, reply, done) => {
    const proceed = (getIndexLag?: () => number | undefined): void => {
      request.getCompletenessMarks = () => ({ indexLag: getIndexLag?.(), expiredBefore: findExpiredBefore(request, reply) })
      // Streamed responses bypass `onSend`.
      setExpiryHeader(reply, findExpiredBefore(request, reply))
      done()
    }
    if (!rules.readsIndex) {
      return proceed()
    }
    const { minPosition, format } = request.query as RawQuery
    readConsistency
      .beginIndexRead({ minPosition: minPosition?.toString(), mustBeComplete: format === 'csv' })
      .then(unwrapOrThrow)
      .then(({ getLag }) => proceed(getLag), done)
  }

  const onSend: onSendHookHandler = (request, reply, payload, done) => done(null, markPayload(request, reply, payload))
  return { preHandler, onSend }
}

const setExpiryHeader = (reply: FastifyReply, expiredBefore: string | undefined): void => {
  if (expiredBefore === undefined) {
    return
  }
  // A page on another origin can read only the headers that CORS exposes.
  const exposedHeaders = reply.getHeader('Access-Control-Expose-Headers')
  if (exposedHeaders !== undefined && !reply.hasHeader(expiredBeforeHeader)) {
    void reply.header('Access-Control-Expose-Headers', `${String(exposedHeaders)}, ${expiredBeforeHeader}`)
  }
  void reply.header(expiredBeforeHeader, expiredBefore)
}

const markPayload = (request: FastifyRequest, reply: FastifyReply, payload: unknown): unknown => {
  const { indexLag, expiredBefore } = request.getCompletenessMarks?.() ?? {}
  if (indexLag === undefined && expiredBefore === undefined) {
    return payload
  }
  setExpiryHeader(reply, expiredBefore)
  if (reply.statusCode === 404 && expiredBefore !== undefined) {
    const problem = JSON.parse(String(payload)) as { readonly detail: string }
    const detail = `${problem.detail} Records from before ${expiredBefore} may have expired under the retention policy.`
    return JSON.stringify({ ...problem, detail, expiredBefore })
  }
  if (reply.statusCode !== 200) {
    return payload
  }
  if (!String(reply.getHeader('Content-Type')).startsWith('application/json')) {
    assertIndexComplete(request)
    return payload
  }
  // Every response is a non-empty object. The fields are appended to its JSON, because many pages are cached in serialized form.
  return `${String(payload).slice(0, -1)},${JSON.stringify({ indexLag, expiredBefore }).slice(1)}`
}
