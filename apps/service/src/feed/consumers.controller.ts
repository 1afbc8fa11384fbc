import { Body, Controller, Delete, Get, HttpCode, Post, Put, Query, Res } from '@nestjs/common'
import { CommandBus, CommandHandler, type ICommandHandler, type IQueryHandler, QueryBus, QueryHandler } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { Matches, NotEquals } from 'class-validator'
import type { FastifyReply } from 'fastify'
import { decodeCursor, encodeCursor } from '#store'
import { type Moved, now, type Page as EventsPage, type Registration } from '#feed'
import { isRefusal, type Page } from '#ledger'
import { CurrentRequester, type Requester, RequireScopes } from '#platform'
import { eventTypes } from '#room'
import { OptionalList, OptionalNumber, OptionalText, Text, usualLimit } from '../http/fields.js'
import { CommandWith, QueryWith } from '../http/messages.js'
import { FeedServices } from '../parts.js'
import { orProblem, type Refused } from '../http/refusals.js'
import { budgets, findOwn, mayUse, NameOf, presentConsumer, type PresentedConsumer, viewsOf, withWaiting } from './consumer-view.js'
import { maxCursor, PageBounds, placeOf } from './events.controller.js'
import { goneSignal, sendPage } from './send-page.js'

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
export class RegisterConsumerHandler implements ICommandHandler<RegisterConsumer> {
  constructor(private readonly feedServices: FeedServices) {}

  async execute({ given: { name, body, by } }: RegisterConsumer): Promise<'new' | 'same' | Refused> {
    const { consumers, feed } = this.feedServices
    const { from, types } = body
    const place = await placeOf(feed, from, 'from')
    if (isRefusal(place)) return place
    const verdict = await consumers.register({ name, from, cursor: place.cursor, types, createdBy: { ...by } })
    if (verdict === 'too-many' || verdict === 'too-many-of-one') return { refused: 'too-many-consumers', ofOne: verdict !== 'too-many' }
    const known = verdict === 'same' ? await consumers.find(name) : undefined
    return verdict === 'exists' || (known && !mayUse(known.registration, by)) ? { refused: 'consumer-exists', name } : verdict
  }
}

type MovedConsumer = Readonly<Record<'name' | 'position' | 'delivered', string>>

interface Move {
  readonly name: string
  /** `acknowledge`: all up to there is done with. `seek`: it reads on from there, forward or back. */
  readonly how: 'acknowledge' | 'seek'
  readonly to: string
  readonly by: Requester
}
class MoveConsumer extends CommandWith<Move, MovedConsumer | Refused> {}

@CommandHandler(MoveConsumer)
export class MoveConsumerHandler implements ICommandHandler<MoveConsumer> {
  constructor(private readonly feedServices: FeedServices) {}

  async execute({ given: { name, how, to, by } }: MoveConsumer): Promise<MovedConsumer | Refused> {
    const { consumers, feed } = this.feedServices
    const view = await findOwn('consumer', consumers, name, by)
    if (isRefusal(view)) return view
    const place = await placeOf(feed, to, how === 'seek' ? 'to' : 'cursor')
    if (isRefusal(place)) return place
    const moved = await consumers[how](name, place)
    return moved.ok ? { name, position: moved.acked, delivered: moved.delivered } : toRefusal(moved.problem, name)
  }
}

class RemoveConsumer extends CommandWith<{ name: string; by: Requester }, Refused | undefined> {}

@CommandHandler(RemoveConsumer)
export class RemoveConsumerHandler implements ICommandHandler<RemoveConsumer> {
  constructor(private readonly feedServices: FeedServices) {}

  async execute({ given: { name, by } }: RemoveConsumer): Promise<Refused | undefined> {
    const { consumers } = this.feedServices
    const view = await findOwn('consumer', consumers, name, by)
    if (isRefusal(view)) return view
    return (await consumers.remove(name, { ...by })) ? undefined : { refused: 'unknown-consumer', name }
  }
}

const toRefusal = (problem: Extract<Moved, { ok: false }>['problem'], name: string): Refused => {
  switch (problem) {
    case 'unknown':
      return { refused: 'unknown-consumer', name }
    case 'backwards':
    case 'beyond-delivery':
      return { refused: `ack-${problem}` }
    default:
      return { refused: 'bad-place', field: 'position', problem }
  }
}

export class ConsumersQuery {
  @OptionalNumber(1, 500, 'Items in the answer, 1 to 500; default 50.') limit?: number
  @OptionalText(maxCursor, 'nextCursor of the page before.') cursor?: string
}

/** A page of the consumers, or webhooks, that a credential may use. */
export const pageByName = (all: readonly Registration[], { limit = usualLimit, cursor }: ConsumersQuery, by: Requester) => {
  const [after] = cursor === undefined ? [''] : (decodeCursor(cursor, ['text']) ?? [])
  if (after === undefined) return { refused: 'bad-cursor' } as const
  const rest = all.filter((one) => one.name > after && mayUse(one, by))
  const registrations = rest.slice(0, limit)
  return { registrations, nextCursor: rest.length > limit ? encodeCursor(registrations.at(-1)!.name) : null }
}

class ListConsumers extends QueryWith<{ query: ConsumersQuery; by: Requester }, Page<PresentedConsumer> | Refused> {}

@QueryHandler(ListConsumers)
export class ListConsumersHandler implements IQueryHandler<ListConsumers> {
  constructor(private readonly feedServices: FeedServices) {}

  async execute({ given: { query, by } }: ListConsumers): Promise<Page<PresentedConsumer> | Refused> {
    const { consumers, feed } = this.feedServices
    const page = pageByName(await consumers.list(), query, by)
    if (isRefusal(page)) return page
    const views = await viewsOf(consumers, page.registrations)
    return { items: (await withWaiting(feed, views, budgets.many)).map(presentConsumer), nextCursor: page.nextCursor }
  }
}

class FindConsumer extends QueryWith<{ name: string; by: Requester }, PresentedConsumer | Refused> {}

@QueryHandler(FindConsumer)
export class FindConsumerHandler implements IQueryHandler<FindConsumer> {
  constructor(private readonly feedServices: FeedServices) {}

  async execute({ given: { name, by } }: FindConsumer): Promise<PresentedConsumer | Refused> {
    const { consumers, feed } = this.feedServices
    const view = await findOwn('consumer', consumers, name, by)
    if (isRefusal(view)) return view
    const [located] = await withWaiting(feed, [view], budgets.one)
    return presentConsumer(located!)
  }
}

interface Reading {
  readonly name: string
  readonly query: PageBounds
  readonly by: Requester
  readonly gone: AbortSignal
}
class ReadConsumerEvents extends QueryWith<Reading, EventsPage | Refused> {}

/** Events behind what a consumer has acknowledged. That they are given out is recorded before they are. */
@QueryHandler(ReadConsumerEvents)
export class ReadConsumerEventsHandler implements IQueryHandler<ReadConsumerEvents> {
  constructor(private readonly feedServices: FeedServices) {}

  async execute({ given: { name, query, by, gone } }: ReadConsumerEvents): Promise<EventsPage | Refused> {
    const { consumers, feed } = this.feedServices
    const view = await findOwn('consumer', consumers, name, by)
    if (isRefusal(view)) return view
    const { registration, progress } = view
    const from = await placeOf(feed, progress.acked, 'position')
    if (isRefusal(from)) return from
    const { limit = usualLimit, wait = 0 } = query
    const page = await feed.page({ from, filter: { types: registration.types }, limit, waitMs: wait * 1000, signal: gone })
    if (page.place.position <= from.position) return page
    const moved = await consumers.delivering(name, page.place, from)
    return moved.ok ? page : toRefusal(moved.problem, name)
  }
}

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
  async listConsumers(@Query() query: ConsumersQuery, @CurrentRequester() by: Requester) {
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
