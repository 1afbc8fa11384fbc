import type { FastifyInstance } from 'fastify'
import { nowCursor, type Feed } from '#feed'
import { hasScope, type AuthenticatedRequest } from '#platform'

/**
 * Honors `Prefer: feed-end`. The response can reflect any event up to the cursor in `Ledger-Feed-End`, so a program that copies it can
 * later tell whether the store has lost one of those events. With a request of its own, the cursor could be from after that loss.
 */
export const sendFeedEndHeader = (fastify: FastifyInstance, feed: Feed): void => {
  fastify.addHook('onSend', ({ headers, requester }: AuthenticatedRequest, reply, payload, done) => {
    const isRequested = headers['prefer']?.includes('feed-end') && requester && hasScope(requester, 'events:read')
    if (!isRequested || reply.statusCode !== 200) {
      return done(null, payload)
    }
    feed
      .locate(nowCursor)
      .then((end) => void (end.ok && reply.header('Ledger-Feed-End', end.place.cursor)))
      .then(() => done(null, payload), done)
  })
}
