import type { ExpectedRevision } from './event-store.js'
import type { EventToAppend } from './event.js'

/**
 * Rejects an append that a store could not read back unchanged:
 *
 * - a name that is empty or not well-formed Unicode, because a lone surrogate would be stored as a different character
 * - data or metadata that is not an object, because EventStoreDB projections fail on it
 * - the same event ID twice
 * - a negative or fractional expected revision
 *
 * @throws TypeError which indicates a bug in the caller
 */
export const assertAppendable = (stream: string, events: readonly EventToAppend[], expected: ExpectedRevision): void => {
  assertName('stream name', stream)
  if (typeof expected === 'number' && !(Number.isSafeInteger(expected) && expected >= 0)) {
    throw new TypeError(`The expected revision must be a non-negative integer, but is ${expected}`)
  }
  const ids = new Set<string>()
  for (const { id, type, data, metadata } of events) {
    assertName('event ID', id)
    assertName('event type', type)
    assertObject('data', type, data)
    assertObject('metadata', type, metadata)
    if (ids.has(id)) {
      throw new TypeError(`Event ID ${id} appears twice in one append to ${stream}`)
    }
    ids.add(id)
  }
}

const assertName = (label: string, name: string): void => {
  if (name === '' || !name.isWellFormed()) {
    throw new TypeError(`The ${label} must be non-empty, well-formed Unicode: ${JSON.stringify(name)}`)
  }
}

const assertObject = (field: string, type: string, value: unknown): void => {
  if (typeof value !== 'object' || value === null) {
    throw new TypeError(`The ${field} of event ${type} must be an object`)
  }
}

/** The action to take for an append: write it, acknowledge it as already written (ending at `revision`), or reject it as a conflict. */
export type AppendCheck =
  | { readonly kind: 'append' }
  | { readonly kind: 'idempotent'; readonly revision: number }
  | { readonly kind: 'conflict' }

const append: AppendCheck = { kind: 'append' }
const conflict: AppendCheck = { kind: 'conflict' }

/**
 * Applies EventStoreDB's rules for expected revisions and retries.
 *
 * - If the stream has grown past the expected revision, the append is a retry only if the events right after that revision have exactly the
 *   same IDs.
 * - If the expectation is met (`any`, `exists`, or the current revision), the append is a retry when all its events are already stored,
 *   consecutively and in the same order. A mix of stored and new events is a conflict.
 *
 * EventStoreDB differs in one case. If the expected revision is the stream's current revision, it stores duplicate IDs a second time. This
 * does not affect retries, because they always use the original expected revision.
 *
 * @param head The revision of the stream's last event, or -1 if the stream is empty.
 * @param storedRevisions For each event to append, the revision at which the stream already contains its ID.
 */
export const checkAppend = (expected: ExpectedRevision, head: number, storedRevisions: readonly (number | undefined)[]): AppendCheck => {
  const [firstRevision] = storedRevisions
  const isMet = isExpectationMet(expected, head)
  if (firstRevision === undefined) {
    return isMet && storedRevisions.every((revision) => revision === undefined) ? append : conflict
  }
  const areConsecutive = storedRevisions.every((revision, index) => revision === firstRevision + index)
  const startWhereExpected = isMet || firstRevision === (expected === 'noStream' ? 0 : Number(expected) + 1)
  return areConsecutive && startWhereExpected ? { kind: 'idempotent', revision: firstRevision + storedRevisions.length - 1 } : conflict
}

const isExpectationMet = (expected: ExpectedRevision, head: number): boolean => {
  switch (expected) {
    case 'any':
      return true
    case 'exists':
      return head >= 0
    case 'noStream':
      return head === -1
    default:
      return head === expected
  }
}

/** The size limits for one append. They are well below EventStoreDB's 1 MiB limit, because nested JSON grows when it is escaped. */
export const appendLimits = { events: 200, characters: 256 * 1024 }

/**
 * Splits a list into chunks that each fit in one append, and preserves the order.
 *
 * @param getSize Returns the size of an item in characters.
 */
export const chunkForAppend = <T>(items: readonly T[], getSize: (item: T) => number): readonly (readonly T[])[] => {
  const chunks: T[][] = []
  // Start at infinity so that the first item creates a new chunk.
  let characters = Infinity
  for (const item of items) {
    const size = getSize(item)
    characters += size
    if (characters > appendLimits.characters || chunks.at(-1)!.length === appendLimits.events) {
      chunks.push([])
      characters = size
    }
    chunks.at(-1)!.push(item)
  }
  return chunks
}
