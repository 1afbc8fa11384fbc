import pRetry, { type RetryContext } from 'p-retry'
import { StoreUnavailableError, type EventStore } from '#store'
import { isSqliteBusyError } from '#store/sqlite-file'

const retryIntervalMs = 1_000
const reportIntervalMs = 60_000

/**
 * Repeats a task for as long as the store is locked or unreachable. Errors that need an operator, such as denied access, are thrown.
 * @param onWaiting Receives the error message after the first failure, and then once a minute.
 */
export const retryDuringOutage = async (
  store: EventStore,
  task: () => Promise<void>,
  onWaiting: (message: string) => void,
): Promise<void> => {
  let lastReportedAt = -Infinity
  const shouldRetry = async ({ error }: RetryContext): Promise<boolean> => {
    if (!(error instanceof StoreUnavailableError) || !(await isOutage(store, error))) {
      return false
    }
    if (performance.now() - lastReportedAt > reportIntervalMs) {
      onWaiting(error.message)
      lastReportedAt = performance.now()
    }
    return true
  }
  await pRetry(() => task(), { retries: Infinity, minTimeout: retryIntervalMs, factor: 1, shouldRetry })
}

const isOutage = async ({ engine }: EventStore, error: StoreUnavailableError): Promise<boolean> => {
  if (engine === 'sqlite') {
    return isSqliteBusyError(error.cause)
  }
  // The driver is slow to load, so import it only when it is needed.
  const { isHostUnresolved, isServerStarting } = await import('#store/eventstoredb')
  return isServerStarting(error) || isHostUnresolved(error)
}
