import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { AccessLog } from '#ledger'
import { Coverage, statementRoutes, toTimeSpan } from '#ledger/coverage'
import type { Requester } from '#platform'
import { ACCESS_LOG } from '../../audit/tokens.js'
import { validateTimeRange } from '../../common/dto/time-range.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import type { DeclareGapDto } from '../dto/declarations.dto.js'

export interface DeclaredGap {
  readonly from: string
  readonly to: string
  readonly cause: 'declared'
}

export class DeclareGapCommand extends Command<DeclaredGap | ApiErrorResult> {
  constructor(
    readonly declaration: DeclareGapDto,
    readonly requester: Requester,
    readonly requestId: string,
  ) {
    super()
  }
}

const path = statementRoutes.declared

@CommandHandler(DeclareGapCommand)
export class DeclareGapHandler implements ICommandHandler<DeclareGapCommand> {
  constructor(
    @Inject(ACCESS_LOG) private readonly accessLog: AccessLog,
    private readonly coverage: Coverage,
  ) {}

  async execute({ declaration, requester, requestId }: DeclareGapCommand): Promise<DeclaredGap | ApiErrorResult> {
    const { from, to, reason } = declaration
    const span = toTimeSpan(declaration)
    const refusal = validateTimeRange(declaration)
    if (refusal) {
      return refusal
    }
    if (span.from < 0) {
      return { refused: 'out-of-range', field: 'from', message: 'must not be before 1970' }
    }
    if (span.to > Date.now()) {
      return { refused: 'out-of-range', field: 'to', message: 'must not be in the future. Declare the outage when it has ended' }
    }
    // The guard logs a request before its body is read. This second entry puts the declaration itself into the Merkle tree.
    await this.accessLog.record({
      method: 'POST',
      route: path,
      path,
      query: { from, to, reason },
      requestId,
      requestedBy: { ...requester },
    })
    await this.coverage.declareGap({ ...span, cause: 'declared' })
    return { from, to, cause: 'declared' }
  }
}
