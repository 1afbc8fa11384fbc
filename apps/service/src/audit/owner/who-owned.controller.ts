import { Controller, Get, Header, Headers, Query } from '@nestjs/common'
import { type IQueryHandler, QueryBus, QueryHandler } from '@nestjs/cqrs'
import { ApiHeader, ApiOperation, ApiProperty, ApiTags } from '@nestjs/swagger'
import { IsString, MaxLength } from 'class-validator'
import { RequireScopes } from '#platform'
import { type Interval, type OwnerAnswer, whoOwned } from '#room'
import { TimeZone } from '../../http/fields.js'
import { QueryWith } from '../../http/messages.js'
import { Rooms } from '../../parts.js'
import { orProblem, type Refused } from '../../http/refusals.js'
import { checkRoomId } from '../../http/path-parameter.js'
import { TwoTimes } from '../../rooms/rooms.js'
import { timesIn } from '../report/report-times.js'
import { type Language, ownerSentence } from './owner-sentence.js'

class WhoOwnedQuery extends TwoTimes {
  @ApiProperty({ description: 'The room.' }) @IsString() @MaxLength(48) roomId!: string
  @TimeZone('The time zone of the times in the sentences') zone?: string
}

interface KnownThen {
  /** `null`: not known, or the room had none. */
  readonly owner: string | null
  /** Possible owners. Never complete: where one change was not reported, there may have been several. */
  readonly candidates?: readonly string[]
  readonly sentence: string
}

/** The owner of a room at a time. `since` and `until` are those of the owner's whole time, as known now. */
interface OwnerAtTime extends KnownThen, Interval {
  readonly roomId: string
  readonly at: string
  /** Ids of the events that the answer rests on. */
  readonly evidence: readonly string[]
  /** The answer that the ledger would have given at that time, or at `knownAt`. */
  readonly knownThen: KnownThen
}

class WhoOwned extends QueryWith<{ query: WhoOwnedQuery; language: Language }, OwnerAtTime | Refused> {}

@QueryHandler(WhoOwned)
export class WhoOwnedHandler implements IQueryHandler<WhoOwned> {
  constructor(private readonly rooms: Rooms) {}

  async execute({ given: { query, language } }: WhoOwned): Promise<OwnerAtTime | Refused> {
    const { roomId, zone = 'UTC' } = query
    const message = checkRoomId(roomId)
    if (message !== undefined) return { refused: 'bad-field', field: 'roomId', message }
    const at = query.at ?? new Date().toISOString()
    const knownAt = query.knownAt ?? at
    const { sorted } = await this.rooms.ledger.load(roomId)
    const time = timesIn(zone)
    const [now, then] = [whoOwned(sorted, { at }), whoOwned(sorted, { at, knownAt })]
    return {
      roomId,
      at,
      ...said(now),
      ...boundsIn(now),
      sentence: ownerSentence(now, { roomId, at: query.at }, time, language),
      evidence: now.evidence,
      knownThen: { ...said(then), sentence: ownerSentence(then, { roomId, at, knownAt }, time, language) },
    }
  }
}

const said = (answer: OwnerAnswer): Omit<KnownThen, 'sentence'> => ({
  owner: answer.is === 'owned' ? answer.owner : null,
  ...('candidates' in answer && { candidates: answer.candidates }),
})

/** Of an owner who is not known, the time in which it may have changed. */
const boundsIn = (answer: OwnerAnswer): Interval => {
  if (answer.is === 'owned') {
    const { since, sinceWithin, until, untilWithin } = answer
    return { since, ...(sinceWithin && { sinceWithin }), until, ...(untilWithin && { untilWithin }) }
  }
  if (!('by' in answer)) return { since: null, until: null }
  const within = { after: answer.after, by: answer.by }
  return answer.is === 'uncertain'
    ? { since: null, sinceWithin: within, until: null, untilWithin: within }
    : { since: null, until: null, untilWithin: within }
}

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/owner')
export class WhoOwnedController {
  constructor(private readonly queries: QueryBus) {}

  @Get()
  @Header('Vary', 'Accept-Language')
  @ApiHeader({ name: 'Accept-Language', required: false, description: 'The language of the sentences: en (default) or zh.' })
  @ApiOperation({
    summary: 'Who owned a room at a time, as a sentence and with the events that say so',
    description:
      "As known now: the end of an owner's time is told also where it came after the time asked about. An unknown room is an answer, not an error.",
  })
  async findOwner(@Query() query: WhoOwnedQuery, @Headers('accept-language') accepted = '') {
    const language = /^\s*zh\b/i.test(accepted) ? 'zh' : 'en'
    return orProblem(await this.queries.execute(new WhoOwned({ query, language })))
  }
}
