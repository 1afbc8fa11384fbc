import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { ErasureCounts, AccountErasureService, RecordedErasure } from '#ledger'
import type { Requester } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { ErasureService } from '../erasure.service.js'
import { ERASURES } from '../tokens.js'

interface RemainingSteps {
  /** The manual steps that remain after the erasure. */
  readonly remaining: readonly string[]
}

/**
 * The result of an erasure, with the manual steps that remain. A dry run returns only the counts and the steps.
 * @schemaName ErasureAnswer
 */
export type ErasureResult = ErasureCounts & RemainingSteps & Partial<RecordedErasure>

export class EraseAccountCommand extends Command<ErasureResult | ApiErrorResult> {
  constructor(
    readonly account: string,
    readonly reason: string,
    readonly requestedBy: Requester,
    readonly isDryRun: boolean,
  ) {
    super()
  }
}

@CommandHandler(EraseAccountCommand)
export class EraseAccountHandler implements ICommandHandler<EraseAccountCommand> {
  constructor(
    @Inject(ERASURES) private readonly erasures: AccountErasureService,
    private readonly erasureService: ErasureService,
  ) {}

  async execute({ account, reason, requestedBy, isDryRun }: EraseAccountCommand): Promise<ErasureResult | ApiErrorResult> {
    const result = isDryRun ? await this.erasures.count(account) : await this.erasures.erase({ account, reason, by: requestedBy })
    if ('refused' in result) {
      return result
    }
    return { ...result, remaining: await this.erasureService.remainingSteps() }
  }
}
