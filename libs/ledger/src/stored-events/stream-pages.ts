import { yieldIfBusy } from '#async'
import { livesEmptiedEventType } from '#room'
import { readStreamFromLog, StreamAccessDeniedError, type EventLog, type RawEventLog, type RecordedEvent } from '#store'
import { isOwnEvent } from './own-events.js'
import { getCallbackEvidence } from './stored-callback.js'

/** A page is rewritten in one transaction, which blocks the event loop on SQLite. */
export const eventsPerPage = 250
/** Selected events that are at most this many revisions apart are fetched with one read. */
const maxSkippedRevisions = 20

export type EventPage = readonly RecordedEvent[]

export async function* toPages<Item>(items: AsyncIterable<Item>, size = eventsPerPage): AsyncGenerator<readonly Item[]> {
  let page: Item[] = []
  for await (const item of items) {
    if (page.push(item) === size) {
      yield page
      page = []
      await yieldIfBusy()
    }
  }
  if (page.length > 0) {
    yield page
  }
}

/** Lists the reads that fetch the given revisions. Without revisions, the list covers the whole stream and has no end. */
function* planReads(revisions: readonly number[] | undefined): Generator<{ readonly from: number; readonly limit: number }> {
  if (!revisions) {
    for (let from = 0; ; from += eventsPerPage) {
      yield { from, limit: eventsPerPage }
    }
  }
  let from: number | undefined
  for (const [index, revision] of revisions.entries()) {
    from ??= revision
    const next = revisions[index + 1] ?? Infinity
    if (next - revision > maxSkippedRevisions || next - from >= eventsPerPage) {
      yield { from, limit: revision - from + 1 }
      from = undefined
    }
  }
}

const ignoreAccessDenied = (error: unknown): EventPage => {
  if (!(error instanceof StreamAccessDeniedError)) {
    throw error
  }
  return []
}

/** Yields at least the given revisions, in order. No stream read stays open while the caller works. */
async function* readIncludingHidden(log: RawEventLog, stream: string, revisions?: readonly number[]): AsyncGenerator<RecordedEvent> {
  let last: RecordedEvent | undefined
  for (const read of planReads(revisions)) {
    // A stream with missing revisions can be ahead of the planned read.
    const from = Math.max(read.from, (last?.revision ?? -1) + 1)
    const events = await Array.fromAsync(log.readStream(stream, { from, limit: read.limit })).catch(ignoreAccessDenied)
    const hasGap = events.length === 0 ? !last : events.at(-1)!.revision !== from + events.length - 1
    if (log.canHideEvents && hasGap) {
      yield* readStreamFromLog(log, stream, last?.position)
      return
    }
    yield* events
    if (events.length < read.limit) {
      return
    }
    last = events.at(-1)
    await yieldIfBusy()
  }
}

/**
 * Reads a stream in bounded memory, including events that were deleted, truncated, or protected by an ACL on EventStoreDB. The server hides
 * such events from stream reads, but keeps them in its log until a scavenge. Exports, the feed, and `migrate` can therefore still deliver
 * them. A stream that looks empty costs a search of the log, so use `readOptionalStream` if the stream may not exist.
 * Foreign events are included, because they can contain personal data too.
 * @param revisions The revisions to read, in ascending order. Default: all.
 * @throws StoreUnavailableError
 */
export async function* readStoredEvents(log: EventLog, stream: string, revisions?: readonly number[]): AsyncGenerator<RecordedEvent> {
  let index = 0
  for await (const event of readIncludingHidden(log.raw, stream, revisions)) {
    while ((revisions?.[index] ?? Infinity) < event.revision) {
      index += 1
    }
    if (isOwnEvent(event) && (!revisions || revisions[index] === event.revision)) {
      yield event
    }
  }
}

export const readLastVisibleEvent = async (log: EventLog, stream: string): Promise<RecordedEvent | undefined> =>
  (await Array.fromAsync(log.raw.readStream(stream, { direction: 'backwards', limit: 1 })).catch(ignoreAccessDenied))[0]

/** Like `readStoredEvents`, for a stream that may not exist. It searches the log only if the server restricts the stream. */
export async function* readOptionalStream(log: EventLog, stream: string): AsyncGenerator<RecordedEvent> {
  if ((await readLastVisibleEvent(log, stream)) || (await log.inspectStream(stream)).restriction) {
    yield* readStoredEvents(log, stream)
  }
}

const makesStreamOurs = ({ foreign, type }: RecordedEvent): boolean =>
  foreign === undefined && type !== 'SubjectErased' && type !== livesEmptiedEventType

/**
 * Returns true if the stream has events and another application wrote all of them. Erasure records do not make a stream ours, because
 * releases up to 98f1241 appended them to such streams.
 */
export const isForeignStream = async (log: EventLog, stream: string): Promise<boolean> => {
  // The first event usually decides, which saves reading a whole page.
  const [first] = await Array.fromAsync(log.raw.readStream(stream, { limit: 1 })).catch(ignoreAccessDenied)
  if (first && isOwnEvent(first) && makesStreamOurs(first)) {
    return false
  }
  let hasForeignEvents = false
  for await (const event of readOptionalStream(log, stream)) {
    if (makesStreamOurs(event)) {
      return false
    }
    hasForeignEvents ||= event.foreign !== undefined
  }
  return hasForeignEvents
}

/** Drops the large metadata that a fold of the room does not read, so that all events of a long room fit in memory. */
export const toOutline = (event: RecordedEvent): RecordedEvent => {
  if (event.foreign !== undefined) {
    return event
  }
  const { id, stream, revision, position, type, data } = event
  const { schema, occurredAt, recordedAt, timeSource, claimedAt, occurredAfter, source, actor, operationId, attribution } = event.metadata
  const { window, roomCreatedAt } = event.metadata
  const evidence = getCallbackEvidence(event)
  // A fold treats a callback without a content hash as a possible duplicate.
  const callback = evidence && evidence.contentSha256 === undefined ? {} : undefined
  const erasure = event.metadata['erasure'] && {}
  const metadata = {
    schema,
    occurredAt,
    recordedAt,
    timeSource,
    claimedAt,
    occurredAfter,
    window,
    roomCreatedAt,
    source,
    actor,
    operationId,
    attribution,
    erasure,
    callback,
  }
  return { id, stream, revision, position, type, data, metadata: metadata as RecordedEvent['metadata'] }
}
