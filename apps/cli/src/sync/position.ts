import type { Schemas } from '#client'

/** A `recordedSince` that selects everything. */
export const beginningOfTime = new Date(0).toISOString()

/** A read of the changed rooms, and then of the changed broadcasts. */
export interface Poll {
  readonly recordedSince: string
  readonly list: 'rooms' | 'broadcasts'
  readonly cursor?: string
}

/** How far the tables have come. It is stored as JSON, in the same transaction as the rows. */
export interface SyncPosition {
  /** The status that the ledger had while the latest rows were read. */
  readonly status: Schemas['FeedStatus']
  readonly feedCursor: string
  /** The feed's last cursor after the latest rows were read. Those rows can reflect any event up to it. */
  readonly feedEnd?: string | undefined
  /** The `recordedSince` of the next poll. */
  readonly changedSince: string
  readonly unfinishedPoll: Poll | null
  /** A constraint of the stored tables requires this field. */
  readonly usesLease: true
}

export const startPosition: Omit<SyncPosition, 'status'> = {
  feedCursor: 'start',
  feedEnd: undefined,
  changedSince: beginningOfTime,
  unfinishedPoll: null,
  usesLease: true,
}
