import type { RecordedEvent } from '../port/event.js'

/** A limit on the number of events is not enough, because one event can hold a callback of 256 KiB. */
const maxCharactersPerBatch = 2 * 1024 * 1024

export interface EventBatch {
  readonly events: readonly RecordedEvent[]
  /** True if the batch ended at its size limit. More events may then follow, even if fewer were returned than requested. */
  readonly isCutShort: boolean
}

/** Another program can write an event that is nested too deeply for `JSON.stringify`. Its size is unknown, so it ends the batch. */
const countCharacters = ({ data, metadata }: RecordedEvent): number => {
  try {
    return JSON.stringify([data, metadata]).length
  } catch {
    return maxCharactersPerBatch
  }
}

/** Collects the events of a read, and ends the read after the event that reaches the size limit. */
export const takeBatch = async (read: AsyncIterable<RecordedEvent>): Promise<EventBatch> => {
  const events: RecordedEvent[] = []
  let characters = 0
  for await (const event of read) {
    events.push(event)
    characters += countCharacters(event)
    if (characters >= maxCharactersPerBatch) {
      return { events, isCutShort: true }
    }
  }
  return { events, isCutShort: false }
}
