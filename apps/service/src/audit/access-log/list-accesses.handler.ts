import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import type { AccessFilter, AccessLog, AccessPage } from '#ledger'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { ACCESS_LOG } from '../tokens.js'
import { checkTimeRange } from '../validation.js'

export class ListAccessLogQuery extends Query<AccessPage | ApiErrorResult> {
  constructor(
    readonly filter: AccessFilter,
    readonly limit: number | undefined,
    readonly cursor: string | undefined,
  ) {
    super()
  }
}

@QueryHandler(ListAccessLogQuery)
export class ListAccessLogHandler implements IQueryHandler<ListAccessLogQuery> {
  constructor(@Inject(ACCESS_LOG) private readonly accessLog: AccessLog) {}

  async execute({ filter, limit = defaultPageSize, cursor }: ListAccessLogQuery): Promise<AccessPage | ApiErrorResult> {
    return checkTimeRange(filter) ?? this.accessLog.list({ ...filter, limit, cursor })
  }
}
