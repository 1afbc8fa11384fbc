import type { FastifyReply } from 'fastify'
import type { CloudEvent, FeedPage } from '#feed'
import type { RestoreNotice } from './restore-notice.js'

export interface EventsPage extends RestoreNotice {
  readonly events: readonly CloudEvent[]
  /** Continue reading after this cursor. */
  readonly cursor: string
}

/**
 * Sends an `EventsPage`. The body is built as a string, because the events are already serialized. Parsing and serializing them again would
 * double the work.
 */
export const sendEventsPage = (reply: FastifyReply, { events, place, restoredAt }: FeedPage & RestoreNotice): void => {
  const notice = restoredAt === undefined ? '' : `,"restoredAt":${JSON.stringify(restoredAt)}`
  const body = `{"events":[${events.join(',')}],"cursor":${JSON.stringify(place.cursor)}${notice}}`
  void reply.header('Content-Type', 'application/json; charset=utf-8').send(body)
}
