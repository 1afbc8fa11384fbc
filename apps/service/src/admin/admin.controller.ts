import { Controller, Get, Inject, Query } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { RequireScopes, type ApiKeys } from '#platform'
import type { Projections } from '#store/projections'
import { paginate, InMemoryPageDto } from '../common/dto/short-list.js'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { calculateLag } from '../common/lag.js'
import { API_KEYS, PROJECTIONS } from '../infrastructure/tokens.js'
import { findHealthProblems, type ServiceStatus } from './health-problems.js'
import { StatusService } from './status.service.js'

@ApiTags('operating')
@RequireScopes('admin')
@Controller('v1')
export class AdminController {
  constructor(
    @Inject(API_KEYS) private readonly apiKeys: ApiKeys | undefined,
    @Inject(PROJECTIONS) private readonly projections: Projections,
    private readonly status: StatusService,
  ) {}

  @Get('status')
  @ApiOperation({
    summary: 'Get the status of the store, read models, vendor, audit log, and subscribers',
    description:
      'Describes the instance that handled the request. `checklist` lists the production requirements that the service can check. Each failed item explains how to fix the problem.',
  })
  async getStatus(): Promise<ServiceStatus> {
    const report = await this.status.get()
    return { ...report, problems: findHealthProblems(report) }
  }

  @Get('keys')
  @ApiOperation({
    summary: 'List API keys with their scopes and last use',
    description:
      'Lists the keys in `API_KEYS_FILE`, without any part of their secrets. `lastUsedAt` covers only this instance since it started, so null does not mean that a key is unused.',
  })
  listKeys(@Query() options: InMemoryPageDto) {
    return unwrapOrThrow(paginate(this.apiKeys?.list() ?? [], options))
  }

  @Get('projections')
  @ApiOperation({ summary: 'List the projections with their state and lag' })
  async listProjections(@Query() options: InMemoryPageDto) {
    const items = (await this.projections.status()).map((projection) => ({
      ...projection,
      position: String(projection.position),
      head: String(projection.head),
      lag: calculateLag(projection),
    }))
    return unwrapOrThrow(paginate(items, options))
  }
}
