import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import { mapWithoutBlocking } from '#async'
import { type AuditLog, readRestores } from '#audit'
import type { RoomIndex } from '#index'
import {
  getTimelineKnownAt,
  hasVendorRejection,
  isRefusal,
  readRoomLifeEnds,
  readOwnerAt,
  readOwnerPage,
  readRoomAsOf,
  type RoomLifeEnd,
  type RoomLedger,
  type RoomTimeline,
} from '#ledger'
import { Coverage, getTrailEnd, getTrailSpan, readCheckedLookupSpan } from '#ledger/coverage'
import type { Requester } from '#platform'
import {
  addMilliseconds,
  formatCredential,
  getBroadcastFigures,
  isImported,
  isNotableGap,
  isResolved,
  maxTimestamp,
  type Broadcast,
  type GapSpan,
  type Life,
  type PointInTimeFilter,
} from '#room'
import type { EventStore } from '#store'
import type { ApiErrorResult } from '../../../common/errors/refusals.js'
import { Clock } from '../../../infrastructure/clock.js'
import { AUDIT_LOG, EVENT_STORE, ROOM_INDEX, ROOM_LEDGER } from '../../../infrastructure/tokens.js'
import { presentRoomAsOf } from '../../../common/room.presenter.js'
import { CheckpointsService, isSigningSuspended } from '../../proofs/checkpoints.service.js'
import { findBroadcast } from '../../find-broadcast.js'
import type { OwnerReportDto } from './owner-report.dto.js'
import { describeOwner } from '../owner-sentence.js'
import { getPresentTime } from '../present-time.js'
import { renderOwnerReport, type ReportPage } from './owner-report.js'
import { createTimeFormatter } from '../time-formatter.js'
import { checkRoomId } from '../../validation.js'

export class GetOwnerReportQuery extends Query<ReportPage | ApiErrorResult> {
  constructor(
    readonly lookup: OwnerReportDto,
    readonly requester: Requester,
    /** The retention cutoff, if the report covers time before it. */
    readonly expiredBefore?: string,
  ) {
    super()
  }
}

@QueryHandler(GetOwnerReportQuery)
export class GetOwnerReportHandler implements IQueryHandler<GetOwnerReportQuery> {
  constructor(
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
    @Inject(AUDIT_LOG) private readonly auditLog: AuditLog,
    @Inject(EVENT_STORE) private readonly store: EventStore,
    private readonly checkpoints: CheckpointsService,
    private readonly coverage: Coverage,
    private readonly clock: Clock,
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
  ) {}

  async execute({ lookup, requester, expiredBefore }: GetOwnerReportQuery): Promise<ReportPage | ApiErrorResult> {
    const { roomId, zone = 'UTC', life, ...standpoint } = lookup
    const refusal = checkRoomId(roomId)
    if (refusal) {
      return refusal
    }
    const broadcast = life === undefined ? undefined : await findBroadcast(this.roomIndex, roomId, life, this.clock.vendor.now())
    if (broadcast && isRefusal(broadcast)) {
      return broadcast
    }
    const at = standpoint.at ?? (broadcast && findLastMoment(broadcast))
    const asOf = { ...standpoint, ...(at !== undefined && { at }) }
    const content = await this.ledger.queryTimeline(roomId, (timeline) => readReportContent(timeline, asOf, this.ledger, this.clock))
    if (isRefusal(content)) {
      return content
    }
    if (life !== undefined && (standpoint.at ?? standpoint.knownAt) !== undefined && content.room.life !== life) {
      const field = standpoint.at === undefined ? 'knownAt' : 'at'
      return { refused: 'bad-field', field, message: `is in broadcast ${content.room.life}, but life is ${life}` }
    }
    // Sign after loading the room, so that the checkpoint covers every event in the report.
    const checkpoint = await this.checkpoints.signNow()
    if (isRefusal(checkpoint) && !isSigningSuspended(checkpoint)) {
      return checkpoint
    }

    const { room, trail, ownership, ends, lastRecordedAt, generatedAt, lookupSpan, trailSpan } = content
    const isNotable = (gap: GapSpan): boolean => isNotableGap(gap, Date.parse(asOf.at ?? generatedAt))
    const trailGaps = this.coverage.findGaps(trailSpan).filter((gap) => isNotable(gap) || isResolved(gap))
    const lookupGaps = this.coverage.findGaps(lookupSpan).filter(isNotable)
    const { since } = this.coverage
    return renderOwnerReport({
      ...asOf,
      ...trail,
      room,
      life,
      figures: broadcast && getBroadcastFigures(broadcast),
      evidence: ownership.evidence,
      expiredBefore,
      coverageGaps: await this.coverage.describeGaps(trailGaps),
      coverageSince: since !== null && trailSpan.from < Date.parse(since) ? since : undefined,
      owners: await mapWithoutBlocking(trail.items, (item) => this.withLogIndex(item)),
      sentence: describeOwner(ownership, { roomId, ...asOf, gaps: lookupGaps }, createTimeFormatter(zone)),
      ends: await mapWithoutBlocking(ends, (row) => ({ ...row, destroyed: row.destroyed && this.withLogIndex(row.destroyed) })),
      lastRecordedAt,
      zone,
      checkpoint: isRefusal(checkpoint) ? undefined : checkpoint.note,
      restores: await readRestores(this.store),
      generatedAt,
      generatedFor: requester.onBehalfOf === undefined ? formatCredential(requester) : `${requester.id} for ${requester.onBehalfOf}`,
    })
  }

  private withLogIndex<Row extends { readonly eventId: string }>(row: Row): Row & { readonly index: number | undefined } {
    return { ...row, index: this.auditLog.indexOf(row.eventId) }
  }
}

/** Returns the last millisecond in which an ended broadcast is known to have been live. */
const findLastMoment = ({ status, startedAt, startedWithin, endedAt, endedWithin }: Broadcast): string | undefined =>
  status === 'live'
    ? undefined
    : maxTimestamp(startedAt ?? startedWithin!.by, endedAt ? addMilliseconds(endedAt, -1) : (endedWithin!.after ?? ''))

/** Reads everything that the report shows about a room. Events recorded after `knownAt` are ignored. */
const readReportContent = async (current: RoomTimeline, asOf: PointInTimeFilter, { unchangedChecks }: RoomLedger, clock: Clock) => {
  const generatedAt = new Date().toISOString()
  const timeline = await getTimelineKnownAt(current, asOf.knownAt)
  const room = await presentRoomAsOf(timeline, asOf)
  if (isRefusal(room)) {
    return room
  }
  // Include owner changes after the requested time. Otherwise, a past owner would be shown as "still owner".
  const trail = await readOwnerPage(timeline, {})
  if (isRefusal(trail)) {
    return trail
  }
  const { life: latestLife } = (await readRoomAsOf(timeline, { knownAt: asOf.knownAt })).state
  return {
    room,
    trail,
    lookupSpan: await readCheckedLookupSpan(timeline, { at: asOf.at, now: generatedAt }, unchangedChecks),
    trailSpan: getTrailSpan(timeline, maxTimestamp(getTrailEnd(latestLife, generatedAt), asOf.at ?? '')),
    ownership: await readOwnerAt(timeline, asOf.at ?? getPresentTime(clock, current)),
    ends: await mapWithoutBlocking(await readRoomLifeEnds(timeline), (end) => toEndRow(timeline, end, latestLife)),
    // A command's rejection can follow the last fact, and still decide who caused that fact.
    lastRecordedAt: timeline.segments.map(({ lastRecordedAt }) => lastRecordedAt).reduce(maxTimestamp),
    generatedAt,
  }
}

const toEndRow = (timeline: RoomTimeline, { life, end, lastFact }: RoomLifeEnd, latestLife: Life | undefined) => {
  const { id: eventId, type, data, metadata } = lastFact
  if (type !== 'RoomDestroyed') {
    return { life, end, destroyed: undefined }
  }
  // If polling the vendor revealed that the room was destroyed, a later callback may have reported the cause.
  const cause = data.cause ?? (latestLife?.life === life ? latestLife.destroyCause : null)
  const imported = isImported(lastFact) || undefined
  const isCommandRejected = metadata.source === 'callback' && hasVendorRejection(timeline, metadata.operationId)
  const request = isCommandRejected ? {} : timeline.operations.getAttribution(metadata.operationId)
  return { life, end, destroyed: { ...metadata, imported, ...request, eventId, cause } }
}
