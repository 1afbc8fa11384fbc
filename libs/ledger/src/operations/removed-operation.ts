import { readFirstOwnEvent, StoreUnavailableError, type EventStore, type RecordedEvent } from '#store'
import { readLastRestoreMark } from '../common/history-marks.js'
import { erasureJournalStream, listUnfinishedRewrites } from '../rewrite/rewrite-journal.js'
import { erasedRequestHash } from './idempotency.js'

/** Releases up to 0.3.0, whose claims have no `version`, also emptied requests that were newer than the cutoff. */
const mayHaveEmptiedRequest = ({ data: { before } }: RecordedEvent, claim: RecordedEvent): boolean =>
  claim.data['version'] === undefined || typeof before !== 'string' || String(claim.metadata['recordedAt']) < before

/**
 * Explains a claimed key without an operation. Either the first attempt ended before it recorded its request, so that a retry may continue,
 * or the operation was removed after the vendor had been called. When in doubt, it counts as removed.
 * @throws StoreUnavailableError, also while an erasure may be renaming the operation's room
 */
export const mayOperationBeRemoved = async (store: EventStore, claim: RecordedEvent): Promise<boolean> => {
  const restore = await readLastRestoreMark(store)
  if (claim.data['sha256'] === erasedRequestHash || (restore && restore.position > claim.position)) {
    return true
  }
  const laterErasureIds = new Set<unknown>()
  for await (const entry of store.readStream(erasureJournalStream, { direction: 'backwards' })) {
    if (entry.position < claim.position) {
      break
    }
    if (entry.type === 'ErasureBegun') {
      laterErasureIds.add(entry.data['erasureId'])
    } else if (mayHaveEmptiedRequest(entry, claim)) {
      return true
    }
  }
  if (laterErasureIds.size === 0) {
    return false
  }
  // An erasure moves the room first, and then replaces the claim with one that has the new room ID.
  await store.syncRewrites()
  const isErasing = (await listUnfinishedRewrites(store)).some(({ erasureId }) => laterErasureIds.has(erasureId))
  if (isErasing || (await readFirstOwnEvent(store, claim.stream))?.id !== claim.id) {
    throw new StoreUnavailableError('An erasure must finish before this Idempotency-Key can be checked')
  }
  return false
}
