import { StreamAccessDeniedError, type LogReader, type RawEventLog } from '../port/event-store.js'
import type { RecordedEvent } from '../port/event.js'

/**
 * Reads one stream's events by scanning the log. This is slow, but it finds events that `readStream` cannot return because of a deletion, a
 * retention limit, or an ACL. It cannot find events that a scavenge has removed.
 */
export async function* readStreamFromLog(store: LogReader, stream: string, after = -1n, limit = Infinity): AsyncGenerator<RecordedEvent> {
  let remaining = limit
  for await (const event of store.readAll({ after, prefixes: [stream] })) {
    if (event.stream !== stream) {
      continue
    }
    yield event
    remaining -= 1
    if (remaining <= 0) {
      return
    }
  }
}

/**
 * Reads the event with the given revision directly from its stream. Unlike `readEventAt`, it does not search the log for a hidden event.
 *
 * @returns The event, `hidden` if a restriction on the stream hides it, or undefined if it does not exist.
 * @throws StoreUnavailableError
 */
export const readVisibleEventAt = async (
  store: RawEventLog,
  stream: string,
  revision: number,
): Promise<RecordedEvent | 'hidden' | undefined> => {
  const result = await readUnlessDenied(store, stream, revision)
  if (result !== undefined && result !== 'hidden') {
    return result
  }
  const inspection = await store.inspectStream(stream)
  if (inspection.restriction !== undefined) {
    return 'hidden'
  }
  // A denial that ended before the inspection says nothing about whether the event exists.
  return result === 'hidden' ? readUnlessDenied(store, stream, revision) : undefined
}

const readUnlessDenied = async (store: RawEventLog, stream: string, revision: number): Promise<RecordedEvent | 'hidden' | undefined> => {
  try {
    const [event] = await Array.fromAsync(store.readStream(stream, { from: revision, limit: 1 }))
    return event?.revision === revision ? event : undefined
  } catch (error) {
    if (!(error instanceof StreamAccessDeniedError)) {
      throw error
    }
    return 'hidden'
  }
}

/**
 * Reads the event with the given revision, even if the server hides it from reads of its stream. It may be a foreign event.
 *
 * @param findSearchStart Returns a log position before the event, to shorten the search for a hidden event.
 * @returns `scavenged` if the stream is restricted and the log no longer has the event, or undefined if the event does not exist.
 * @throws StoreUnavailableError
 */
export const readEventAt = async (
  store: RawEventLog,
  stream: string,
  revision: number,
  findSearchStart: () => Promise<bigint> = async () => -1n,
): Promise<RecordedEvent | 'scavenged' | undefined> => {
  const visibleEvent = await readVisibleEventAt(store, stream, revision)
  if (visibleEvent !== 'hidden') {
    return visibleEvent
  }
  for await (const event of readStreamFromLog(store, stream, await findSearchStart())) {
    if (event.revision >= revision) {
      return event.revision === revision ? event : 'scavenged'
    }
  }
  return 'scavenged'
}
