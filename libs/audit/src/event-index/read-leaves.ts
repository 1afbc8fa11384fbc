import { yieldIfBusy } from '#async'
import type { EventLog, RecordedEvent } from '#store'
import type { LeafLocation } from './event-tables.js'

export interface AuditedLog {
  readonly store: Pick<EventLog, 'readAll'>
  /** The audited streams. */
  readonly streams: readonly string[]
}

/** The number of events that are looked up, and in memory, at a time. */
export const leavesPerPage = 500
/** The maximum number of unneeded events to read between two needed events. Beyond this, a separate read is cheaper. */
const maxSkippedLeaves = 4

/**
 * Reads the events of leaves, which must be in log order. It reads the log instead of the streams, because the log also has the events
 * that a truncated stream hides.
 * @param onMissing Called if the store has lost an event, before any later event is yielded.
 */
export async function* readLeaves(log: AuditedLog, leaves: readonly LeafLocation[], onMissing?: () => void): AsyncGenerator<RecordedEvent> {
  for (const run of groupNearbyLeaves(leaves)) {
    await yieldIfBusy()
    const eventsByPosition = await readRange(log, run[0]!, run.at(-1)!)
    for (const { position } of run) {
      const event = eventsByPosition.get(position)
      if (event) {
        yield event
      } else {
        onMissing?.()
      }
    }
  }
}

const readRange = async (
  { store, streams }: AuditedLog,
  first: LeafLocation,
  last: LeafLocation,
): Promise<ReadonlyMap<number, RecordedEvent>> => {
  const eventsByPosition = new Map<number, RecordedEvent>()
  let after = BigInt(first.previousPosition)
  // One read is enough, unless the prefixes also match another program's streams.
  while (after < last.position) {
    const events = await Array.fromAsync(store.readAll({ after, prefixes: streams, limit: last.index - first.index + 1 }))
    for (const event of events) {
      eventsByPosition.set(Number(event.position), event)
    }
    after = events.at(-1)?.position ?? BigInt(last.position)
  }
  return eventsByPosition
}

const groupNearbyLeaves = (leaves: readonly LeafLocation[]): readonly (readonly LeafLocation[])[] => {
  const runs: LeafLocation[][] = []
  for (const leaf of leaves) {
    const run = runs.at(-1)
    if (run && leaf.index - run.at(-1)!.index <= maxSkippedLeaves + 1 && leaf.index - run[0]!.index < leavesPerPage) {
      run.push(leaf)
    } else {
      runs.push([leaf])
    }
  }
  return runs
}
