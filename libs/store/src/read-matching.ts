import type { ReadAllOptions } from './event-store.js'
import type { RecordedEvent } from './event.js'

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
