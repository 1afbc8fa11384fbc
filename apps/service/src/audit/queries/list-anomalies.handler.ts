import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import { type AnomalyListReader, type AnomalyListPage, isRefusal, type Refusal } from '#ledger'
import { defaultLateCallbackMs } from '#room'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import { type IndexLag, ReadConsistencyService } from '../../infrastructure/read-consistency.service.js'
import type { ListAnomaliesDto } from '../dto/list-anomalies.dto.js'
import { ANOMALY_FINDER } from '../tokens.js'

export class ListAnomaliesQuery extends Query<(AnomalyListPage & IndexLag) | Refusal> {
  constructor(readonly options: ListAnomaliesDto) {
    super()
  }
}

@QueryHandler(ListAnomaliesQuery)
export class ListAnomaliesHandler implements IQueryHandler<ListAnomaliesQuery> {
  constructor(
    @Inject(ANOMALY_FINDER) private readonly findAnomalies: AnomalyListReader,
    private readonly readConsistency: ReadConsistencyService,
  ) {}

  async execute({ options }: ListAnomaliesQuery): Promise<(AnomalyListPage & IndexLag) | Refusal> {
    const { kind: kinds, lateMs = defaultLateCallbackMs, limit = defaultPageSize, minPosition, ...filter } = options
    const refusal = await this.readConsistency.waitForIndex(minPosition)
    if (refusal) {
      return refusal
    }
    const page = await this.findAnomalies({ ...filter, kinds, lateMs, limit })
    if (isRefusal(page)) {
      return page
    }
    return { ...page, ...(await this.readConsistency.indexLag()) }
  }
}
