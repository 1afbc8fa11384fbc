import { Body, Controller, Delete, HttpCode, Param, Post, Query, Req } from '@nestjs/common'
import { CommandBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyRequest } from 'fastify'
import { Coverage } from '#ledger/coverage'
import { CurrentRequester, RequireScopes, type Requester } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { DeclareGapCommand, type DeclaredGap } from './commands/declare-gap.handler.js'
import { ResolveGapsCommand, type ResolvedGaps } from './commands/resolve-gaps.handler.js'
import { DeclareGapDto, DeclareGoneDto, ResolveGapsDto } from './dto/declarations.dto.js'

/** Lets an administrator state what the ledger cannot see. */
@ApiTags('operating')
@RequireScopes('admin')
@Controller('v1')
export class DeclarationsController {
  constructor(
    private readonly commandBus: CommandBus,
    private readonly coverage: Coverage,
  ) {}

  @Post('coverage')
  @HttpCode(201)
  @ApiOperation({
    summary: 'Declare a past period in which callbacks may have been missed',
    description:
      'Use it for an outage that the ledger could not detect, such as one at the vendor. A declared gap cannot be removed, but it can be resolved.',
  })
  async declareCoverageGap(
    @Body() declaration: DeclareGapDto,
    @CurrentRequester() requester: Requester,
    @Req() request: FastifyRequest,
  ): Promise<DeclaredGap> {
    return unwrapOrThrow(await this.commandBus.execute(new DeclareGapCommand(declaration, requester, request.id)))
  }

  @Post('coverage/resolutions')
  @HttpCode(201)
  @ApiOperation({
    summary: 'State that the record is complete despite the coverage gaps of a period',
    description:
      'Resolves the gaps that lie wholly within the period and have ended. They stay in `GET /v1/coverage`, reports, and exports, but stop marking results. To undo a mistake, declare the period as a gap.',
  })
  async resolveCoverageGaps(
    @Body() resolution: ResolveGapsDto,
    @CurrentRequester() requester: Requester,
    @Req() request: FastifyRequest,
  ): Promise<ResolvedGaps> {
    return unwrapOrThrow(await this.commandBus.execute(new ResolveGapsCommand(resolution, requester, request.id)))
  }

  @Delete('instances/:id')
  @HttpCode(204)
  @ApiOperation({
    summary: 'Declare that a silent instance is gone',
    description:
      "Ends the instance's coverage gap, and stops retention and erasures from waiting for it. The gap still covers its backlog and 70 s after its last report. An instance that returns counts again. `silentInstances` in `GET /v1/status` has the IDs.",
  })
  async declareInstanceGone(@Param('id') id: string, @Query() { goneAt }: DeclareGoneDto): Promise<void> {
    unwrapOrThrow(await this.coverage.declareGone(id, goneAt === undefined ? undefined : Date.parse(goneAt)))
  }
}
