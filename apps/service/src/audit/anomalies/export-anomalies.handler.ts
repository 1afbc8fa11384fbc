import { Query, QueryBus, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { writeCsvTable, type CsvColumns } from '#formats'
import { isRefusal } from '#ledger'
import { formatCredential, type Anomaly, type Review } from '#room'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { readAllPagesAsync } from '../../common/streaming/read-all-pages.js'
import type { ListAnomaliesDto } from './list-anomalies.dto.js'
import { ListAnomaliesQuery } from './list-anomalies.handler.js'

type FieldName<Union> = Union extends unknown ? keyof Union : never
type FieldValue<Union, Name> = Union extends unknown ? (Name extends keyof Union ? Union[Name] : never) : never

/** An anomaly with the fields of every kind. Those of the other kinds are absent. */
type AnomalyRow = { readonly [Name in FieldName<Anomaly>]?: FieldValue<Anomaly, Name> }

/** Puts each review on its own line of the cell, so that an anomaly stays one row. */
const formatReviewsCell = (reviews: readonly Review[] | undefined, format: (review: Review) => string): string | undefined =>
  reviews?.map(format).join('\n')

const formatReviewer = ({ by }: Review): string =>
  by.onBehalfOf === undefined ? formatCredential(by) : `${formatCredential(by)} for ${by.onBehalfOf}`

const columns: CsvColumns<AnomalyRow> = {
  knownAt: ({ knownAt }) => knownAt,
  kind: ({ kind }) => kind,
  roomId: ({ roomId }) => roomId,
  life: ({ life }) => life,
  occurredAt: ({ occurredAt }) => occurredAt,
  occurredAfter: ({ within }) => within?.after,
  recordedAt: ({ recordedAt }) => recordedAt,
  expected: ({ expected }) => expected,
  found: ({ found }) => found,
  newOwner: ({ newOwner }) => newOwner,
  actorKind: ({ actor }) => actor?.kind,
  actorId: ({ actor }) => actor?.id,
  requestedBy: ({ requestedBy }) => requestedBy?.id,
  requestedByName: ({ requestedBy }) => requestedBy?.name,
  onBehalfOf: ({ requestedBy, onBehalfOf }) => requestedBy?.onBehalfOf ?? onBehalfOf,
  routine: ({ routine }) => routine ?? false,
  reviewed: ({ reviews }) => reviews !== undefined,
  reviewedAt: ({ reviews }) => formatReviewsCell(reviews, ({ at }) => at),
  reviewedBy: ({ reviews }) => formatReviewsCell(reviews, formatReviewer),
  reviewNote: ({ reviews }) => formatReviewsCell(reviews, ({ note }) => note ?? '[erased]'),
  type: ({ type }) => type,
  operation: ({ operation }) => operation,
  operationId: ({ operationId }) => operationId,
  unverified: ({ unverified }) => unverified?.join(' '),
  namedBefore: ({ namedBefore }) => namedBefore,
  delayMs: ({ delayMs }) => delayMs,
  claimedAt: ({ claimedAt }) => claimedAt,
  destroyedAt: ({ destroyedAt }) => destroyedAt,
  missing: ({ missing }) => missing,
  eventIds: ({ eventIds }) => eventIds?.join(' '),
}

/** Returns the lines of a CSV file with all matching anomalies and their reviews. */
export class ExportAnomaliesQuery extends Query<AsyncGenerator<string> | ApiErrorResult> {
  constructor(readonly options: ListAnomaliesDto) {
    super()
  }
}

@QueryHandler(ExportAnomaliesQuery)
export class ExportAnomaliesHandler implements IQueryHandler<ExportAnomaliesQuery> {
  constructor(private readonly queryBus: QueryBus) {}

  async execute({ options }: ExportAnomaliesQuery): Promise<AsyncGenerator<string> | ApiErrorResult> {
    const { bom, ids, cursor, ...filter } = options
    const rows = await readAllPagesAsync(
      (page) => this.queryBus.execute(new ListAnomaliesQuery({ ...filter, ...page, count: false })),
      cursor,
    )
    return isRefusal(rows) ? rows : writeCsvTable(columns, rows, { bom, ids })
  }
}
