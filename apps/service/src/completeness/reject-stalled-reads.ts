import type { FastifyInstance, FastifyReply } from 'fastify'
import { Deadline } from '#async'
import { maxCatchUpWaitMs } from '#ledger'
import { sendProblem, toProblem, toRedactedPath, type AuthenticatedRequest } from '#platform'
import type { ErasureSync } from '../erasure/erasure-sync.service.js'
import { findCompletenessRules } from './route-rules.js'

const checkIntervalMs = 4_000
/** A list is not rejected this early. It may wait up to `maxCatchUpWaitMs` for the room index, and then respond from the index alone. */
const listGraceMs = maxCatchUpWaitMs + 2_000

/**
 * Responds with 503 to a read that is still waiting while EventStoreDB is unreachable. Each call to the store has a deadline, but a read can
 * make several, and can be queued behind other reads. A read that is only slow continues.
 */
export const rejectStalledReads = (fastify: FastifyInstance, erasureSync: Pick<ErasureSync, 'isEnabled' | 'assertRecentPoll'>): void => {
  if (!erasureSync.isEnabled) {
    return
  }
  fastify.addHook('onRequest', (request, reply, done) => {
    const isRead = (request.method === 'GET' || request.method === 'HEAD') && request.routeOptions.url?.startsWith('/v1/')
    if (!isRead) {
      return done()
    }
    const listGrace = new Deadline(listGraceMs)
    const isWaiting = (): boolean => !reply.sent && !reply.raw.headersSent
    const checkStore = (): void => {
      if (!isWaiting()) {
        return clearInterval(timer)
      }
      erasureSync.assertRecentPoll(new Deadline(maxCatchUpWaitMs)).catch((error: unknown) => {
        if (isWaiting() && !mayRespondWithoutStore(request.routeOptions.url!, listGrace)) {
          rejectAtOnce(request, reply, error)
        }
      })
    }
    const timer = setInterval(checkStore, checkIntervalMs).unref()
    reply.raw.once('close', () => clearInterval(timer))
    done()
  })
}

const mayRespondWithoutStore = (route: string, listGrace: Deadline): boolean => {
  const { worksWithoutStore = false, readsIndex = false } = findCompletenessRules(route) ?? {}
  return worksWithoutStore || (readsIndex && !listGrace.hasPassed)
}

/** The access log needs the store too. Its hook runs only once, so calling it here keeps the response from waiting for it. */
const rejectAtOnce = (request: AuthenticatedRequest, reply: FastifyReply, error: unknown): void => {
  const problem = toProblem(error)
  request.recordResponse?.(problem.status).catch(() => undefined)
  void sendProblem(reply, problem, toRedactedPath(request.url))
}
