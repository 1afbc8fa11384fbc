import pRetry from 'p-retry'
import { StoreUnavailableError } from '#store'

const maxAttempts = 20

class RewriteConflictError extends StoreUnavailableError {}

/**
 * Repeats a rewrite until it succeeds.
 * @param tryRewrite Reads events and replaces them. Returns false if they changed in between.
 * @throws StoreUnavailableError if the store fails, or if every attempt conflicts
 */
export const retryOnConflict = (tryRewrite: () => Promise<boolean>): Promise<void> =>
  pRetry(
    async () => {
      if (!(await tryRewrite())) {
        throw new RewriteConflictError(`Could not rewrite events: all ${maxAttempts} attempts conflicted with other writes`)
      }
    },
    { retries: maxAttempts - 1, minTimeout: 0, shouldRetry: ({ error }) => error instanceof RewriteConflictError },
  )
