import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import type { AccessFilter, AccessLog } from '#ledger'
import type { ApiRefusal } from '../../common/errors/refusals.js'
import { writeAccessesCsv } from '../accesses-csv.js'
import { ACCESS_LOG } from '../tokens.js'
import { checkTimeRange, invalidField } from '../validation.js'

/** Returns the access log as lines of CSV. */
export class ExportAccessesQuery extends Query<AsyncGenerator<string> | ApiRefusal> {
  constructor(
    readonly filter: AccessFilter,
    /** If undefined, all matching accesses are exported. */
    readonly limit: number | undefined,
    /** A CSV file has no pages, so a cursor is rejected. */
    readonly cursor: string | undefined,
  ) {
    super()
  }
}

@QueryHandler(ExportAccessesQuery)
export class ExportAccessesHandler implements IQueryHandler<ExportAccessesQuery> {
  constructor(@Inject(ACCESS_LOG) private readonly accessLog: AccessLog) {}

  async execute({ filter, limit, cursor }: ExportAccessesQuery): Promise<AsyncGenerator<string> | ApiRefusal> {
    const refusal = checkTimeRange(filter)
    if (refusal) {
      return refusal
    }
    if (cursor !== undefined) {
      return invalidField('cursor', 'can be used only with format=json')
    }
    return writeAccessesCsv(this.accessLog.listAll(filter), limit)
  }
}
