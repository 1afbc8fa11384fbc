import { Body, Controller, Get, HttpCode, Param, Post, Query } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { LegalHoldService, type LegalHold } from '#ledger'
import { CurrentRequester, invalidFieldProblem, RequireAnyScope, type Requester } from '#platform'
import { paginate } from '../common/dto/short-list.js'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { ListLegalHoldsDto, PlaceLegalHoldDto, ReleaseLegalHoldDto } from './dto/legal-hold.dto.js'

@ApiTags('audit')
@Controller('v1/legal-holds')
export class LegalHoldsController {
  constructor(private readonly legalHolds: LegalHoldService) {}

  @Post()
  @HttpCode(201)
  @RequireAnyScope('admin', 'audit:hold')
  @ApiOperation({
    summary: 'Place a legal hold on a room or an account',
    description:
      'Once the response is sent, no instance erases or empties what the hold covers, including events that are recorded later. After the first hold, releases before 0.3.0 must not use the ledger.',
  })
  async placeLegalHold(@Body() { roomId, account, reason }: PlaceLegalHoldDto, @CurrentRequester() by: Requester): Promise<LegalHold> {
    if (roomId === undefined && account === undefined) {
      throw invalidFieldProblem('roomId', 'is required unless account is sent')
    }
    if (roomId !== undefined && account !== undefined) {
      throw invalidFieldProblem('account', 'cannot be combined with roomId. Place one hold for each')
    }
    return unwrapOrThrow(await this.legalHolds.place({ roomId, account }, { reason, by }))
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
  ): Promise<LegalHold> {
    return unwrapOrThrow(await this.legalHolds.release(holdId, { reason, by }))
  }

  @Get()
  @RequireAnyScope('admin', 'audit:hold', 'audit:read')
  @ApiOperation({ summary: 'List legal holds, newest first' })
  async listLegalHolds(@Query() options: ListLegalHoldsDto) {
    const { active } = options
    const holds = (await this.legalHolds.list()).filter(({ releasedAt }) => active === undefined || active === (releasedAt === null))
    return unwrapOrThrow(paginate(holds.toReversed(), options))
  }
}
