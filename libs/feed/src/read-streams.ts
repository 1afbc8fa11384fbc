import { bisectStream, readStreamFromLog, StreamAccessDeniedError, type EventStore, type RecordedEvent } from '#store'

export interface StreamReadStart {
  readonly position: bigint
  /** The event at `position`, if it is known. It saves a binary search in that event's stream. */
  readonly event?: Pick<RecordedEvent, 'stream' | 'revision'> | undefined
}

/**
 * Reads the events of one or more streams after a log position, in recording order.
 * @param limit The maximum number of events from all streams together.
 */
export async function* readStreamsAfter(
  store: EventStore,
  streams: readonly string[],
  start: StreamReadStart,
  limit?: number,
): AsyncGenerator<RecordedEvent> {
  if (streams.length === 1) {
    yield* readStreamAfter(store, streams[0]!, start, limit)
    return
  }
  // The streams are read at different moments. Without a common end, a new event in one could move the reader past an event in another.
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

/** If an ACL protects the stream, its events are read from the log, as for an unfiltered feed. */
async function* readStreamAfter(
  store: EventStore,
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
  } catch (error) {
    if (!(error instanceof StreamAccessDeniedError)) {
      throw error
    }
    yield* readStreamFromLog(store, stream, lastPosition, limit)
  }
}
