/** Looks up events that are no longer readable in a room's stream, for example because the stream was deleted or truncated. */
export interface HiddenEventLookup {
  /** Returns true if the stream may have hidden events. This function is called for every callback, so it must be fast. */
  readonly isRestricted: (stream: string) => boolean
  /** Returns the subset of the given event IDs that have ever been recorded. */
  readonly findRecorded: (eventIds: readonly string[]) => Promise<ReadonlySet<string>>
}
