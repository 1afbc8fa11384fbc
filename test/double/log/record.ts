/** An event as it is stored in the log. */
export interface LogRecord {
  /** Both the commit and the prepare position. They are equal on a server without explicit transactions. */
  readonly position: bigint
  readonly stream: string
  readonly revision: number
  readonly id: string
  readonly type: string
  readonly isJson: boolean
  readonly data: Uint8Array
  readonly metadata: Uint8Array
  /** Milliseconds since the Unix epoch. */
  readonly created: number
  /** True if a scavenge removed the event. The record keeps its place, so that indexes into the log stay valid, but no read returns it. */
  isScavenged?: boolean
}

/** An event that a client wants to append. */
export type ProposedEvent = Pick<LogRecord, 'id' | 'type' | 'isJson' | 'data' | 'metadata'>

/** The revision that the server assigns to a tombstone: the largest signed 64-bit integer. */
export const tombstoneRevision = 9_223_372_036_854_775_807n

export const isTombstone = ({ type }: LogRecord): boolean => type === '$streamDeleted'
