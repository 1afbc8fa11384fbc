import { StoreUnavailableError } from '#store'

const maxAttempts = 20

/**
 * Repeats a rewrite until it succeeds.
 * @param tryRewrite Reads events and replaces them. Returns false if they changed in between.
 * @throws StoreUnavailableError if the store fails, or if every attempt conflicts
 */
export const retryOnConflict = async (tryRewrite: () => Promise<boolean>): Promise<void> => {
  for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
    if (await tryRewrite()) {
      return
    }
  }
  throw new StoreUnavailableError(`Could not rewrite events: all ${maxAttempts} attempts conflicted with other writes`)
}
