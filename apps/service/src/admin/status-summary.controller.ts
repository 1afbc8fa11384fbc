import { Controller, Get } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { RequireAnyScope } from '#platform'
import { findHealthProblems } from './health-problems.js'
import { StatusService } from './status.service.js'

export interface StatusSummary {
  /** True if `problems` of `GET /v1/status` is not empty. */
  readonly needsAction: boolean
}

@ApiTags('operating')
@RequireAnyScope('rooms:read', 'rooms:command', 'events:read', 'audit:read', 'audit:hold', 'admin')
@Controller('v1/status')
export class StatusSummaryController {
  constructor(private readonly status: StatusService) {}

  @Get('summary')
  @ApiOperation({
    summary: 'Check whether the service needs action',
    description: 'The verdict of `GET /v1/status`, for any scope but `metrics:read`. It does not say what is wrong.',
  })
  async getStatusSummary(): Promise<StatusSummary> {
    return { needsAction: findHealthProblems(await this.status.get()).length > 0 }
  }
}
