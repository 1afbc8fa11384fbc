import { isLoss, type Continuity } from '../continuity/continuity.js'
import type { ErasureCounts, MentionCounts } from '../rewrite/journal-entries.js'
import type { ErasureBlocker } from './active-rooms.js'
import type { Mention } from './eraser.js'
import { toCounts, type ErasurePlan, type HoldRejection } from './erasure-plan.js'

/** The result of a dry run. */
export interface ErasurePreview extends ErasureCounts {
  readonly mentions: MentionCounts & {
    /** The first 100 mentions. */
    readonly items: readonly Mention[]
  }
  /** Up to 100 other accounts that contain this one as a whole word. They may be other people, and are not erased. Only in a dry run. */
  readonly similarAccounts?: readonly string[]
  /** The reasons why the erasure would be rejected with status 409. Omitted if there are none. */
  readonly blockers?: readonly ErasureBlocker[]
}

/** @throws StoreUnavailableError */
export const describePlan = async (
  continuity: Continuity,
  erasurePlan: ErasurePlan,
  isAdminAccount: boolean,
): Promise<ErasurePreview | HoldRejection> => {
  const { holdIds, heldRoomIds, scan, ...plan } = erasurePlan
  if (holdIds.length > 0) {
    return { refused: 'legal-hold', holdIds, roomIds: heldRoomIds }
  }
  const blockers: ErasureBlocker[] = isAdminAccount ? [{ cause: 'admin-account', roomId: null }] : [...plan.blockers]
  if (isLoss(await continuity.check())) {
    blockers.unshift({ cause: 'decisions-unconfirmed', roomId: null })
  }
  if (plan.undecidedMentions) {
    blockers.push({ cause: 'mentions-undecided', roomId: plan.undecidedMentions.items[0]!.roomId })
  }
  const mentions = { ...plan.mentions, items: plan.mentionItems }
  return { ...toCounts(plan), mentions, similarAccounts: [...scan.similarAccounts].toSorted(), ...(blockers.length > 0 && { blockers }) }
}
