import { randomUUID } from 'node:crypto'
import type { EventStore, EventToAppend, ExpectedRevision, LogBatch, RecordedEvent } from '../../src/index.js'

/** The store and lifecycle hooks that an adapter provides to the conformance suite. */
export interface StoreUnderTest {
  readonly store: EventStore
  /** Closes the store and opens it again with the same data. Absent if the store is not persistent. */
  readonly reopen?: () => Promise<EventStore>
  readonly close: () => Promise<void>
}

/** Each test uses its own category, because the store may contain events from other tests. */
export const createUniqueCategory = (): string => `conformance${randomUUID().replaceAll('-', '')}`

export const numberedEvent = (n = 0, overrides: Partial<EventToAppend> = {}): EventToAppend => ({
  id: randomUUID(),
  type: 'Counted',
  data: { n },
  metadata: { by: 'conformance' },
  ...overrides,
})

export const numberedEvents = (count: number): EventToAppend[] => Array.from({ length: count }, (_, n) => numberedEvent(n))

export const collect = async <T>(items: AsyncIterable<T>): Promise<T[]> => {
  const collected: T[] = []
  for await (const item of items) {
    collected.push(item)
  }
  return collected
}

export const getEventNumbers = (events: readonly RecordedEvent[]) => events.map(({ data }) => data['n'])

/** Marks the point at which a follower reached the end of the log. */
interface CaughtUp {
  readonly caughtUp: true
  readonly position: bigint
}

/** Yields a follower's events and caught-up markers one at a time. */
export async function* flattenBatches(batches: AsyncIterable<LogBatch>): AsyncGenerator<RecordedEvent | CaughtUp> {
  for await (const { events, position, caughtUp } of batches) {
    yield* events
    if (caughtUp) {
      yield { caughtUp, position }
    }
  }
}

export const isCaughtUp = (item: RecordedEvent | CaughtUp): item is CaughtUp => 'caughtUp' in item

/** Appends events, and throws if the append conflicts. */
export const appendOk = async (store: EventStore, stream: string, events: readonly EventToAppend[], expected: ExpectedRevision = 'any') => {
  const result = await store.append(stream, events, expected)
  if (!result.ok) {
    throw new Error(`append to ${stream} expected ${expected}, found ${result.actual}`)
  }
  return result
}

/** Fails with a description instead of hanging if the promise never settles. The default timeout allows for a busy machine. */
export const expectWithin = async <T>(description: string, promise: Promise<T>, timeoutMs = 60_000): Promise<T> => {
  let timer: NodeJS.Timeout | undefined
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`Timed out after ${timeoutMs} ms waiting for: ${description}`)), timeoutMs)
  })
  return Promise.race([promise, timeout]).finally(() => clearTimeout(timer))
}
