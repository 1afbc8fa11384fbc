import type { FastifyRequest } from 'fastify'
import { unwrapOrThrow } from './errors/refusals.js'

/** The fields that mark a response as incomplete. `completeness/enforce-completeness.ts` adds them to JSON responses. */
export interface CompletenessMarks {
  /** How far the room index is behind the log, in events on SQLite and in bytes on EventStoreDB. */
  readonly indexLag?: number | undefined
  /** The retention cutoff, if the request covers time before it. */
  readonly expiredBefore?: string | undefined
  /** The number of callbacks that this instance has acknowledged, but not recorded yet. */
  readonly inboxBacklog?: number | undefined
  /** The coverage gaps that overlap the period of the request. */
  readonly coverageGaps?: { readonly count: number; readonly seconds: number; readonly briefRestarts: number } | undefined
  /** How many further gaps of that period an administrator has resolved. */
  readonly resolvedGaps?: number | undefined
  /** When coverage was first recorded, if the request names an earlier time. */
  readonly coveredSince?: string | undefined
}

export const expiredBeforeHeader = 'Ledger-Expired-Before'

declare module 'fastify' {
  interface FastifyRequest {
    /** Returns the marks for the data that has been read so far. Absent on routes whose responses are always complete. */
    getCompletenessMarks?: () => CompletenessMarks
  }
}

/** Rejects the request with 503 if the room index lacks events. It guards formats that cannot carry `indexLag`. */
export const assertIndexComplete = (request: Pick<FastifyRequest, 'getCompletenessMarks'>): void => {
  if (request.getCompletenessMarks?.().indexLag !== undefined) {
    unwrapOrThrow({ refused: 'not-caught-up' } as const)
  }
}
