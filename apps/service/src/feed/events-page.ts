import type { FastifyReply } from 'fastify'
import type { CloudEvent, FeedPage } from '#feed'

export interface EventsPage {
  readonly events: readonly CloudEvent[]
  /** Continue reading after this cursor. */
  readonly cursor: string
}

/**
 * Sends an `EventsPage`. The body is built as a string, because the events are already serialized. Parsing and serializing them again would
 * double the work.
 */
export const sendEventsPage = (reply: FastifyReply, { events, place }: FeedPage): void => {
  const body = `{"events":[${events.join(',')}],"cursor":${JSON.stringify(place.cursor)}}`
  void reply.header('Content-Type', 'application/json; charset=utf-8').send(body)
}
