import type { FastifyReply } from 'fastify'
import type { CloudEvent, FeedPage } from '#feed'
import type { RestoreNotice } from './restore-notice.js'

export interface EventsPage extends RestoreNotice {
  readonly events: readonly CloudEvent[]
  /** Continue reading after this cursor. */
  readonly cursor: string
  /** False if the page reached the end of the feed. Present only with `include=hasMore`. */
  readonly hasMore?: boolean
}

/**
 * Sends an `EventsPage`. The body is built as a string, because the events are already serialized. Parsing and serializing them again would
 * double the work.
 */
export const sendEventsPage = (reply: FastifyReply, page: FeedPage & RestoreNotice, { includesHasMore = false } = {}): void => {
  const { events, place, restoredAt, isCutShort = false } = page
  const otherFields = JSON.stringify({ cursor: place.cursor, restoredAt, hasMore: includesHasMore ? isCutShort : undefined })
  const body = `{"events":[${events.join(',')}],${otherFields.slice(1)}`
  void reply.header('Content-Type', 'application/json; charset=utf-8').send(body)
}
