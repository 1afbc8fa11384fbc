import { Body, Controller, Get, HttpCode, Param, Post, Query, Res } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { HoldMeasurer, LegalHoldService, type HoldExtent, type LegalHold } from '#ledger'
import { CurrentRequester, invalidFieldProblem, RequireAnyScope, type Requester } from '#platform'
import { paginate } from '../common/dto/short-list.js'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { ListLegalHoldsDto, PlaceLegalHoldDto, PlaceLegalHoldOptionsDto, ReleaseLegalHoldDto } from './dto/legal-hold.dto.js'

/**
 * A legal hold keeps the records of a room or an account from being erased or expiring.
 * @schemaName LegalHold
 */
export interface MeasuredHold extends LegalHold, HoldExtent {}

/** The new hold. A dry run has only its subject and its extent. */
export interface PlacedHold extends Partial<LegalHold>, HoldExtent {
  /** The number of broadcasts that the hold would cover. Only in a dry run. */
  readonly broadcasts?: number
}

@ApiTags('audit')
@Controller('v1/legal-holds')
export class LegalHoldsController {
  constructor(
    private readonly legalHolds: LegalHoldService,
    private readonly measurer: HoldMeasurer,
  ) {}

  @Post()
  @HttpCode(201)
  @RequireAnyScope('admin', 'audit:hold')
  @ApiOperation({
    summary: 'Place a legal hold on a room or an account',
    description: 'Once the response is sent, no instance erases or empties what the hold covers, including events that are recorded later.',
  })
  async placeLegalHold(
    @Body() { roomId, account, scope, reason }: PlaceLegalHoldDto,
    @Query() { dryRun }: PlaceLegalHoldOptionsDto,
    @CurrentRequester() by: Requester,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<PlacedHold> {
    if (roomId === undefined && account === undefined) {
      throw invalidFieldProblem('roomId', 'is required unless account is sent')
    }
    if (roomId !== undefined && account !== undefined) {
      throw invalidFieldProblem('account', 'cannot be combined with roomId. Place one hold for each')
    }
    if (roomId !== undefined && scope === 'broadcasts') {
      throw invalidFieldProblem('scope', 'can be broadcasts only for a hold on an account')
    }
    const subject = { roomId, account, scope }
    if (dryRun) {
      void reply.status(200)
      return { ...(await this.measure(subject)), broadcasts: await this.measurer.countBroadcasts(subject) }
    }
    return this.measure(unwrapOrThrow(await this.legalHolds.place(subject, { reason, by })))
  }

  @Post(':holdId/release')
  @HttpCode(200)
  @RequireAnyScope('admin', 'audit:hold')
  @ApiOperation({
    summary: 'Release a legal hold',
    description: 'The next retention run empties expired data that no other hold covers. Repeating the request changes nothing.',
  })
  async releaseLegalHold(
    @Param('holdId') holdId: string,
    @Body() { reason }: ReleaseLegalHoldDto,
    @CurrentRequester() by: Requester,
  ): Promise<MeasuredHold> {
    return this.measure(unwrapOrThrow(await this.legalHolds.release(holdId, { reason, by })))
  }

  @Get()
  @RequireAnyScope('admin', 'audit:hold', 'audit:read')
  @ApiOperation({ summary: 'List legal holds, newest first' })
  async listLegalHolds(@Query() options: ListLegalHoldsDto) {
    const { active } = options
    const holds = (await this.legalHolds.list()).filter(({ releasedAt }) => active === undefined || active === (releasedAt === null))
    const page = unwrapOrThrow(paginate(holds.toReversed(), options))
    const items: readonly MeasuredHold[] = await this.measurer.measure(page.items)
    return { ...page, items }
  }

  private async measure<Hold extends Partial<LegalHold>>(hold: Hold): Promise<Hold & HoldExtent> {
    return (await this.measurer.measure([hold]))[0]!
  }
}
