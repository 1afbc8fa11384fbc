import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import type { AuditLog } from '#audit'
import { createRequestLookup, isRefusal, buildOwnerPage, type RoomLedger } from '#ledger'
import type { Requester } from '#platform'
import { getRoomStateAsOf, groupByRoomLife, summarizeFact, buildRoomTimeline, type RoomState, toOwnerTrailEntry, findOwnerAt } from '#room'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { AUDIT_LOG, ROOM_LEDGER } from '../../infrastructure/tokens.js'
import { roomAsOf } from '../../common/room.presenter.js'
import { CheckpointsService } from '../checkpoints.service.js'
import type { OwnerLookupDto } from '../dto/owner-lookup.dto.js'
import { describeOwner } from '../owner-sentence.js'
import { renderOwnerReport, type ReportPage } from '../report/owner-report.js'
import type { RoomDestroyedRow } from '../report/report-rows.js'
import { createTimeFormatter } from '../time-formatter.js'
import { checkRoomId } from '../validation.js'

export class GetOwnerReportQuery extends Query<ReportPage | ApiErrorResult> {
  constructor(
    readonly lookup: OwnerLookupDto,
    readonly requester: Requester,
  ) {
    super()
  }
}

@QueryHandler(GetOwnerReportQuery)
export class GetOwnerReportHandler implements IQueryHandler<GetOwnerReportQuery> {
  constructor(
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
    @Inject(AUDIT_LOG) private readonly auditLog: AuditLog,
    private readonly checkpoints: CheckpointsService,
  ) {}

  async execute({ lookup, requester }: GetOwnerReportQuery): Promise<ReportPage | ApiErrorResult> {
    const { roomId, zone = 'UTC', ...asOf } = lookup
    const { at, knownAt } = asOf
    const refusal = checkRoomId(roomId)
    if (refusal) {
      return refusal
    }
    const currentState = await this.ledger.load(roomId)
    const room = roomAsOf(roomId, currentState, asOf)
    if (isRefusal(room)) {
      return room
    }
    // Include owner changes after the requested time. Otherwise, a past owner would be shown as "still owner".
    const trail = buildOwnerPage(roomId, currentState, currentState.facts.map(toOwnerTrailEntry), { knownAt })
    if (isRefusal(trail)) {
      return trail
    }
    // Sign after loading the room, so that the checkpoint covers every event in the report.
    const checkpoint = await this.checkpoints.signNow()
    if (isRefusal(checkpoint)) {
      return checkpoint
    }

    const generatedAt = new Date().toISOString()
    const ownership = findOwnerAt(currentState.facts, { ...asOf, at: at ?? generatedAt }, currentState.emptied)
    return renderOwnerReport({
      ...asOf,
      ...trail,
      room,
      owners: trail.items.map((item) => ({ ...item, index: this.auditLog.indexOf(item.eventId) })),
      sentence: describeOwner(ownership, { roomId, ...asOf }, createTimeFormatter(zone)),
      ends: this.buildEndRows(currentState, knownAt),
      lastRecordedAt: findLastRecordedAt(currentState, knownAt),
      zone,
      checkpoint: checkpoint.note,
      generatedAt,
      generatedFor: requester.onBehalfOf === undefined ? requester.id : `${requester.id} for ${requester.onBehalfOf}`,
    })
  }

  /** Returns one report row for each time the room was destroyed. Events recorded after `knownAt` are ignored. */
  private buildEndRows(currentState: RoomState, knownAt: string | undefined): readonly RoomDestroyedRow[] {
    const { facts, life: latestLife } = getRoomStateAsOf(currentState, { knownAt }).state
    const findRequestOf = createRequestLookup(currentState)
    return groupByRoomLife(buildRoomTimeline(facts, summarizeFact, currentState.emptied)).flatMap(
      ({ life, end, placed }): readonly RoomDestroyedRow[] => {
        if (!end) {
          return []
        }
        const { id: eventId, type, data, metadata } = placed.at(-1)!.fact
        if (type !== 'RoomDestroyed') {
          return [{ life, end, destroyed: undefined }]
        }
        // If the destruction was discovered by polling the vendor, its cause may have arrived later in a callback.
        const cause = data.cause ?? (latestLife?.life === life ? latestLife.destroyCause : null)
        const index = this.auditLog.indexOf(eventId)
        return [{ life, end, destroyed: { ...metadata, ...findRequestOf(metadata.operationId), eventId, index, cause } }]
      },
    )
  }
}

/** Returns the time at which the room's latest event was recorded, as of `knownAt`. Requires at least one event recorded by then. */
const findLastRecordedAt = ({ facts }: RoomState, knownAt: string | undefined): string => {
  const recordedTimes = facts.map(({ metadata }) => metadata.recordedAt).filter((time) => knownAt === undefined || time <= knownAt)
  return recordedTimes.toSorted().at(-1)!
}
