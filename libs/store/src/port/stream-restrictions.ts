/**
 * How the server restricts a stream.
 *
 * - `hard-deleted`: the stream was permanently deleted.
 * - `access-denied`: an ACL prevents the ledger's user from reading the stream.
 * - `soft-deleted`: all events are hidden. New events can still be appended.
 * - `read-only`: an ACL prevents the ledger's user from appending to the stream.
 * - `limited`: `$maxAge` or `$maxCount` hides old events, now or in the future.
 * - `truncated`: the first events are hidden or gone.
 */
export type StreamRestriction = 'hard-deleted' | 'access-denied' | 'soft-deleted' | 'read-only' | 'limited' | 'truncated'

export interface StreamInspection {
  /** The most severe restriction, or undefined if there is none. */
  readonly restriction: StreamRestriction | undefined
  /** The revision of the first event that can be read, or -1 if there is none. */
  readonly firstRevision: number
}

/** What an administrator has done to streams. A store that cannot hide events reports no restriction. */
export interface StreamRestrictions {
  /** True if an administrator can hide, delete, or protect streams behind the ledger's back. */
  readonly canHideEvents: boolean

  /** Returns true if the last read of the stream found it permanently deleted. */
  readonly isDeleted: (stream: string) => boolean

  /**
   * Returns a value that changes whenever the server may have run a scavenge, which removes deleted and truncated events from the log.
   * Returns undefined if no scavenge has run.
   */
  readonly lastScavenge: () => Promise<string | undefined>

  /**
   * Checks whether the server hides a stream's events or restricts access to them. Does not write anything.
   *
   * @throws StoreUnavailableError
   */
  readonly inspectStream: (stream: string) => Promise<StreamInspection>

  /**
   * Lists the streams that match a prefix and have ever had a retention limit, an ACL, a truncation, or a soft delete.
   */
  readonly listConfiguredStreams: (prefixes: readonly string[], options?: ConfiguredStreamsOptions) => Promise<readonly string[]>

  /**
   * Returns true if the server still has a stream whose events a rewrite has all moved to another stream. Its name may contain an erased
   * account ID. If any events were moved, this searches the log, so that an ACL does not affect the result.
   *
   * @throws StoreUnavailableError
   */
  readonly isVacated: (stream: string) => Promise<boolean>
}

export interface ConfiguredStreamsOptions {
  /**
   * Ignores the settings that a projection gives its output streams. Use it only for the output of the ledger's own projections, because
   * another projection can truncate a room's stream with the same settings.
   */
  readonly ignoreProjectionSettings?: boolean
}
