import type { FactSummary } from '#room'
import type { EventToAppend } from '#store'

/** A callback as the event that it would become. */
export interface Candidate extends EventToAppend {
  readonly stream: string
  /** Other IDs under which the callback, or a part of it, may be stored. */
  readonly otherIds: readonly string[]
}

/** Why a callback adds nothing to the ledger. */
export type Exclusion = 'duplicate' | 'erased' | 'expired'

/** Returns the fields that place a candidate in its room's timeline. */
export const summarizeCandidate = ({ id, type, metadata }: Candidate): FactSummary => ({
  eventId: id,
  type,
  source: 'callback',
  occurredAt: String(metadata['occurredAt']),
  timeSource: metadata['timeSource'] as FactSummary['timeSource'],
})
