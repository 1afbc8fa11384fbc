import { type EventLog, type RecordedEvent } from '#store'
import type { RecordedErasure } from '../erasure/erasure-history.js'
import { erasureJournalStream, listPendingErasures } from '../rewrite/rewrite-journal.js'
import type { ErasureRequestWithCounts } from '../rewrite/journal-entries.js'
import type { LedgerComparison } from './compare-ledgers.js'

/** An erasure that the backup lacks. */
export interface LaterErasure extends Pick<RecordedErasure, 'erasureId' | 'requestedAt' | 'reason'> {
  /** False if the account may remain in the restored ledger. */
  readonly isApplied: boolean
  /** Set if the erasure must run on the restored ledger, because copying its events is not enough. */
  readonly request: ErasureRequestWithCounts | undefined
}

/** Erased events can be copied only if each `erased:N` means the same erasure in both ledgers. */
export const haveSameErasureNumbers = async (backup: EventLog, decisions: readonly RecordedEvent[]): Promise<boolean> => {
  const firstLaterEntry = decisions.find(({ stream }) => stream === erasureJournalStream)
  const rivals = firstLaterEntry ? backup.readStream(erasureJournalStream, { from: firstLaterEntry.revision }) : []
  return (await Array.fromAsync(rivals)).length === 0
}

const rebuildRequest = (account: string, { reason, requestedBy, mentions }: RecordedErasure): ErasureRequestWithCounts => {
  const policy = mentions?.kept === 0 ? 'replace' : 'keep'
  return { account, reason: reason ?? '', by: requestedBy, mentions: mentions?.total ? policy : undefined, mentionCounts: mentions }
}

/**
 * Decides how to apply each later erasure. A finished erasure has forgotten its account, but the backup usually reveals it.
 * @param isCopyEnough True if the copied events are all the events of the backup that an erasure can change.
 */
export const planLaterErasures = async (
  replaced: EventLog,
  decisions: readonly RecordedEvent[],
  { accountsByAlias }: LedgerComparison,
  isCopyEnough: boolean,
): Promise<readonly LaterErasure[]> => {
  const entries = decisions.filter(({ type }) => type === 'ErasureBegun')
  const allPending = entries.length === 0 ? [] : await listPendingErasures(replaced).catch(() => [])
  return entries.flatMap(({ revision, data, metadata }): LaterErasure | [] => {
    const entry = { erasureId: String(data['erasureId']), requestedAt: String(metadata['recordedAt']) }
    const pending = allPending.find(({ erasureId }) => erasureId === entry.erasureId)
    if (pending) {
      const { account, reason, by, mentions, mentionCounts } = pending
      return { ...entry, reason, isApplied: true, request: { account, reason, by, mentions, mentionCounts } }
    }
    const record = decisions.find((event) => event.type === 'ErasureRequested' && event.data['erasureId'] === entry.erasureId)
    if (!record) {
      return []
    }
    const erasure = record.data as unknown as RecordedErasure
    const account = isCopyEnough ? undefined : accountsByAlias.get(`erased:${revision + 1}`)
    const request = account === undefined ? undefined : rebuildRequest(account, erasure)
    return { ...entry, reason: erasure.reason, isApplied: isCopyEnough || request !== undefined, request }
  })
}
