import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { writeCsvTable, type CsvColumns } from '#formats'
import type { IndexedOwnerChange, RoomIndex } from '#index'
import { isRefusal } from '#ledger'
import { formatReasonCell } from '#room'
import { validateTimeRange } from '../../common/dto/time-range.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { readAllPages } from '../../common/streaming/read-all-pages.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import type { ListOwnerChangesDto } from './list-owner-changes.dto.js'

const columns: CsvColumns<IndexedOwnerChange> = {
  at: ({ at }) => at,
  roomId: ({ roomId }) => roomId,
  roomName: ({ roomName }) => roomName,
  life: ({ life }) => life,
  from: ({ from }) => from,
  to: ({ to }) => to,
  link: ({ link }) => link,
  since: ({ since }) => since,
  sinceAfter: ({ sinceWithin }) => sinceWithin?.after,
  sinceBy: ({ sinceWithin }) => sinceWithin?.by,
  until: ({ until }) => until,
  untilAfter: ({ untilWithin }) => untilWithin?.after,
  untilBy: ({ untilWithin }) => untilWithin?.by,
  timeSource: ({ timeSource }) => timeSource,
  source: ({ source }) => source,
  imported: ({ imported }) => imported ?? false,
  actorKind: ({ actor }) => actor.kind,
  actorId: ({ actor }) => actor.id,
  requestedBy: ({ requestedBy }) => requestedBy?.id,
  onBehalfOf: ({ requestedBy }) => requestedBy?.onBehalfOf,
  reason: formatReasonCell,
  operationId: ({ operationId }) => operationId,
  attribution: ({ attribution }) => attribution,
  late: ({ late }) => late,
  recordedAt: ({ recordedAt }) => recordedAt,
  eventId: ({ eventId }) => eventId,
  lastKnownOwner: ({ lastKnownOwner }) => lastKnownOwner,
  requestedByName: ({ requestedBy }) => requestedBy?.name,
  initiator: ({ initiator }) => initiator,
  possible: ({ possible }) => possible ?? false,
}

/** Returns the lines of a CSV file with all matching owner changes. */
export class ExportOwnerChangesQuery extends Query<AsyncGenerator<string> | ApiErrorResult> {
  constructor(readonly options: ListOwnerChangesDto) {
    super()
  }
}

@QueryHandler(ExportOwnerChangesQuery)
export class ExportOwnerChangesHandler implements IQueryHandler<ExportOwnerChangesQuery> {
  constructor(@Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex) {}

  async execute({ options }: ExportOwnerChangesQuery): Promise<AsyncGenerator<string> | ApiErrorResult> {
    const { bom, ids, cursor, count: _count, limit: _limit, ...filter } = options
    const rows = validateTimeRange(filter) ?? readAllPages((page) => this.roomIndex.listOwnerChanges({ ...filter, ...page }), { cursor })
    return isRefusal(rows) ? rows : writeCsvTable(columns, rows, { bom, ids })
  }
}
