import { bisectStream, readStreamFromLog, StreamAccessDeniedError, type EventLog, type RecordedEvent } from '#store'

export interface StreamReadStart {
  readonly position: bigint
  /** The event at `position`, if known. Providing it avoids a binary search in that event's stream. */
  readonly event?: Pick<RecordedEvent, 'stream' | 'revision'> | undefined
}

/**
 * Reads the events of one or more streams after a log position, in recording order.
 * @param limit The maximum number of events from all streams together.
 */
export async function* readStreamsAfter(
  store: EventLog,
  streams: readonly string[],
  start: StreamReadStart,
  limit?: number,
): AsyncGenerator<RecordedEvent> {
  if (streams.length === 1) {
    yield* readStreamAfter(store, streams[0]!, start, limit)
    return
  }
  // Read every stream only up to the same log position. The streams are read at different moments, so a newly appended event in one stream
  // could otherwise make the reader skip an earlier event in another stream.
  const end = await store.head()
  const readers = streams.map((stream) => readStreamAfter(store, stream, start, limit))
  const readNext = async (reader: AsyncGenerator<RecordedEvent>) => {
    const { done, value: event } = await reader.next()
    return done || event.position > end ? [] : [{ reader, event }]
  }
  try {
    let heads = (await Promise.all(readers.map(readNext))).flat()
    for (let count = 0; heads.length > 0 && count !== limit; count += 1) {
      const [oldest, ...others] = heads.toSorted((a, b) => Number(a.event.position - b.event.position))
      yield oldest!.event
      heads = [...others, ...(await readNext(oldest!.reader))]
    }
  } finally {
    await Promise.all(readers.map((reader) => reader.return(undefined)))
  }
}

/**
 * Reads one stream after a log position. If an access control list denies access to the stream, or the stream was permanently deleted, its
 * events are read from the global log instead, where a reader of all rooms finds them too.
 */
async function* readStreamAfter(
  store: EventLog,
  stream: string,
  { position, event: previous }: StreamReadStart,
  limit: number | undefined,
): AsyncGenerator<RecordedEvent> {
  let lastPosition = position
  try {
    const from =
      previous?.stream === stream ? previous.revision + 1 : await bisectStream(store, stream, (event) => event.position <= position)
    for await (const event of store.readStream(stream, { from, limit })) {
      lastPosition = event.position
      yield event
    }
    if (!store.isDeleted(stream)) {
      return
    }
  } catch (error) {
    if (!(error instanceof StreamAccessDeniedError)) {
      throw error
    }
  }
  yield* readStreamFromLog(store, stream, lastPosition, limit)
}
