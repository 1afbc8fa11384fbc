import { Body, Controller, Get, HttpCode, Param, Post, Query, Res } from '@nestjs/common'
import { CommandBus, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import type { ErasureCounts, ErasureRequest, RecordedErasure } from '#ledger'
import { CurrentRequester, type Requester, RequireScopes } from '#platform'
import { Name, OptionalBoolean } from '../http/fields.js'
import { CommandWith } from '../http/messages.js'
import { Operations } from '../parts.js'
import { orProblem, type Refused } from '../http/refusals.js'
import { pageOf, ShortListQuery } from '../http/short-list.js'

interface Remaining {
  /** The steps that are left to a person. */
  readonly remaining: readonly string[]
}

/** An erasure, with what it leaves to do; of a dry run the counts alone. */
type ErasureAnswer = ErasureCounts & Remaining & Partial<RecordedErasure>

export class EraseAccount extends CommandWith<ErasureRequest & { readonly dryRun: boolean }, ErasureAnswer | Refused> {}

/** Takes an account out of all that was recorded, or only counts what names it. */
@CommandHandler(EraseAccount)
export class EraseAccountHandler implements ICommandHandler<EraseAccount> {
  constructor(private readonly operations: Operations) {}

  async execute({ given: { dryRun, ...request } }: EraseAccount): Promise<ErasureAnswer | Refused> {
    const { erasures, remaining } = this.operations
    if (dryRun) return { ...(await erasures.count(request.account)), remaining: await remaining() }
    const erasure = await erasures.erase(request)
    if ('refused' in erasure) return erasure
    return { ...erasure, remaining: await remaining() }
  }
}

class ErasureBody {
  @Name(1024, 'The account, as the vendor names it') account: string
  @Name(1024, 'Why it is erased. It is kept for good, so it must not hold the account') reason: string
}

class ErasureQuery {
  @OptionalBoolean('Only count what names the account: nothing is changed, and no name is recorded.') dryRun?: boolean
}

/** Forgets a person, and keeps every proof. */
@ApiTags('operating')
@RequireScopes('admin')
@Controller('v1/erasures')
export class ErasuresController {
  constructor(
    private readonly commands: CommandBus,
    private readonly operations: Operations,
  ) {}

  @Post()
  @HttpCode(202)
  @ApiOperation({
    summary: 'Erase an account from all that was recorded',
    description:
      'From the answer on, `erased:N` stands in its place everywhere. `done`: nothing of it is left on the disk. `remaining`: what a person still has to do. After a 503, the erasure may have begun: it then resumes by itself, and repeating the request continues it.',
  })
  async eraseAccount(
    @Body() body: ErasureBody,
    @Query() { dryRun = false }: ErasureQuery,
    @CurrentRequester() by: Requester,
    @Res({ passthrough: true }) reply: FastifyReply,
  ) {
    const answer = orProblem(await this.commands.execute(new EraseAccount({ ...body, by, dryRun })))
    if (dryRun) void reply.status(200)
    return answer
  }

  @Get()
  @ApiOperation({ summary: 'The erasures so far, the newest first: what, when, why and by whom, never who' })
  async listErasures(@Query() query: ShortListQuery) {
    return orProblem(pageOf((await this.presented()).toReversed(), query))
  }

  @Get(':erasureId')
  @ApiOperation({ summary: 'One erasure, and what is left to do' })
  async getErasure(@Param('erasureId') erasureId: string) {
    const found = (await this.presented()).find((erasure) => erasure.erasureId === erasureId)
    return orProblem(found ?? ({ refused: 'unknown-erasure', erasureId } as const))
  }

  private async presented() {
    const remaining = await this.operations.remaining()
    return (await this.operations.erasures.list()).map((erasure) => ({ ...erasure, remaining }))
  }
}
