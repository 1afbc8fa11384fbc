/** The stream state that a writer expects, as defined by the protocol. */
export type ExpectedStreamState = 'any' | 'noStream' | 'streamExists' | number

export interface StreamWriteState {
  /** The revision of the last event ever written, or -1 if there is none. */
  readonly head: number
  readonly tombstoned: boolean
  readonly softDeleted: boolean
  readonly hasMetadata: boolean
  idAt(revision: number): string | undefined
  /** Returns the revision of an event ID in this stream, if the ID is still in the server's cache. */
  getCachedRevision(id: string): number | undefined
}

export type AppendCheckResult =
  | { readonly kind: 'ok' }
  | { readonly kind: 'idempotent'; readonly revision: number }
  | { readonly kind: 'wrong'; readonly actual: number }
  | { readonly kind: 'deleted' }

const ok: AppendCheckResult = { kind: 'ok' }

/**
 * Applies the server's expected-revision and idempotency checks, in the same order as IndexWriter in EventStoreDB 22.10.
 *
 * With ANY or STREAM_EXISTS, duplicates are detected only through the ID cache, which a restart clears. With an expected revision,
 * the events after that revision are compared by ID. Known IDs are written again only if the expected revision is the current head.
 */
export const checkAppend = (stream: StreamWriteState, expected: ExpectedStreamState, ids: readonly string[]): AppendCheckResult => {
  const { head } = stream
  const wrongRevision: AppendCheckResult = { kind: 'wrong', actual: head }
  if (stream.tombstoned) {
    return { kind: 'deleted' }
  }
  if (expected === 'streamExists') {
    if (stream.softDeleted) {
      return { kind: 'deleted' }
    }
    if (head < 0 && !stream.hasMetadata) {
      return wrongRevision
    }
  }
  if (expected === 'any' || expected === 'streamExists') {
    const cachedRevisions = ids.map((id) => stream.getCachedRevision(id))
    const firstUnknownIndex = cachedRevisions.indexOf(undefined)
    if (firstUnknownIndex === 0 || ids.length === 0) {
      return ok
    }
    return firstUnknownIndex > 0 ? wrongRevision : { kind: 'idempotent', revision: cachedRevisions.at(-1)! }
  }
  const expectedRevision = expected === 'noStream' ? -1 : expected
  if (expectedRevision > head) {
    return wrongRevision
  }
  if (expectedRevision === head) {
    return ok
  }
  const firstMismatchIndex = ids.findIndex((id, index) => stream.idAt(expectedRevision + 1 + index) !== id)
  if (firstMismatchIndex === 0 && expected === 'noStream' && stream.softDeleted) {
    return ok
  }
  if (firstMismatchIndex >= 0 || ids.length === 0) {
    return wrongRevision
  }
  return { kind: 'idempotent', revision: expectedRevision + ids.length }
}
