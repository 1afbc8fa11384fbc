import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import { type AnomalyListReader, type AnomalyListPage, type Refusal } from '#ledger'
import { defaultLateCallbackMs } from '#room'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import type { IndexLag } from '../../infrastructure/read-consistency.service.js'
import type { ListAnomaliesDto } from '../dto/list-anomalies.dto.js'
import { ANOMALY_FINDER } from '../tokens.js'

export class ListAnomaliesQuery extends Query<(AnomalyListPage & IndexLag) | Refusal> {
  constructor(readonly options: ListAnomaliesDto) {
    super()
  }
}

@QueryHandler(ListAnomaliesQuery)
export class ListAnomaliesHandler implements IQueryHandler<ListAnomaliesQuery> {
  constructor(@Inject(ANOMALY_FINDER) private readonly findAnomalies: AnomalyListReader) {}

  async execute({ options }: ListAnomaliesQuery): Promise<(AnomalyListPage & IndexLag) | Refusal> {
    const { kind: kinds, lateMs = defaultLateCallbackMs, limit = defaultPageSize, ...filter } = options
    return this.findAnomalies({ ...filter, kinds, lateMs, limit })
  }
}
