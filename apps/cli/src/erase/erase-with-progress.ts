import {
  eraseList,
  finishErasures,
  isRefusal,
  type AccountErasureService,
  type ErasureListRequest,
  type ErasureOutcome,
  type ErasureRequest,
  type RecordedErasure,
} from '#ledger'
import type { EventStore } from '#store'
import { createProgressReporter } from '../common/progress.js'

const progressIntervalMs = 500

/** Counts the rewritten events. It shows progress only if the erasure takes longer than one interval. */
const eraseOne = async (erasures: AccountErasureService, request: ErasureRequest, isDryRun: boolean): Promise<ErasureOutcome> => {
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

/** For a list, it counts the searched events, and then the accounts. */
export const eraseWithProgress = async (
  services: { readonly store: EventStore; readonly erasures: AccountErasureService },
  listRequest: ErasureListRequest,
  isList: boolean,
): Promise<readonly ErasureOutcome[]> => {
  const { accounts, isDryRun, ...request } = listRequest
  if (!isList) {
    return finishErasures(services.erasures, [await eraseOne(services.erasures, { ...request, account: accounts[0]! }, isDryRun)])
  }
  return eraseList(services, listRequest, (step, work) =>
    step === 'search'
      ? createProgressReporter(process.stderr)('Searching', undefined, work)
      : createProgressReporter(process.stderr, 'accounts')(isDryRun ? 'Checking' : 'Erasing', accounts.length, work),
  )
}
