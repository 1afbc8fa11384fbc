import type { ErasureListRequest } from '#ledger'

export type EraseRequest = Omit<ErasureListRequest, 'by'>

export interface Rejection {
  readonly refused: string
  readonly roomIds?: readonly string[]
  readonly holdIds?: readonly string[]
}

/** What the command prints, whether the service or this process has erased the accounts. */
export interface EraseReport {
  /** One for each account: an erasure, a dry run, or a rejection. */
  readonly results: readonly ({ readonly events: number; readonly status?: string } | Rejection)[]
  /** Set if erased data may still be on disk. It ends with what to do. */
  readonly unfinishedBecause: string | undefined
  /** Set if a request failed partway through the list. `results` then has only the accounts before that request. */
  readonly interruptedBecause?: string | undefined
}
