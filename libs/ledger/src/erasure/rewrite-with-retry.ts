import type { EventStore, EventReplacement } from '#store'

/** Computes event replacements and applies them. Starts over if another instance has rewritten the same events in the meantime. */
export const rewriteWithRetry = async (
  store: EventStore,
  computeChanges: () => Promise<readonly EventReplacement[]>,
): Promise<readonly EventReplacement[]> => {
  for (;;) {
    const changes = await computeChanges()
    if (changes.length === 0 || (await store.rewrite!(changes))) {
      return changes
    }
  }
}
