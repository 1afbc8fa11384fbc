import type { FastifyInstance } from 'fastify'
import type { AuthenticatedRequest } from '#platform'
import { version } from './package-files.js'

/** Names the service's version to authenticated clients. During a rolling upgrade, it can differ from one response to the next. */
export const sendVersionHeader = (fastify: FastifyInstance): void => {
  fastify.addHook('preHandler', (request: AuthenticatedRequest, reply, done) => {
    if (request.requester) {
      void reply.header('Ledger-Version', version)
    }
    done()
  })
}
