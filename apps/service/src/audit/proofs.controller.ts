import { Controller, Get, Query } from '@nestjs/common'
import { type IQueryHandler, QueryBus, QueryHandler } from '@nestjs/cqrs'
import { ApiOperation, ApiProperty, ApiTags } from '@nestjs/swagger'
import { IsString, MaxLength, MinLength } from 'class-validator'
import { isRefusal } from '#ledger'
import { RequireScopes } from '#platform'
import { OptionalNumber } from '../http/fields.js'
import { QueryWith } from '../http/messages.js'
import { Audit } from '../parts.js'
import { orProblem, type Refused } from '../http/refusals.js'
import { checkpointNow, findLeaf } from './tree.js'

class InclusionQuery {
  @ApiProperty({ description: 'Id of the event.' }) @IsString() @MinLength(1) @MaxLength(200) eventId!: string
  @OptionalNumber(1, Number.MAX_SAFE_INTEGER, 'Size of the tree. Default: that of the last checkpoint that has the event.') size?: number
}
class ConsistencyQuery {
  @OptionalNumber(1, Number.MAX_SAFE_INTEGER, 'Size of the earlier tree.') from?: number
  @OptionalNumber(1, Number.MAX_SAFE_INTEGER, 'Size of the later tree. Default: that of the last checkpoint.') to?: number
}

/** Hashes are base64, as in RFC 6962. */
interface InclusionProof extends Readonly<Record<'eventId' | 'leafHash' | 'root', string>> {
  /** Place of the event in the log: 0, 1, 2, … */
  readonly index: number
  readonly size: number
  readonly proof: readonly string[]
  /** The signed note of that size; null where none was signed for it. */
  readonly checkpoint: string | null
}
class ProveInclusion extends QueryWith<InclusionQuery, InclusionProof | Refused> {}

@QueryHandler(ProveInclusion)
export class ProveInclusionHandler implements IQueryHandler<ProveInclusion> {
  constructor(private readonly audit: Audit) {}

  async execute({ given: { eventId, size: asked } }: ProveInclusion): Promise<InclusionProof | Refused> {
    const { log, checkpoints } = this.audit
    const index = await findLeaf(this.audit, eventId)
    if (isRefusal(index)) return index
    const size = asked ?? (await sizeBeyond(this.audit, index))
    if (isRefusal(size)) return size
    const beyond = outOfRange(this.audit, 'size', size, index + 1, 'the event is in the tree from that size on')
    if (beyond) return beyond
    const root = log.root(size)
    const checkpoint = await checkpoints.ofSize(size)
    return {
      eventId,
      index,
      size,
      leafHash: base64(log.leafHash(index)),
      proof: log.inclusion(index, size).map(base64),
      root: base64(root),
      checkpoint: checkpoint?.root.equals(root) ? checkpoint.note : null,
    }
  }
}

interface ConsistencyProof extends Readonly<Record<'fromRoot' | 'toRoot', string>>, Readonly<Record<'from' | 'to', number>> {
  readonly proof: readonly string[]
}
class ProveConsistency extends QueryWith<ConsistencyQuery, ConsistencyProof | Refused> {}

@QueryHandler(ProveConsistency)
export class ProveConsistencyHandler implements IQueryHandler<ProveConsistency> {
  constructor(private readonly audit: Audit) {}

  async execute({ given: { from, to: asked } }: ProveConsistency): Promise<ConsistencyProof | Refused> {
    if (from === undefined) return { refused: 'out-of-range', field: 'from', message: 'is required: the size of an earlier checkpoint' }
    const to = asked ?? (await sizeBeyond(this.audit, 0))
    if (isRefusal(to)) return to
    const beyond = outOfRange(this.audit, 'to', to, 1)
    if (beyond) return beyond
    if (from > to) return { refused: 'out-of-range', field: 'from', message: `must be from 1 to ${to}, the size of the later tree` }
    const { log } = this.audit
    return { from, to, fromRoot: base64(log.root(from)), toRoot: base64(log.root(to)), proof: log.consistency(from, to).map(base64) }
  }
}

/** The size of the last checkpoint, if it has the leaf; else one is signed. */
const sizeBeyond = async ({ checkpoints, auditor }: Audit, index: number): Promise<number | Refused> => {
  const last = await checkpoints.last()
  if (last && last.size > index) return last.size
  const checkpoint = await checkpointNow(auditor)
  return isRefusal(checkpoint) ? checkpoint : checkpoint.size
}

const outOfRange = ({ log }: Audit, field: string, size: number, min: number, why = 'the tree has no more events'): Refused | undefined => {
  const { size: max } = log.status()
  if (size >= min && size <= max) return undefined
  return { refused: 'out-of-range', field, message: `must be from ${min} to ${max}${size < min ? `: ${why}` : ''}` }
}

const base64 = (bytes: Buffer): string => bytes.toString('base64')

/** Proofs (RFC 6962) that an event is in the log, and that the log has only grown. SHA-256 alone checks them. */
@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/proofs')
export class ProofsController {
  constructor(private readonly queries: QueryBus) {}

  @Get('inclusion')
  @ApiOperation({ summary: 'Proof that an event is in the tree of so many events' })
  async proveInclusion(@Query() query: InclusionQuery) {
    return orProblem(await this.queries.execute(new ProveInclusion(query)))
  }

  @Get('consistency')
  @ApiOperation({ summary: 'Proof that the tree of `from` events is the beginning of the tree of `to` events' })
  async proveConsistency(@Query() query: ConsistencyQuery) {
    return orProblem(await this.queries.execute(new ProveConsistency(query)))
  }
}
