import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import type { AccessFilter, AccessLog, AccessPage } from '#ledger'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import type { ApiRefusal } from '../../common/errors/refusals.js'
import { ACCESS_LOG } from '../tokens.js'
import { checkTimeRange } from '../validation.js'

export class ListAccessesQuery extends Query<AccessPage | ApiRefusal> {
  constructor(
    readonly filter: AccessFilter,
    readonly limit: number | undefined,
    readonly cursor: string | undefined,
  ) {
    super()
  }
}

@QueryHandler(ListAccessesQuery)
export class ListAccessesHandler implements IQueryHandler<ListAccessesQuery> {
  constructor(@Inject(ACCESS_LOG) private readonly accessLog: AccessLog) {}

  async execute({ filter, limit = defaultPageSize, cursor }: ListAccessesQuery): Promise<AccessPage | ApiRefusal> {
    return checkTimeRange(filter) ?? this.accessLog.list({ ...filter, limit, cursor })
  }
}
