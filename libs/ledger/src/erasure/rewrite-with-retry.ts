import { StoreUnavailableError, type EventStore, type EventReplacement } from '#store'

const maxAttempts = 20

/**
 * Computes event replacements and applies them. Starts over if another instance has rewritten the same events in the meantime.
 * @throws StoreUnavailableError if the store fails, or if every attempt conflicts
 */
export const rewriteWithRetry = async (
  store: EventStore,
  computeChanges: () => Promise<readonly EventReplacement[]>,
): Promise<readonly EventReplacement[]> => {
  for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
    const changes = await computeChanges()
    if (changes.length === 0 || (await store.rewrite!(changes))) {
      return changes
    }
  }
  throw new StoreUnavailableError(`Could not rewrite events: all ${maxAttempts} attempts conflicted with other rewrites`)
}
