import type { EventStore } from '#store'
import type { ErasureRequest } from '../rewrite/journal-entries.js'
import { containsAccount } from '../stored-events/replace-word.js'
import { CandidateIndex } from './candidate-index.js'
import type { AccountErasureService } from './erasures.js'

/** The limits of a request, in UTF-8 bytes and in accounts. */
export const erasureLimits = { accountBytes: 1024, reasonBytes: 1024, listLength: 10_000 }

export type ErasureOutcome = Awaited<ReturnType<AccountErasureService['erase' | 'preview']>>

export interface ErasureListRequest extends Omit<ErasureRequest, 'account'> {
  readonly accounts: readonly string[]
  readonly isDryRun: boolean
}

/** Runs one step of a list. `advance` counts events in the search, and then accounts. If it throws, no further account is begun. */
export type ListStepRunner = <Result>(
  step: 'search' | 'accounts',
  work: (advance: (count?: number) => void) => Promise<Result>,
) => Promise<Result>

/** The reason is stored with every erasure, so it must not mention any of the accounts. Check this before erasing the first. */
export const doesReasonNameAnyAccount = ({ accounts, reason }: Pick<ErasureListRequest, 'accounts' | 'reason'>): boolean =>
  accounts.some((account) => containsAccount(reason, account))

/** Waits for the compaction, and returns the erasures with their status after it. @throws StoreUnavailableError */
export const finishErasures = async (
  erasures: AccountErasureService,
  outcomes: readonly ErasureOutcome[],
): Promise<readonly ErasureOutcome[]> => {
  // Even a rejected request may have resumed an erasure that was interrupted earlier.
  await erasures.waitForCompaction()
  const currentById = new Map((await erasures.list()).map((erasure) => [erasure.erasureId, erasure]))
  return outcomes.map((outcome) => ('erasureId' in outcome ? currentById.get(outcome.erasureId)! : outcome))
}

/**
 * Searches the log once for all accounts, erases them in order, and compacts once. A rejected account does not stop the others.
 * @returns one outcome for each account
 * @throws StoreUnavailableError
 */
export const eraseList = async (
  { store, erasures }: { readonly store: EventStore; readonly erasures: AccountErasureService },
  { accounts, isDryRun, ...request }: ErasureListRequest,
  runStep: ListStepRunner,
): Promise<readonly ErasureOutcome[]> => {
  const candidates = new CandidateIndex(store, accounts)
  const requests = accounts.map((account) => ({ ...request, account }))
  await runStep('search', (advance) => candidates.catchUp(advance))
  if (isDryRun) {
    return runStep('accounts', (advance) => Array.fromAsync(requests, (each) => erasures.preview(each, candidates).finally(advance)))
  }
  return finishErasures(erasures, await runStep('accounts', (advance) => erasures.eraseAll(requests, candidates, advance)))
}
