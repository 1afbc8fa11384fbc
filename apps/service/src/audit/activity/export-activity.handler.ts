import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { writeCsvTable, type CsvColumns } from '#formats'
import type { ActivityItem, RoomIndex } from '#index'
import { isRefusal } from '#ledger'
import { formatReasonCell } from '#room'
import { validateTimeRange } from '../../common/dto/time-range.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { readAllPages } from '../../common/streaming/read-all-pages.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import type { ListActivityDto } from './list-activity.dto.js'

const buildColumns = (person: string): CsvColumns<ActivityItem> => ({
  at: ({ at }) => at,
  roomId: ({ roomId }) => roomId,
  type: ({ type }) => type,
  eventId: ({ eventId }) => eventId,
  role: ({ role }) => role,
  operationId: ({ operationId }) => operationId,
  status: ({ status }) => status,
  reason: formatReasonCell,
  imported: ({ imported }) => imported ?? false,
  person: () => person,
  newOwner: ({ newOwner }) => newOwner,
  requestedBy: ({ requestedBy }) => requestedBy?.id,
  onBehalfOf: ({ requestedBy }) => requestedBy?.onBehalfOf,
  requestedByName: ({ requestedBy }) => requestedBy?.name,
  call: ({ call }) => call,
  doubtful: ({ doubtful }) => doubtful ?? false,
  webhook: ({ webhook }) => webhook,
})

/** Returns the lines of a CSV file with all matching actions. */
export class ExportActivityQuery extends Query<AsyncGenerator<string> | ApiErrorResult> {
  constructor(readonly options: ListActivityDto) {
    super()
  }
}

@QueryHandler(ExportActivityQuery)
export class ExportActivityHandler implements IQueryHandler<ExportActivityQuery> {
  constructor(@Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex) {}

  async execute({ options }: ExportActivityQuery): Promise<AsyncGenerator<string> | ApiErrorResult> {
    const { bom, ids, cursor, count: _count, limit: _limit, ...filter } = options
    const rows = validateTimeRange(filter) ?? readAllPages((page) => this.roomIndex.listActivity({ ...filter, ...page }), { cursor })
    return isRefusal(rows) ? rows : writeCsvTable(buildColumns(filter.person), rows, { bom, ids })
  }
}
