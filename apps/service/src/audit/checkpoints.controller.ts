import { Controller, Get, Header, Query } from '@nestjs/common'
import { type IQueryHandler, QueryBus, QueryHandler } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { readVerifyProgram } from '#audit/export'
import type { Page } from '#ledger'
import { RequireScopes } from '#platform'
import { fromOpaque, toOpaque } from '#store'
import { OptionalNumber, OptionalText, usualLimit } from '../http/fields.js'
import { QueryWith } from '../http/messages.js'
import { Audit } from '../parts.js'
import { orProblem, type Refused } from '../http/refusals.js'
import { checkpointNow } from './tree.js'

class CheckpointsQuery {
  @OptionalNumber(1, 500, 'Items in the answer, 1 to 500.') limit?: number
  @OptionalText(200, 'nextCursor of the page before.') cursor?: string
}

type ListedCheckpoint = Readonly<Record<'root' | 'createdAt' | 'note', string>> & { readonly size: number }
/** `verifier`: what an export is verified with; the hash (hex) is that of the file in the repository of this version. */
interface CheckpointsPage extends Page<ListedCheckpoint> {
  readonly verifier: { readonly path: string; readonly sha256: string }
}
class ListCheckpoints extends QueryWith<CheckpointsQuery, CheckpointsPage | Refused> {}

@QueryHandler(ListCheckpoints)
export class ListCheckpointsHandler implements IQueryHandler<ListCheckpoints> {
  private readonly verifier = { path: '/verify.mjs', sha256: readVerifyProgram().sha256 }

  constructor(private readonly audit: Audit) {}

  async execute({ given: { limit = usualLimit, cursor } }: ListCheckpoints): Promise<CheckpointsPage | Refused> {
    const revision = /^checkpoints:(\d{1,15})$/.exec(fromOpaque(cursor ?? '') ?? '')?.[1]
    if (cursor !== undefined && revision === undefined) return { refused: 'bad-cursor' }
    const found = await this.audit.checkpoints.page(limit + 1, revision === undefined ? undefined : Number(revision))
    const items = found.slice(0, limit).map(({ size, root, createdAt, note }) => ({ size, root: root.toString('base64'), createdAt, note }))
    const next = found[limit]
    return { items, nextCursor: next ? toOpaque(`checkpoints:${next.revision}`) : null, verifier: this.verifier }
  }
}

class LatestCheckpoint extends QueryWith<object, string | Refused> {}

/** The last checkpoint as a signed note; one is signed where there is none yet. */
@QueryHandler(LatestCheckpoint)
export class LatestCheckpointHandler implements IQueryHandler<LatestCheckpoint> {
  constructor(private readonly audit: Audit) {}

  async execute(): Promise<string | Refused> {
    const { auditor, checkpoints } = this.audit
    const { refused } = auditor.status()
    if (refused?.kind === 'inconsistent') return { refused: 'no-checkpoint', ...refused }
    const last = (await checkpoints.last()) ?? (await checkpointNow(auditor))
    return 'refused' in last ? last : last.note
  }
}

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/checkpoints')
export class CheckpointsController {
  constructor(private readonly queries: QueryBus) {}

  @Get()
  @ApiOperation({
    summary: 'Signed checkpoints, the newest first',
    description: '`verifier`: where the program is that verifies an export, and its SHA-256 in hex.',
  })
  async listCheckpoints(@Query() query: CheckpointsQuery) {
    return orProblem(await this.queries.execute(new ListCheckpoints(query)))
  }

  @Get('latest')
  @Header('Content-Type', 'text/plain; charset=utf-8')
  @ApiOperation({
    summary: 'The last checkpoint as a signed note (C2SP tlog-checkpoint)',
    description: '409 when the log is not a continuation of what was signed before: then nothing is signed.',
  })
  async getLatestCheckpoint(): Promise<string> {
    return orProblem(await this.queries.execute(new LatestCheckpoint({})))
  }
}
