import { importedCallbackSource } from '#live-engine'
import { isBeforeHook } from '#room'
import { createDeduplicatingAppender, type EventStore, type EventToAppend, type RecordedEvent } from '#store'
import { ignoreIndexError, type EventIndex } from '../admission/erased-event-finder.js'
import type { EnvelopeContext } from '../common/envelope.js'
import { toRawCallbackEvent, type PassthroughCallback } from './raw-callback.js'

export interface RawCallbackAppenderDeps extends EnvelopeContext {
  readonly store: EventStore
  readonly eventIndex?: EventIndex | undefined
}

/** Other instances append to the same stream, and their clocks may be behind by this much. */
const maxClockSkewMs = 5 * 60_000

/**
 * Creates a function that stores each kept or quarantined callback once. Such a stream can have millions of events, and EventStoreDB does
 * not look up their IDs, so duplicates are searched in the event index and in the part of the stream that is not indexed yet.
 */
export const createRawCallbackAppender = (deps: RawCallbackAppenderDeps) => {
  const appendOnce = createDeduplicatingAppender(deps.store)
  const index = deps.store.alwaysDeduplicates ? undefined : deps.eventIndex

  return async (stream: string, callbacks: readonly PassthroughCallback[]): Promise<void> => {
    const events = callbacks.map((callback) => toRawCallbackEvent(deps, callback))
    const repeatable = callbacks.filter(({ isNew }) => !isNew)
    if (repeatable.length === 0) {
      return appendOnce(stream, events, () => true)
    }
    const indexedPosition = index?.position() ?? -1n
    const unindexedEvents = index && (await removeIndexedEvents(index, events).catch(ignoreIndexError))
    const earliestMs = Math.min(...repeatable.map(getEarliestRecordingMs))
    const isSearchLimit = ({ position, metadata }: RecordedEvent): boolean =>
      (unindexedEvents !== undefined && position <= indexedPosition) || Date.parse(String(metadata['recordedAt'])) < earliestMs
    return appendOnce(stream, unindexedEvents ?? events, isSearchLimit)
  }
}

/** A before-hook gets its identity when it is received, so it cannot have been recorded earlier. Any other callback can. */
const getEarliestRecordingMs = ({ callback: { command, body, receivedAt, receivedFrom } }: PassthroughCallback): number =>
  receivedAt !== undefined && receivedFrom !== importedCallbackSource && isBeforeHook(command, body)
    ? Date.parse(receivedAt) - maxClockSkewMs
    : -Infinity

const removeIndexedEvents = async (index: EventIndex, events: readonly EventToAppend[]): Promise<readonly EventToAppend[]> => {
  const eventIds = events.map(({ id }) => id).filter((id) => index.indexOf(id) !== undefined)
  if (eventIds.length === 0) {
    return events
  }
  // Read the events, because the index may not have noticed yet that a restore has lost them.
  const storedIds = new Set(await Array.fromAsync(index.readEvents({ eventIds }, { upTo: index.position() }), ({ id }) => id))
  return events.filter(({ id }) => !storedIds.has(id))
}
