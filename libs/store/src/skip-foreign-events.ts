import type { AppendResult, EventLog, EventStore, ReadStreamOptions } from './event-store.js'
import type { EventToAppend, RecordedEvent } from './event.js'

export type StreamReader = Pick<EventLog, 'readStream'>

const maxAppendAttempts = 20

/** Returns true if another program wrote the event. See `markForeignEvents`. */
export const isForeignEvent = ({ foreign }: RecordedEvent): boolean => foreign !== undefined

/** Leaves out foreign events again, for code that otherwise works on the view from `withForeignEvents`. */
export const withoutForeignEvents = (store: StreamReader): StreamReader => ({
  readStream: (stream, options = {}) => readOwnEvents(store, stream, options),
})

/** Returns the first event that the ledger itself wrote to the stream, or undefined if there is none. */
export const readFirstOwnEvent = async (store: StreamReader, stream: string): Promise<RecordedEvent | undefined> =>
  (await Array.fromAsync(readOwnEvents(store, stream, { limit: 1 })))[0]

/** Returns the last event that the ledger itself wrote to the stream, or undefined if there is none. */
export const readLastOwnEvent = async (store: StreamReader, stream: string): Promise<RecordedEvent | undefined> =>
  (await Array.fromAsync(readOwnEvents(store, stream, { direction: 'backwards', limit: 1 })))[0]

export async function* readOwnEvents(
  store: StreamReader,
  stream: string,
  options: ReadStreamOptions,
  isOwn = (event: RecordedEvent): boolean => !isForeignEvent(event),
): AsyncGenerator<RecordedEvent> {
  const step = options.direction === 'backwards' ? -1 : 1
  let remaining = options.limit ?? Infinity
  let page = options
  for (;;) {
    let readCount = 0
    let nextRevision = -1
    for await (const event of store.readStream(stream, page)) {
      readCount += 1
      nextRevision = event.revision + step
      if (remaining > 0 && isOwn(event)) {
        remaining -= 1
        yield event
      }
    }
    if (remaining === 0 || readCount !== page.limit || nextRevision < 0) {
      return
    }
    // Double the page size, so that a long run of foreign events takes only a few reads.
    page = { ...options, from: nextRevision, limit: readCount * 2 }
  }
}

/**
 * Appends with optimistic concurrency, but does not count foreign events as a conflict.
 *
 * @param lastRevision The revision of the last event that the caller has read, or -1 if there was none.
 * @throws the same errors as `EventStore.append`
 */
export const appendPastForeignEvents = async (
  store: EventStore,
  stream: string,
  events: readonly EventToAppend[],
  lastRevision: number,
): Promise<AppendResult> => {
  let expected = lastRevision
  for (let attempt = 1; ; attempt += 1) {
    const result = await store.append(stream, events, expected < 0 ? 'noStream' : expected)
    if (result.ok || attempt === maxAppendAttempts) {
      return result
    }
    const previous = expected
    for await (const event of store.readStream(stream, { from: previous + 1, includeForeign: true })) {
      if (!isForeignEvent(event)) {
        return result
      }
      expected = event.revision
    }
    if (expected === previous) {
      return result
    }
  }
}
