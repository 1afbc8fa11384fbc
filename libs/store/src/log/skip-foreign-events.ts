import type { AppendResult, EventLog, EventStore } from '../port/event-store.js'
import type { EventToAppend, RecordedEvent } from '../port/event.js'

const maxAppendAttempts = 20

/** Returns true if another program wrote the event. See `filterForeignEvents`. */
export const isForeignEvent = ({ foreign }: RecordedEvent): boolean => foreign !== undefined

/** Returns the first event that the ledger itself wrote to the stream, or undefined if there is none. */
export const readFirstOwnEvent = async (store: EventLog, stream: string): Promise<RecordedEvent | undefined> =>
  (await Array.fromAsync(store.readStream(stream, { limit: 1 })))[0]

/** Returns the last event that the ledger itself wrote to the stream, or undefined if there is none. */
export const readLastOwnEvent = async (store: EventLog, stream: string): Promise<RecordedEvent | undefined> =>
  (await Array.fromAsync(store.readStream(stream, { direction: 'backwards', limit: 1 })))[0]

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
    for await (const event of store.raw.readStream(stream, { from: previous + 1 })) {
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
