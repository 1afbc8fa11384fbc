import { type Auditor, CheckpointRefused, findEvent, type SignedCheckpoint } from '#audit'
import { isRefusal } from '#ledger'
import type { RecordedEvent } from '#store'
import type { Audit } from '../parts.js'
import type { Refused } from '../http/refusals.js'

/** Milliseconds for the tree to take in the newest events. */
const catchUpMs = 5_000

/** The index of an event in the tree, also of one that was written just before. */
export const findLeaf = async ({ log }: Audit, eventId: string): Promise<number | Refused> => {
  const index = log.indexOf(eventId)
  if (index !== undefined) return index
  const isComplete = await log.catchUp(catchUpMs)
  return log.indexOf(eventId) ?? (isComplete ? { refused: 'not-under-tree', eventId } : { refused: 'tree-behind' })
}

/** The event itself. */
export const findKept = async (audit: Audit, eventId: string): Promise<RecordedEvent | Refused> => {
  const index = await findLeaf(audit, eventId)
  return isRefusal(index) ? index : ((await findEvent(audit, eventId)) ?? { refused: 'not-under-tree', eventId })
}

/** Signs a checkpoint of the whole log, or gives the auditor's reason not to. */
export const checkpointNow = async (auditor: Auditor): Promise<SignedCheckpoint | Refused> => {
  try {
    return await auditor.checkpointNow()
  } catch (error) {
    if (error instanceof CheckpointRefused) return { refused: 'no-checkpoint', kind: error.kind, reason: error.message }
    throw error
  }
}
