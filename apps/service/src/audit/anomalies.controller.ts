import { Body, Controller, Get, Param, Post, Query } from '@nestjs/common'
import { CommandBus, CommandHandler, type ICommandHandler, type IQueryHandler, QueryBus, QueryHandler } from '@nestjs/cqrs'
import { ApiOperation, ApiTags, IntersectionType } from '@nestjs/swagger'
import { type AnomaliesFound, isRefusal, type Refusal } from '#ledger'
import { CurrentRequester, type Requester, RequireScopes } from '#platform'
import { type AnomalyKind, anomalyKinds, earlierKinds, type Review, roomIdOf, roomPrefix, usualLateMs } from '#room'
import {
  Ids,
  OptionalBoolean,
  OptionalChoice,
  OptionalChoices,
  OptionalList,
  OptionalNumber,
  OptionalText,
  OptionalTime,
  PageQuery,
  Text,
  usualLimit,
} from '../http/fields.js'
import type { IndexLag } from '../health/lag.js'
import { CommandWith, QueryWith } from '../http/messages.js'
import { Audit, Rooms } from '../parts.js'
import { orProblem, type Refused } from '../http/refusals.js'
import { findKept } from './tree.js'

/** Milliseconds. */
const maxLateMs = 366 * 24 * 3600 * 1000
const maxIndexingMs = 5_000

class AnomalyFilters {
  @OptionalChoices(anomalyKinds, 'Kinds of anomaly; default: all', earlierKinds) kind?: string[]
  @OptionalText(48, 'This room alone; 404 when the ledger does not know it.') roomId?: string
  @OptionalBoolean('Whether somebody has written a review; default: both.') reviewed?: boolean
  @OptionalTime('Known at or after this time: `knownAt` of the items.') since?: string
  @OptionalNumber(0, maxLateMs, 'Milliseconds a callback may take from the happening to the receipt; default 60000.') lateMs?: number
}
class AnomaliesQuery extends IntersectionType(PageQuery, AnomalyFilters) {}
class ListAnomalies extends QueryWith<AnomaliesQuery, (AnomaliesFound & IndexLag) | Refusal> {}

@QueryHandler(ListAnomalies)
export class ListAnomaliesHandler implements IQueryHandler<ListAnomalies> {
  constructor(
    private readonly audit: Audit,
    private readonly rooms: Rooms,
  ) {}

  async execute({ given }: ListAnomalies): Promise<(AnomaliesFound & IndexLag) | Refusal> {
    const { kind: kinds, lateMs = usualLateMs, limit = usualLimit, minPosition, ...filter } = given
    const behind = await this.rooms.fresh('directory', minPosition)
    if (behind) return behind
    const page = await this.audit.anomalies({ ...filter, kinds, lateMs, limit })
    return isRefusal(page) ? page : { ...page, ...(await this.rooms.indexLag()) }
  }
}

/** How many anomalies nobody has written a review for. */
interface OpenAnomalies {
  readonly open: number
}
class CountOpenAnomalies extends QueryWith<object, OpenAnomalies> {}

@QueryHandler(CountOpenAnomalies)
export class CountOpenAnomaliesHandler implements IQueryHandler<CountOpenAnomalies> {
  constructor(private readonly rooms: Rooms) {}

  async execute(): Promise<OpenAnomalies> {
    const found = this.rooms.directory.listAnomalies({ reviewed: false, limit: 1 })
    return { open: isRefusal(found) ? 0 : Object.values(found.total).reduce((sum, count) => sum + count, 0) }
  }
}

const noteRule = 'What was found. At most 500 characters.'

class ReviewBody {
  @Text(500, noteRule) note: string
  @OptionalChoice(anomalyKinds, 'Kind of the anomaly, where the event shows several; default: all of them.') kind?: AnomalyKind
}
class ReviewsBody {
  @Text(500, noteRule) note: string
  @Ids('The odd events of the anomalies: the last of their `eventIds`.') eventIds: string[]
  @OptionalList(anomalyKinds, 'Kinds of the anomalies, where an event shows others too; default: all of them.') kinds?: AnomalyKind[]
}
class ReviewAnomalies extends CommandWith<ReviewsBody & { by: Requester }, readonly Review[] | Refused> {}

/** An anomaly is named by its odd event: the last of its `eventIds`. */
@CommandHandler(ReviewAnomalies)
export class ReviewAnomaliesHandler implements ICommandHandler<ReviewAnomalies> {
  constructor(
    private readonly audit: Audit,
    private readonly rooms: Rooms,
  ) {}

  async execute({ given: { eventIds, ...given } }: ReviewAnomalies): Promise<readonly Review[] | Refused> {
    const events = []
    for (const eventId of new Set(eventIds)) {
      const event = await findKept(this.audit, eventId)
      if (isRefusal(event)) return event
      if (!event.stream.startsWith(roomPrefix)) return { refused: 'no-anomaly', eventId }
      events.push({ roomId: roomIdOf(event.stream), eventId })
    }
    // A late callback that is named may have been listed with any `lateMs`.
    const lateMs = given.kinds?.includes('late-callback') ? 0 : usualLateMs
    const reviews = await this.audit.review({ ...given, events, lateMs })
    // The list that is read next shows them.
    await this.rooms.directory.catchUp(maxIndexingMs)
    return reviews
  }
}

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/anomalies')
export class AnomaliesController {
  constructor(
    private readonly queries: QueryBus,
    private readonly commands: CommandBus,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'What in the record needs an explanation, each with the ids of the events that show it',
    description:
      'The newest first, by `knownAt`; `total` counts all that match. With another `lateMs` than 60000 and no `roomId`, rooms are read one by one, by id: without `total`, and an answer may hold few items, or none, and still have a `nextCursor`. Go on until that is null.',
  })
  async listAnomalies(@Query() query: AnomaliesQuery) {
    return orProblem(await this.queries.execute(new ListAnomalies(query)))
  }

  @Get('open')
  @ApiOperation({
    summary: 'How many anomalies nobody has reviewed',
    description: 'For a menu that shows the number: this call is not recorded in the access log.',
  })
  countOpenAnomalies() {
    return this.queries.execute(new CountOpenAnomalies({}))
  }

  @Post('reviews')
  @ApiOperation({
    summary: 'Write down one note for many anomalies',
    description: 'As for one; all of them get it, or none. Sent again, it is there once.',
  })
  async reviewAnomalies(@Body() body: ReviewsBody, @CurrentRequester() by: Requester) {
    return { items: orProblem(await this.commands.execute(new ReviewAnomalies({ ...body, by }))) }
  }

  @Post(':eventId/reviews')
  @ApiOperation({
    summary: 'Write down that an anomaly was looked at, and what was found',
    description:
      'The anomaly is named by its odd event, the last of its `eventIds`. The review is kept for good (`AnomalyReviewed` in the stream of the room), and the list of anomalies shows it.',
  })
  async reviewAnomaly(@Param('eventId') eventId: string, @Body() { note, kind }: ReviewBody, @CurrentRequester() by: Requester) {
    const given = { note, eventIds: [eventId], ...(kind && { kinds: [kind] }), by }
    return orProblem(await this.commands.execute(new ReviewAnomalies(given)))[0]!
  }
}
