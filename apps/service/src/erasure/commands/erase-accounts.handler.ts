import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import { withTimeout } from '#async'
import {
  doesReasonNameAnyAccount,
  eraseList,
  isRefusal,
  withRemainingSteps,
  type AccountErasureService,
  type ErasureListRequest,
  type ListStepRunner,
} from '#ledger'
import { LOGGER, type Logger } from '#platform'
import { markErrorAsSensitive, type EventStore } from '#store'
import { BeforeHookService } from '../../callbacks/before-hooks/before-hook.service.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { EVENT_STORE } from '../../infrastructure/tokens.js'
import { ErasureService } from '../erasure.service.js'
import { ERASURES } from '../tokens.js'

/** The lines also keep proxies from closing the connection. */
const progressIntervalMs = 1_000

export interface ErasureListStream {
  /** Starts the list, and yields NDJSON. Once the signal aborts, no further account is begun. */
  readonly lines: (signal: AbortSignal) => AsyncIterable<string>
}

export class EraseAccountsCommand extends Command<ErasureListStream | ApiErrorResult> {
  constructor(readonly request: ErasureListRequest) {
    super()
  }
}

@CommandHandler(EraseAccountsCommand)
export class EraseAccountsHandler implements ICommandHandler<EraseAccountsCommand> {
  constructor(
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(ERASURES) private readonly erasures: AccountErasureService,
    @Inject(LOGGER) private readonly logger: Logger,
    private readonly erasureService: ErasureService,
    private readonly beforeHooks: BeforeHookService,
  ) {}

  async execute({ request }: EraseAccountsCommand): Promise<ErasureListStream | ApiErrorResult> {
    if (!request.isDryRun && doesReasonNameAnyAccount(request)) {
      return { refused: 'reason-names-account' }
    }
    await this.beforeHooks.flush()
    return { lines: (signal) => this.streamProgress(request, signal) }
  }

  private async *streamProgress(request: ErasureListRequest, signal: AbortSignal): AsyncGenerator<string> {
    let done = 0
    const runStep: ListStepRunner = (step, work) => {
      signal.throwIfAborted()
      return work(() => {
        done += Number(step === 'accounts')
        signal.throwIfAborted()
      })
    }
    const lastLine = this.erase(request, runStep).catch((error: unknown) => {
      if (!signal.aborted) {
        this.logger.error({ context: 'erasure', err: markErrorAsSensitive(error) }, 'A list of erasures failed')
      }
      return { done, error: "The list was interrupted. The service's log has the cause, and it is safe to repeat the request." }
    })
    let result: object | undefined
    while (!result) {
      yield `${JSON.stringify({ done })}\n`
      result = await withTimeout(progressIntervalMs, () => lastLine, { fallback: undefined })
    }
    yield `${JSON.stringify(result)}\n`
  }

  private async erase(request: ErasureListRequest, runStep: ListStepRunner): Promise<object> {
    const outcomes = await eraseList({ store: this.store, erasures: this.erasures }, request, runStep)
    const steps = await this.erasureService.remainingSteps(request.isDryRun, request.accounts)
    return {
      done: outcomes.length,
      results: outcomes.map((outcome) => (isRefusal(outcome) ? outcome : withRemainingSteps(outcome, steps))),
    }
  }
}
