import type { ExpectedRevision } from './event-store.js'
import type { EventToAppend } from './event.js'

/**
 * Refuses what no store could return as it was: names that are empty or not well-formed Unicode (a lone surrogate would be
 * stored as another character), a body that is not an object (EventStoreDB's projections fail on it), one id twice in an append,
 * and a revision below 0.
 *
 * @throws TypeError a defect of the caller
 */
export const assertAppendable = (stream: string, events: readonly EventToAppend[], expected: ExpectedRevision): void => {
  assertName('stream', stream)
  if (typeof expected === 'number' && !(Number.isSafeInteger(expected) && expected >= 0)) {
    throw new TypeError(`expected revision must be a whole number from 0 on, not ${expected}`)
  }
  const ids = new Set<string>()
  for (const { id, type, data, metadata } of events) {
    assertName('event id', id)
    assertName('event type', type)
    assertObject('data', type, data)
    assertObject('metadata', type, metadata)
    if (ids.has(id)) {
      throw new TypeError(`event id ${id} stands twice in one append to ${stream}`)
    }
    ids.add(id)
  }
}

const assertName = (what: string, name: string): void => {
  if (name === '' || !name.isWellFormed()) {
    throw new TypeError(`${what} must be non-empty, well-formed Unicode: ${JSON.stringify(name)}`)
  }
}

const assertObject = (what: string, type: string, value: unknown): void => {
  if (typeof value !== 'object' || value === null) {
    throw new TypeError(`${what} of event ${type} must be an object`)
  }
}

/** The result of the check: write it, it was written before (up to `revision`), or the stream is not as expected. */
export type AppendCheck =
  | { readonly kind: 'append' }
  | { readonly kind: 'idempotent'; readonly revision: number }
  | { readonly kind: 'conflict' }

const append: AppendCheck = { kind: 'append' }
const conflict: AppendCheck = { kind: 'conflict' }

/**
 * The rule of expectations and retries, as EventStoreDB has it.
 *
 * An expectation that the stream has outgrown is a retry when exactly these ids stand directly behind the expected
 * revision. Where the expectation holds (`any`, `exists`, or the head itself), events that are all known, in this order
 * and without a gap, are a retry too; known and new ones mixed are a conflict. EventStoreDB differs in one point: with
 * the head itself expected it writes known ids a second time, which no retry ever asks for.
 *
 * @param head revision of the stream's last event, -1 when it has none
 * @param known for each event to append, the revision at which its id stands in this stream already
 */
export const checkAppend = (expected: ExpectedRevision, head: number, known: readonly (number | undefined)[]): AppendCheck => {
  const [first] = known
  const held = expected === 'any' || (expected === 'exists' ? head >= 0 : head === (expected === 'noStream' ? -1 : expected))
  if (first === undefined) {
    return held && known.every((revision) => revision === undefined) ? append : conflict
  }
  const standTogether = known.every((revision, index) => revision === first + index)
  const whereExpected = held || first === (expected === 'noStream' ? 0 : Number(expected) + 1)
  return standTogether && whereExpected ? { kind: 'idempotent', revision: first + known.length - 1 } : conflict
}

/** Limits of one append: far below EventStoreDB's (1 MiB), whatever a text becomes as JSON within JSON. */
export const appendLimits = { events: 200, characters: 256 * 1024 }

/** Cuts a list into parts that one append can hold, in its order. @param sizeOf characters */
export const chunkForAppend = <T>(all: readonly T[], sizeOf: (one: T) => number): readonly (readonly T[])[] => {
  const appends: T[][] = []
  let characters = Infinity
  for (const one of all) {
    const size = sizeOf(one)
    characters += size
    if (characters > appendLimits.characters || appends.at(-1)!.length === appendLimits.events) {
      appends.push([])
      characters = size
    }
    appends.at(-1)!.push(one)
  }
  return appends
}
