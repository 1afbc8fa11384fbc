import { Query, QueryBus, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { writeCsvTable, type CsvColumns } from '#formats'
import { isRefusal } from '#ledger'
import { formatReasonCell, type OperationParameters } from '#room'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { readAllPagesAsync } from '../../common/streaming/read-all-pages.js'
import type { ListOperationsDto } from '../dto/list-operations.dto.js'
import type { PresentedOperation } from '../operation.presenter.js'
import { ListOperationsQuery } from './list-operations.handler.js'

/** A command cannot request null, so null is a value that an erasure has removed. */
const formatParametersCell = (parameters: OperationParameters): object | undefined => {
  const entries = Object.entries(parameters).map(([name, value]): [string, unknown] => [name, value ?? '[erased]'])
  return entries.length === 0 ? undefined : Object.fromEntries(entries)
}

const columns: CsvColumns<PresentedOperation> = {
  requestedAt: ({ requestedAt }) => requestedAt,
  roomId: ({ roomId }) => roomId,
  roomName: ({ roomName }) => roomName,
  owner: ({ owner }) => owner,
  kind: ({ kind }) => kind,
  status: ({ status }) => status,
  doubtful: ({ doubtful }) => doubtful ?? false,
  requestedBy: ({ requestedBy }) => requestedBy.id,
  requestedByName: ({ requestedBy }) => requestedBy.name,
  onBehalfOf: ({ requestedBy }) => requestedBy.onBehalfOf,
  reason: ({ reason, reasonErased }) => formatReasonCell({ reason: reason ?? undefined, reasonErased }),
  operationId: ({ operationId }) => operationId,
  parameters: ({ parameters }) => formatParametersCell(parameters),
  vendorErrorCode: ({ vendor }) => vendor?.errorCode,
  vendorErrorInfo: ({ vendor }) => vendor?.errorInfo,
  vendorRequestId: ({ vendor }) => vendor?.requestId,
  cause: ({ cause }) => cause,
  confirmedAt: ({ confirmation }) => confirmation?.occurredAt,
  confirmationSource: ({ confirmation }) => confirmation?.source,
  attribution: ({ confirmation }) => confirmation?.attribution,
  unverified: ({ confirmation }) => confirmation?.unverified?.join(' '),
}

/** Returns the lines of a CSV file with all matching operations. */
export class ExportOperationsQuery extends Query<AsyncGenerator<string> | ApiErrorResult> {
  constructor(readonly options: ListOperationsDto) {
    super()
  }
}

@QueryHandler(ExportOperationsQuery)
export class ExportOperationsHandler implements IQueryHandler<ExportOperationsQuery> {
  constructor(private readonly queryBus: QueryBus) {}

  async execute({ options }: ExportOperationsQuery): Promise<AsyncGenerator<string> | ApiErrorResult> {
    const { bom, ids, cursor, ...filter } = options
    const rows = await readAllPagesAsync(
      (page) => this.queryBus.execute(new ListOperationsQuery({ ...filter, ...page, include: 'room', count: false })),
      cursor,
    )
    return isRefusal(rows) ? rows : writeCsvTable(columns, rows, { bom, ids })
  }
}
