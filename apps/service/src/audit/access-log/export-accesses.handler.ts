import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import type { CsvOptions } from '#formats'
import type { AccessFilter, AccessLog } from '#ledger'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { accessLogToCsv } from './accesses-csv.js'
import { ACCESS_LOG } from '../tokens.js'
import { checkTimeRange, invalidFieldError } from '../validation.js'

/** Returns the access log as lines of CSV. */
export class ExportAccessLogQuery extends Query<AsyncGenerator<string> | ApiErrorResult> {
  constructor(
    readonly filter: AccessFilter,
    /** The maximum number of rows. If undefined, all matching entries are exported. */
    readonly limit: number | undefined,
    /** CSV exports are not paginated, so the query fails if a cursor is given. */
    readonly cursor: string | undefined,
    readonly csvOptions: CsvOptions,
  ) {
    super()
  }
}

@QueryHandler(ExportAccessLogQuery)
export class ExportAccessLogHandler implements IQueryHandler<ExportAccessLogQuery> {
  constructor(@Inject(ACCESS_LOG) private readonly accessLog: AccessLog) {}

  async execute({ filter, limit, cursor, csvOptions }: ExportAccessLogQuery): Promise<AsyncGenerator<string> | ApiErrorResult> {
    const refusal = checkTimeRange(filter)
    if (refusal) {
      return refusal
    }
    if (cursor !== undefined) {
      return invalidFieldError('cursor', 'can be used only with format=json')
    }
    return accessLogToCsv(this.accessLog.listAll(filter), limit, csvOptions)
  }
}
