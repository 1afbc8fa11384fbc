import { CandidateIndex, isRefusal, type AccountErasureService, type ErasureRequest, type RecordedErasure } from '#ledger'
import type { EventStore } from '#store'
import { createProgressReporter } from '../common/progress.js'

type Outcome = Awaited<ReturnType<AccountErasureService['erase' | 'preview']>>

const progressIntervalMs = 500

/** Counts the rewritten events. It shows progress only if the erasure takes longer than one interval. */
export const eraseOne = async (erasures: AccountErasureService, request: ErasureRequest, isDryRun: boolean): Promise<Outcome> => {
  if (isDryRun) {
    return erasures.preview(request)
  }
  const registered = Promise.withResolvers<RecordedErasure>()
  const result = erasures.erase(request, registered.resolve)
  const erasure = await Promise.race([registered.promise, result])
  if (isRefusal(erasure)) {
    return erasure
  }
  return createProgressReporter(process.stderr)('Erasing', erasure.events, async (advance) => {
    let shown = 0
    const show = (done: number): void => {
      advance(done - shown)
      shown = done
    }
    using _timer = setInterval(() => show(erasures.getProgress(erasure).done ?? shown), progressIntervalMs)
    await result
    if (shown > 0) {
      show(erasure.events)
    }
    return result
  })
}

/** Searches the log once for all accounts, and then takes them in order. It counts the searched events, and then the accounts. */
export const eraseList = async (
  store: EventStore,
  erasures: AccountErasureService,
  requests: readonly ErasureRequest[],
  isDryRun: boolean,
): Promise<readonly Outcome[]> => {
  const candidates = new CandidateIndex(
    store,
    requests.map(({ account }) => account),
  )
  await createProgressReporter(process.stderr)('Searching', undefined, (advance) => candidates.catchUp(advance))
  const runWithProgress = createProgressReporter(process.stderr, 'accounts')
  if (!isDryRun) {
    return runWithProgress('Erasing', requests.length, (advance) => erasures.eraseAll(requests, candidates, advance))
  }
  return runWithProgress('Checking', requests.length, (advance) =>
    Array.fromAsync(requests, (request) => erasures.preview(request, candidates).finally(advance)),
  )
}
