import { Body, Controller, Delete, Get, HttpCode, Post, Put, Query, Res } from '@nestjs/common'
import { CommandBus, CommandHandler, type ICommandHandler, type IQueryHandler, QueryBus, QueryHandler } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { Matches, NotEquals } from 'class-validator'
import type { FastifyReply } from 'fastify'
import { type Moved, now, type Page as EventsPage } from '#feed'
import { isRefusal, type Page } from '#ledger'
import { CurrentRequester, type Requester, RequireScopes } from '#platform'
import { eventTypes } from '#room'
import { OptionalList, Text, usualLimit } from '../http/fields.js'
import { CommandWith, QueryWith } from '../http/messages.js'
import { FeedServices } from '../parts.js'
import { orProblem, type Refused } from '../http/refusals.js'
import { ShortListQuery } from '../http/short-list.js'
import { goneSignal, maxCursor, PageBounds, placeOf, sendPage } from './events.controller.js'
import { NameOf, presentConsumer, type PresentedConsumer } from './readers.js'

export class ConsumerBody {
  @Text(maxCursor, 'Where it begins: `start`, `now` (what comes after this request), behind the event of a cursor, or at a time.')
  from: string

  @OptionalList(eventTypes, 'Types of event. Default: all.') types?: string[]
}

export class AckBody {
  @Text(maxCursor, '`cursor` of a page, or of an event, that the consumer was given.')
  @Matches(/^[\w-]*$/, { message: 'cursor must be one that the consumer was given' })
  @NotEquals(now, { message: 'cursor must name an event: what is there now may not have been given out' })
  cursor: string
}

export class SeekBody {
  @Text(maxCursor, '`start`, `now`, a cursor, or a time: from the first event that was recorded then or later.') to: string
}

class RegisterConsumer extends CommandWith<{ name: string; body: ConsumerBody; by: Requester }, 'new' | 'same' | Refused> {}

@CommandHandler(RegisterConsumer)
class RegisterConsumerHandler implements ICommandHandler<RegisterConsumer> {
  constructor(private readonly feedServices: FeedServices) {}

  async execute({ given: { name, body, by } }: RegisterConsumer): Promise<'new' | 'same' | Refused> {
    const { consumers, feed } = this.feedServices
    const { from, types } = body
    const place = await placeOf(feed, from, 'from')
    return isRefusal(place) ? place : consumers.registerOwn({ name, from, cursor: place.cursor, types }, by)
  }
}

type MovedConsumer = Readonly<Record<'name' | 'position' | 'delivered', string>>

/** `acknowledge`: all up to there is done with. `seek`: it reads on from there, forward or back. */
class MoveConsumer extends CommandWith<{ name: string; how: 'acknowledge' | 'seek'; to: string; by: Requester }, MovedConsumer | Refused> {}

@CommandHandler(MoveConsumer)
class MoveConsumerHandler implements ICommandHandler<MoveConsumer> {
  constructor(private readonly feedServices: FeedServices) {}

  async execute({ given: { name, how, to, by } }: MoveConsumer): Promise<MovedConsumer | Refused> {
    const { consumers, feed } = this.feedServices
    const found = await consumers.findOwn(name, by)
    if (isRefusal(found)) return found
    const place = await placeOf(feed, to, how === 'seek' ? 'to' : 'cursor')
    if (isRefusal(place)) return place
    const moved = await consumers[how](name, place)
    return moved.ok ? { name, position: moved.acked, delivered: moved.delivered } : toRefusal(moved.problem, name)
  }
}

class RemoveConsumer extends CommandWith<{ name: string; by: Requester }, Refused | undefined> {}

@CommandHandler(RemoveConsumer)
class RemoveConsumerHandler implements ICommandHandler<RemoveConsumer> {
  constructor(private readonly feedServices: FeedServices) {}

  async execute({ given: { name, by } }: RemoveConsumer): Promise<Refused | undefined> {
    const { consumers } = this.feedServices
    const found = await consumers.findOwn(name, by)
    if (isRefusal(found)) return found
    return (await consumers.remove(name, { ...by })) ? undefined : { refused: 'unknown-consumer', name }
  }
}

const toRefusal = (problem: Extract<Moved, { ok: false }>['problem'], name: string): Refused => {
  if (problem === 'unknown') return { refused: 'unknown-consumer', name }
  if (problem === 'backwards' || problem === 'beyond-delivery') return { refused: `ack-${problem}` }
  return { refused: 'bad-place', field: 'position', problem }
}

class ListConsumers extends QueryWith<{ query: ShortListQuery; by: Requester }, Page<PresentedConsumer> | Refused> {}

@QueryHandler(ListConsumers)
class ListConsumersHandler implements IQueryHandler<ListConsumers> {
  constructor(private readonly feedServices: FeedServices) {}

  async execute({ given: { query, by } }: ListConsumers): Promise<Page<PresentedConsumer> | Refused> {
    const { consumers } = this.feedServices
    const page = await consumers.listOwn(query, by)
    if (isRefusal(page)) return page
    return { items: (await consumers.countMany(page.registrations)).map(presentConsumer), nextCursor: page.nextCursor }
  }
}

class FindConsumer extends QueryWith<{ name: string; by: Requester }, PresentedConsumer | Refused> {}

@QueryHandler(FindConsumer)
class FindConsumerHandler implements IQueryHandler<FindConsumer> {
  constructor(private readonly feedServices: FeedServices) {}

  async execute({ given: { name, by } }: FindConsumer): Promise<PresentedConsumer | Refused> {
    const { consumers } = this.feedServices
    const found = await consumers.findOwn(name, by)
    return isRefusal(found) ? found : presentConsumer(await consumers.countOne(found))
  }
}

class ReadConsumerEvents extends QueryWith<{ name: string; query: PageBounds; by: Requester; gone: AbortSignal }, EventsPage | Refused> {}

/** Events behind what a consumer has acknowledged. That they are given out is recorded before they are. */
@QueryHandler(ReadConsumerEvents)
class ReadConsumerEventsHandler implements IQueryHandler<ReadConsumerEvents> {
  constructor(private readonly feedServices: FeedServices) {}

  async execute({ given: { name, query, by, gone } }: ReadConsumerEvents): Promise<EventsPage | Refused> {
    const { consumers, feed } = this.feedServices
    const found = await consumers.findOwn(name, by)
    if (isRefusal(found)) return found
    const { registration, progress } = found
    const from = await placeOf(feed, progress.acked, 'position')
    if (isRefusal(from)) return from
    const { limit = usualLimit, wait = 0 } = query
    const page = await feed.page({ from, filter: { types: registration.types }, limit, waitMs: wait * 1000, signal: gone })
    if (page.place.position <= from.position) return page
    const moved = await consumers.delivering(name, page.place, from)
    return moved.ok ? page : toRefusal(moved.problem, name)
  }
}

export const consumerHandlers = [
  RegisterConsumerHandler,
  MoveConsumerHandler,
  RemoveConsumerHandler,
  ListConsumersHandler,
  FindConsumerHandler,
  ReadConsumerEventsHandler,
]

/** Readers of the feed whose place the service keeps. Each belongs to the credential that made it. */
@ApiTags('feed')
@RequireScopes('events:read')
@Controller('v1/consumers')
export class ConsumersController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'Named consumers of this credential, by name, and how far behind each is',
    description:
      'With the scope `admin`: those of all. `lag` is exact for those that are near the end of the feed; with `lagIsAtLeast` there may be more.',
  })
  async listConsumers(@Query() query: ShortListQuery, @CurrentRequester() by: Requester) {
    return orProblem(await this.queries.execute(new ListConsumers({ query, by })))
  }

  @Put(':name')
  @ApiOperation({
    summary: 'Register a consumer',
    description: '201 for a new one; 200, and nothing changes, where it is there with the same settings; 409 where they differ.',
  })
  async registerConsumer(
    @NameOf('consumer') name: string,
    @Body() body: ConsumerBody,
    @CurrentRequester() by: Requester,
    @Res({ passthrough: true }) reply: FastifyReply,
  ) {
    const verdict = orProblem(await this.commands.execute(new RegisterConsumer({ name, body, by })))
    if (verdict === 'new') void reply.status(201).header('Location', `/v1/consumers/${name}`)
    return orProblem(await this.queries.execute(new FindConsumer({ name, by })))
  }

  @Get(':name')
  @ApiOperation({
    summary: 'A consumer, how far it is, and what waits for it',
    description:
      '`position`: what is acknowledged. `delivered`: how far it was given events. `lag`: events behind `position`, of its types, up to 10,000; `lagIsAtLeast`: there may be more. `oldestWaiting`: when the first of them was recorded.',
  })
  async getConsumer(@NameOf('consumer') name: string, @CurrentRequester() by: Requester) {
    return orProblem(await this.queries.execute(new FindConsumer({ name, by })))
  }

  @Get(':name/events')
  @ApiOperation({
    summary: 'Events behind what is acknowledged, as CloudEvents, in recorded order',
    description: 'The same events again until they are acknowledged with the `cursor` of the page, also where `events` is empty.',
  })
  async readConsumerEvents(
    @NameOf('consumer') name: string,
    @Query() query: PageBounds,
    @CurrentRequester() by: Requester,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    sendPage(reply, orProblem(await this.queries.execute(new ReadConsumerEvents({ name, query, by, gone: goneSignal(reply) }))))
  }

  @Post(':name/ack')
  @HttpCode(200)
  @ApiOperation({
    summary: 'Say that all up to an event is done with',
    description: 'Said again it changes nothing. It goes forward only, and no further than what was given out.',
  })
  async acknowledgeEvents(@NameOf('consumer') name: string, @Body() { cursor }: AckBody, @CurrentRequester() by: Requester) {
    return orProblem(await this.commands.execute(new MoveConsumer({ name, how: 'acknowledge', to: cursor, by })))
  }

  @Post(':name/seek')
  @HttpCode(200)
  @ApiOperation({
    summary: 'Set a consumer to another place, forward or back',
    description: 'What follows is given out again. What was given out before can no longer be acknowledged: 409.',
  })
  async seekConsumer(@NameOf('consumer') name: string, @Body() { to }: SeekBody, @CurrentRequester() by: Requester) {
    return orProblem(await this.commands.execute(new MoveConsumer({ name, how: 'seek', to, by })))
  }

  @Delete(':name')
  @HttpCode(204)
  @ApiOperation({ summary: 'Remove a consumer', description: 'A later consumer of that name begins at its own `from`.' })
  async deleteConsumer(@NameOf('consumer') name: string, @CurrentRequester() by: Requester): Promise<void> {
    orProblem(await this.commands.execute(new RemoveConsumer({ name, by })))
  }
}
