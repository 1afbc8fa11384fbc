import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import { type AnomalyListReader, type AnomalyListPage } from '#ledger'
import { defaultLateCallbackMs } from '#room'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import type { IndexLag } from '../../infrastructure/read-consistency.service.js'
import type { ListAnomaliesDto } from './list-anomalies.dto.js'
import { ANOMALY_FINDER } from '../tokens.js'
import { invalidFieldError } from '../validation.js'

/** @inlineSchema */
export type AnomaliesResponse = AnomalyListPage & IndexLag

export class ListAnomaliesQuery extends Query<AnomaliesResponse | ApiErrorResult> {
  /** @param options A download passes `count: false`, because it does not need `total`. */
  constructor(readonly options: ListAnomaliesDto & { readonly count?: false }) {
    super()
  }
}

@QueryHandler(ListAnomaliesQuery)
export class ListAnomaliesHandler implements IQueryHandler<ListAnomaliesQuery> {
  constructor(@Inject(ANOMALY_FINDER) private readonly findAnomalies: AnomalyListReader) {}

  async execute({ options }: ListAnomaliesQuery): Promise<AnomaliesResponse | ApiErrorResult> {
    const { kind: kinds, lateMs = defaultLateCallbackMs, limit = defaultPageSize, ...filter } = options
    if (filter.since !== undefined && filter.until !== undefined && filter.until < filter.since) {
      return invalidFieldError('until', 'must not be before since')
    }
    return this.findAnomalies({ ...filter, kinds, lateMs, limit })
  }
}
