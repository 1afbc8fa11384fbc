import { appendLimits } from './append-rules.js'
import type { EventLog } from './event-store.js'
import type { RecordedEvent } from './event.js'

/**
 * Leaves out the second copy of an event that two instances of an earlier release both stored. Such a copy closely follows its original, so
 * a read that starts in the middle of a stream looks back by only one append.
 */
export async function* skipRepeatedEvents(log: EventLog, events: AsyncIterable<RecordedEvent>): AsyncGenerator<RecordedEvent> {
  const idsByStream = new Map<string, Set<string>>()
  const readEarlierIds = async ({ stream, revision }: RecordedEvent): Promise<Set<string>> => {
    const options = { direction: 'backwards', from: revision - 1, limit: appendLimits.events } as const
    return new Set(revision === 0 ? [] : await Array.fromAsync(log.readStream(stream, options), ({ id }) => id))
  }
  for await (const event of events) {
    const ids = idsByStream.get(event.stream) ?? (await readEarlierIds(event))
    if (!ids.has(event.id)) {
      yield event
    }
    idsByStream.set(event.stream, ids.add(event.id))
  }
}
