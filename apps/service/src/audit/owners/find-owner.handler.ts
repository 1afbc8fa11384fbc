import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import {
  getTimelineKnownAt,
  readCitedOwners,
  readOwnerAt,
  readRoomAsOf,
  type OwnersPage,
  type RetentionService,
  type RoomLedger,
  type RoomTimeline,
} from '#ledger'
import { Coverage, readCheckedLookupSpan } from '#ledger/coverage'
import { Inbox } from '#ledger/inbox'
import { isNotableGap, type TimeInterval, type OwnerLookupResult } from '#room'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { RETENTION } from '../../erasure/tokens.js'
import { Clock } from '../../infrastructure/clock.js'
import { ROOM_LEDGER } from '../../infrastructure/tokens.js'
import type { OwnerLookupDto } from './owner-lookup.dto.js'
import { describeOwner, type Language } from './owner-sentence.js'
import { createTimeFormatter } from './time-formatter.js'
import { checkRoomId } from '../validation.js'
import { getPresentTime } from './present-time.js'

/** @schemaName KnownThen */
export interface OwnerSummary {
  /** Null if the owner is not known, or if the room had no owner. */
  readonly owner: string | null
  /** Possible owners. The list may be incomplete, because any number of owner changes could have gone unreported. */
  readonly candidates?: readonly string[]
  readonly sentence: string
}

/**
 * The owner of a room at a point in time. `since` and `until` are the start and end of that ownership, based on all events recorded so far.
 */
export interface OwnerAtTime extends OwnerSummary, TimeInterval {
  readonly roomId: string
  readonly at: string
  /** The name that the room had at that time, or null if it is unknown. */
  readonly roomName: string | null
  /** The IDs of the events that the result is based on. */
  readonly evidence: readonly string[]
  /** The items of the owner trail that those events produced, with who made each change and why. */
  readonly owners: OwnersPage['items']
  /** Present if any of the evidence came from an imported file. An import is only as trustworthy as its file. */
  readonly imported?: true
  /** The owner, based only on events recorded at or before `knownAt`. By default, `knownAt` is the queried time. */
  readonly knownThen: OwnerSummary
}

export class FindOwnerQuery extends Query<OwnerAtTime | ApiErrorResult> {
  constructor(
    readonly lookup: OwnerLookupDto,
    readonly language: Language,
  ) {
    super()
  }
}

@QueryHandler(FindOwnerQuery)
export class FindOwnerHandler implements IQueryHandler<FindOwnerQuery> {
  constructor(
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
    @Inject(RETENTION) private readonly retention: RetentionService,
    private readonly coverage: Coverage,
    private readonly inbox: Inbox,
    private readonly clock: Clock,
  ) {}

  async execute({ lookup, language }: FindOwnerQuery): Promise<OwnerAtTime | ApiErrorResult> {
    const { roomId, zone = 'UTC' } = lookup
    const refusal = checkRoomId(roomId)
    if (refusal) {
      return refusal
    }
    const now = new Date().toISOString()
    const knownAt = lookup.knownAt ?? lookup.at ?? now
    const inboxBacklog = this.inbox.backlog.waiting || undefined
    const { at, room, span, knownNow, owners, knownThen } = await this.ledger.queryTimeline(roomId, async (timeline) => {
      const at = lookup.at ?? getPresentTime(this.clock, timeline)
      return {
        at,
        room: timeline.room.life && (await readRoomAsOf(timeline, { at })),
        span: await readCheckedLookupSpan(timeline, { at: lookup.at, now }, this.ledger.unchangedChecks),
        ...(await readOwnerWithTrail(timeline, at)),
        knownThen: await readOwnerAt(await getTimelineKnownAt(timeline, knownAt), at),
      }
    })
    const isNameUncertain = room?.uncertain.some(({ field }) => field === 'roomName')
    const expiredBefore = this.retention.expiredBefore()
    const gaps = this.coverage.findGaps(span).filter((gap) => isNotableGap(gap, Date.parse(at)))
    const formatTimes = createTimeFormatter(zone)
    return {
      roomId,
      at,
      roomName: isNameUncertain ? null : (room?.state.life?.info.roomName ?? null),
      ...presentOwner(knownNow),
      ...presentInterval(knownNow),
      sentence: describeOwner(knownNow, { roomId, at: lookup.at, expiredBefore, gaps, inboxBacklog }, formatTimes, language),
      evidence: knownNow.evidence,
      owners,
      imported: knownNow.imported,
      knownThen: {
        ...presentOwner(knownThen),
        sentence: describeOwner(knownThen, { roomId, at, knownAt, expiredBefore, gaps }, formatTimes, language),
      },
    }
  }
}

const readOwnerWithTrail = async (timeline: RoomTimeline, at: string) => {
  const knownNow = await readOwnerAt(timeline, at)
  return { knownNow, owners: await readCitedOwners(timeline, at, knownNow.evidence) }
}

const presentOwner = (ownership: OwnerLookupResult): Omit<OwnerSummary, 'sentence'> => ({
  owner: ownership.is === 'owned' ? ownership.owner : null,
  ...('candidates' in ownership && { candidates: ownership.candidates }),
})

/** Returns the ownership period. If the owner is unknown, returns the time range in which the owner may have changed. */
const presentInterval = (ownership: OwnerLookupResult): TimeInterval => {
  if (ownership.is === 'owned') {
    const { since, sinceWithin, until, untilWithin } = ownership
    return { since, ...(sinceWithin && { sinceWithin }), until, ...(untilWithin && { untilWithin }) }
  }
  if (!('by' in ownership)) {
    return { since: null, until: null }
  }
  const bounds = { after: ownership.after, by: ownership.by }
  if (ownership.is === 'uncertain') {
    return { since: null, sinceWithin: bounds, until: null, untilWithin: bounds }
  }
  return { since: null, until: null, untilWithin: bounds }
}
