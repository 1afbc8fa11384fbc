import { Controller, Get, Headers, Query, Req, Res } from '@nestjs/common'
import { type IQueryHandler, QueryBus, QueryHandler } from '@nestjs/cqrs'
import { ApiOperation, ApiTags, IntersectionType } from '@nestjs/swagger'
import { IsString } from 'class-validator'
import type { FastifyReply } from 'fastify'
import type { CloudEvent, Feed, Page, Place } from '#feed'
import { isRefusal, toUtc } from '#ledger'
import { type Authenticated, KeyInQuery, Optional, RequireScopes } from '#platform'
import { eventTypes } from '#room'
import { OptionalChoices, OptionalNumber, OptionalText, usualLimit } from '../http/fields.js'
import { QueryWith } from '../http/messages.js'
import { FeedServices } from '../parts.js'
import { orProblem, type Refused } from '../http/refusals.js'

/** Finds what a cursor names; a time stands for the place before the first event that was recorded then or later. */
export const placeOf = async (feed: Feed, cursor: string, field: string): Promise<Place | Refused> => {
  const time = toUtc(cursor)
  if (time !== null) return feed.since(time)
  const located = await feed.locate(cursor)
  return located.ok ? located.place : { refused: 'bad-place', field, problem: located.problem }
}

export interface EventsPage {
  readonly events: readonly CloudEvent[]
  /** Read on behind it. */
  readonly cursor: string
}

/** Aborts when the client has disconnected: no answer is needed then. */
export const goneSignal = (reply: FastifyReply): AbortSignal => {
  const gone = new AbortController()
  reply.raw.once('close', () => gone.abort())
  return gone.signal
}

/** Answers with a page. The events are JSON already: to read them in only to write them out again would double the work. */
export const sendPage = (reply: FastifyReply, { events, place }: Page): void =>
  void reply
    .header('Content-Type', 'application/json; charset=utf-8')
    .send(`{"events":[${events.join(',')}],"cursor":${JSON.stringify(place.cursor)}}`)

/** Longer than any cursor: a room id may be 48 bytes. */
export const maxCursor = 200
/** Seconds. */
const maxWait = 30

class WantedEvents {
  @OptionalText(maxCursor, 'Events behind this one: a cursor, `start` (default) or `now`; or a time: from the first event recorded then.')
  after?: string
  @OptionalChoices(eventTypes, 'Types of event') types?: string[]
  @OptionalText(48, 'Events of this room alone.') roomId?: string
}
export class PageBounds {
  @OptionalNumber(1, 500, 'Events in the answer, 1 to 500; default 50.') limit?: number
  @OptionalNumber(0, maxWait, 'Seconds to wait for an event where there is none yet, 0 (default) to 30.') wait?: number
}
class EventsQuery extends IntersectionType(WantedEvents, PageBounds) {}
/** `gone`: the client has gone, and is not waited for. */
class ReadEvents extends QueryWith<{ query: EventsQuery; gone: AbortSignal }, Page | Refused> {}

@QueryHandler(ReadEvents)
class ReadEventsHandler implements IQueryHandler<ReadEvents> {
  constructor(private readonly feedServices: FeedServices) {}

  async execute({ given: { query, gone } }: ReadEvents): Promise<Page | Refused> {
    const { after = 'start', types, roomId, limit = usualLimit, wait = 0 } = query
    const { feed } = this.feedServices
    const from = await placeOf(feed, after, 'after')
    return isRefusal(from) ? from : feed.page({ from, filter: { types, roomId }, limit, waitMs: wait * 1000, signal: gone })
  }
}

class StreamFields {
  @OptionalText(maxCursor, 'As the header `Last-Event-ID`, which goes before it: for clients that cannot send one.')
  lastEventId?: string
  /** The guard has read it: it must only be known here. */
  @Optional() @IsString() access_token?: string
}
class StreamQuery extends IntersectionType(WantedEvents, StreamFields) {}

/** The text of an event stream, without end until the signal is given. */
type EventStream = (gone: AbortSignal) => AsyncIterable<Buffer>

/** `lastRead`: the header `Last-Event-ID`; an empty one says that nothing was read yet. */
class FollowEvents extends QueryWith<{ query: StreamQuery; lastRead: string | undefined }, EventStream | Refused> {}

@QueryHandler(FollowEvents)
class FollowEventsHandler implements IQueryHandler<FollowEvents> {
  constructor(private readonly feedServices: FeedServices) {}

  async execute({ given: { query, lastRead } }: FollowEvents): Promise<EventStream | Refused> {
    const { after = 'start', types, roomId, lastEventId } = query
    const { feed } = this.feedServices
    const [cursor, field] = lastRead ? [lastRead, 'Last-Event-ID'] : lastEventId ? [lastEventId, 'lastEventId'] : [after, 'after']
    const from = await placeOf(feed, cursor, field)
    return isRefusal(from) ? from : (signal) => feed.follow({ from, filter: { types, roomId }, signal })
  }
}

export const eventHandlers = [ReadEventsHandler, FollowEventsHandler]

@ApiTags('feed')
@RequireScopes('events:read')
@Controller('v1/events')
export class EventsController {
  constructor(
    private readonly queries: QueryBus,
    private readonly feedServices: FeedServices,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'Events as CloudEvents, in recorded order',
    description: 'Go on with `cursor`, also where `events` is empty: it may have moved on past what the filter leaves out.',
  })
  async listEvents(@Query() query: EventsQuery, @Res() reply: FastifyReply): Promise<void> {
    sendPage(reply, orProblem(await this.queries.execute(new ReadEvents({ query, gone: goneSignal(reply) }))))
  }

  @KeyInQuery()
  @Get('stream')
  @ApiOperation({
    summary: 'Events as they are recorded',
    description: '`Last-Event-ID`, or `lastEventId` in the query, goes before `after`.',
  })
  async streamEvents(
    @Query() query: StreamQuery,
    @Headers('last-event-id') lastRead: string | undefined,
    @Req() request: Authenticated,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const follow = orProblem(await this.queries.execute(new FollowEvents({ query, lastRead })))
    await this.feedServices.streams.send(request, reply, follow)
  }
}
