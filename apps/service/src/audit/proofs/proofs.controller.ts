import { Controller, Get, Query } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { Deadline } from '#async'
import { RequireScopes } from '#platform'
import { unwrapOrThrow } from '../../common/errors/refusals.js'
import { QueryDeadline } from '../../common/query-deadline.js'
import { ProveConsistencyDto } from './prove-consistency.dto.js'
import { ProveInclusionDto } from './prove-inclusion.dto.js'
import { type ConsistencyProof, ProveConsistencyQuery } from './prove-consistency.handler.js'
import { type InclusionProof, ProveInclusionQuery } from './prove-inclusion.handler.js'

/** Serves RFC 6962 proofs that an event is in the log and that the log is append-only. Verifying them requires only SHA-256. */
@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/proofs')
export class ProofsController {
  constructor(private readonly queryBus: QueryBus) {}

  @Get('inclusion')
  @ApiOperation({ summary: 'Prove that an event is in the Merkle tree of a given size' })
  async proveInclusion(@Query() query: ProveInclusionDto, @QueryDeadline() deadline: Deadline): Promise<InclusionProof> {
    return unwrapOrThrow(await this.queryBus.execute(new ProveInclusionQuery(query.eventId, query.size, deadline)))
  }

  @Get('consistency')
  @ApiOperation({ summary: 'Prove that the tree of size `from` is a prefix of the tree of size `to`' })
  async proveConsistency(@Query() query: ProveConsistencyDto): Promise<ConsistencyProof> {
    return unwrapOrThrow(await this.queryBus.execute(new ProveConsistencyQuery(query.from, query.to)))
  }
}
