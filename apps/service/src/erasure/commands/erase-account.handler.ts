import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import {
  withRemainingSteps,
  type AccountErasureService,
  type ErasurePreview,
  type ErasureRequest,
  type Mention,
  type MentionCounts,
  type RecordedErasure,
} from '#ledger'
import { BeforeHookService } from '../../callbacks/before-hooks/before-hook.service.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { ErasureService } from '../erasure.service.js'
import { ERASURES } from '../tokens.js'

interface ErasureDetails {
  readonly mentions?: MentionCounts & {
    /** The first 100 places where the account is mentioned. Present only for a dry run. */
    readonly items?: readonly Mention[]
  }
  /** The manual steps that remain after the erasure. */
  readonly remaining: readonly string[]
}

/**
 * The result of erasing an account, with the manual steps that remain. A dry run returns only a preview: the counts, the mentions of the
 * account, anything that blocks the erasure, and the manual steps.
 * @schemaName ErasureAnswer
 */
export type ErasureResult = Omit<ErasurePreview, 'mentions' | 'activeRoomsChanged'> &
  Partial<Omit<RecordedErasure, keyof ErasurePreview>> &
  ErasureDetails

export class EraseAccountCommand extends Command<ErasureResult | ApiErrorResult> {
  constructor(
    readonly request: ErasureRequest,
    readonly isDryRun: boolean,
    /** Return as soon as the erasure is durably registered. */
    readonly isAsync = false,
  ) {
    super()
  }
}

@CommandHandler(EraseAccountCommand)
export class EraseAccountHandler implements ICommandHandler<EraseAccountCommand> {
  constructor(
    @Inject(ERASURES) private readonly erasures: AccountErasureService,
    private readonly erasureService: ErasureService,
    private readonly beforeHooks: BeforeHookService,
  ) {}

  async execute({ request, isDryRun, isAsync }: EraseAccountCommand): Promise<ErasureResult | ApiErrorResult> {
    // A dry run does not drain the inbox, but it counts the hooks that are on their way to the store.
    await this.beforeHooks.flush()
    const result = isDryRun
      ? await this.erasures.preview(request)
      : await (isAsync ? this.erasures.eraseInBackground(request) : this.erasures.erase(request))
    if ('refused' in result) {
      return result
    }
    return withRemainingSteps(result, await this.erasureService.remainingSteps(isDryRun, [request.account]))
  }
}
