import type { LogReader, ReadAllOptions, ReadStreamOptions } from '../port/event-store.js'
import type { RecordedEvent } from '../port/event.js'

/** Reads the matching events from the log. Only they count toward the limit, so the log is read again if too few events matched. */
export async function* readMatchingFromLog(
  readLog: (options: ReadAllOptions) => AsyncIterable<RecordedEvent>,
  options: ReadAllOptions,
  isMatch: (event: RecordedEvent) => boolean,
): AsyncGenerator<RecordedEvent> {
  let { after, limit } = options
  let remaining = limit ?? Infinity
  for (;;) {
    let readCount = 0
    for await (const event of readLog({ ...options, after, limit })) {
      after = event.position
      readCount += 1
      if (remaining > 0 && isMatch(event)) {
        remaining -= 1
        yield event
      }
    }
    if (remaining === 0 || readCount !== limit) {
      return
    }
    // Double the page size, so that a long run of other events takes only a few reads.
    limit = readCount * 2
  }
}

/** Like `readMatchingFromLog`, for one stream. */
export async function* readMatchingFromStream(
  store: LogReader,
  stream: string,
  options: ReadStreamOptions,
  isMatch: (event: RecordedEvent) => boolean,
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
      if (remaining > 0 && isMatch(event)) {
        remaining -= 1
        yield event
      }
    }
    if (remaining === 0 || readCount !== page.limit || nextRevision < 0) {
      return
    }
    // Double the page size, so that a long run of other events takes only a few reads.
    page = { ...options, from: nextRevision, limit: readCount * 2 }
  }
}
