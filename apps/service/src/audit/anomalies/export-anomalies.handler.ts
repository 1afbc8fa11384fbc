import { Inject } from '@nestjs/common'
import { Query, QueryBus, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { writeCsvTable, type CsvColumns } from '#formats'
import type { RoomIndex } from '#index'
import { isRefusal } from '#ledger'
import { addMilliseconds, defaultLateCallbackMs, formatCredential, hasUnknownTime, maxTimestamp, type Anomaly, type Review } from '#room'
import { unwrapOrThrow, type ApiErrorResult } from '../../common/errors/refusals.js'
import { includeMoved } from '../../common/streaming/include-moved.js'
import { readAllPagesAsync } from '../../common/streaming/read-all-pages.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import type { ListAnomaliesDto } from './list-anomalies.dto.js'
import { ListAnomaliesQuery } from './list-anomalies.handler.js'

type FieldName<Union> = Union extends unknown ? keyof Union : never
type FieldValue<Union, Name> = Union extends unknown ? (Name extends keyof Union ? Union[Name] : never) : never

/** An anomaly with the fields of every kind. Those of the other kinds are absent. */
type AnomalyRow = Anomaly & { readonly [Name in FieldName<Anomaly>]?: FieldValue<Anomaly, Name> }

/** Puts each review on its own line of the cell, so that an anomaly stays one row. */
const formatReviewsCell = (reviews: readonly Review[] | undefined, format: (review: Review) => string): string | undefined =>
  reviews?.map(format).join('\n')

const formatReviewer = ({ by }: Review): string =>
  by.onBehalfOf === undefined ? formatCredential(by) : `${formatCredential(by)} for ${by.onBehalfOf}`

/** An `owner-gap` has no `within`, so its lower bound comes from the owner change that no callback reported. */
const findStartOfGap = (roomIndex: RoomIndex, { roomId, occurredAt, eventIds }: AnomalyRow): string | null | undefined => {
  const { items } = unwrapOrThrow(roomIndex.listOwnerChanges({ roomId, from: occurredAt, to: addMilliseconds(occurredAt, 1), limit: 500 }))
  return items.find(({ link, eventId }) => link === 'inferred' && eventId === eventIds.at(-1))?.sinceWithin?.after
}

const buildColumns = (roomIndex: RoomIndex): CsvColumns<AnomalyRow> => ({
  knownAt: ({ knownAt }) => knownAt,
  kind: ({ kind }) => kind,
  roomId: ({ roomId }) => roomId,
  life: ({ life }) => life,
  occurredAt: ({ occurredAt }) => occurredAt,
  occurredAfter: (anomaly) => (anomaly.kind === 'owner-gap' ? findStartOfGap(roomIndex, anomaly) : anomaly.within?.after),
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
  eventIds: ({ eventIds }) => eventIds.join(' '),
  occurredBy: (anomaly) => (hasUnknownTime(anomaly) ? anomaly.occurredAt : undefined),
  owner: ({ owner }) => owner,
  imported: ({ imported }) => imported,
})

const getKey = ({ kind, eventIds }: Anomaly): string => `${kind} ${eventIds.at(-1)}`

/** Returns the lines of a CSV file with all matching anomalies and their reviews. */
export class ExportAnomaliesQuery extends Query<AsyncGenerator<string> | ApiErrorResult> {
  constructor(readonly options: ListAnomaliesDto) {
    super()
  }
}

@QueryHandler(ExportAnomaliesQuery)
export class ExportAnomaliesHandler implements IQueryHandler<ExportAnomaliesQuery> {
  constructor(
    private readonly queryBus: QueryBus,
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
  ) {}

  async execute({ options }: ExportAnomaliesQuery): Promise<AsyncGenerator<string> | ApiErrorResult> {
    const { bom, ids, cursor, since, until, roomId, lateMs = defaultLateCallbackMs } = options
    // A late fact can raise an anomaly's `knownAt`, which moves the anomaly to a page that has already been sent.
    const changedSince = maxTimestamp(this.roomIndex.recordedUntil() ?? '', since ?? '')
    const anomalies = await this.readAll(options)
    if (isRefusal(anomalies)) {
      return anomalies
    }
    const isSortedByKnownAt = lateMs === defaultLateCallbackMs || roomId !== undefined
    const canMove = isSortedByKnownAt && cursor === undefined && (until === undefined || changedSince < until)
    const readChanged = async () => unwrapOrThrow(await this.readAll({ ...options, since: changedSince }))
    const columns = buildColumns(this.roomIndex)
    return writeCsvTable(columns, canMove ? includeMoved(anomalies, readChanged, getKey) : anomalies, { bom, ids })
  }

  private readAll(options: ListAnomaliesDto): Promise<AsyncGenerator<Anomaly> | ApiErrorResult> {
    return readAllPagesAsync((page) => this.queryBus.execute(new ListAnomaliesQuery({ ...options, ...page, count: false })), options.cursor)
  }
}
