import pRetry from 'p-retry'
import { StreamAccessDeniedError } from '#store'

/**
 * Retries a write if the store denies access. If the stream's ACL is the cause, every attempt fails. If the denial is only temporary, the
 * retry keeps the callback out of the quarantine, where it would have to wait for an administrator.
 */
export const retryIfDenied = <Result>(write: () => Promise<Result>): Promise<Result> =>
  pRetry(() => write(), { retries: 2, minTimeout: 0, shouldRetry: ({ error }) => error instanceof StreamAccessDeniedError })
