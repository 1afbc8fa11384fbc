import { yieldIfBusy } from '#async'
import { takeBatch, type EventLog, type RecordedEvent } from '#store'
import type { LeafLocation } from './event-tables.js'

export interface AuditedLog {
  readonly store: Pick<EventLog, 'readAll'>
  /** The audited streams. */
  readonly streams: readonly string[]
}

/** The number of events that are looked up at a time. */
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
    let range: EventRange | undefined
    for (const leaf of run) {
      if (!range || range.end < leaf.position) {
        await yieldIfBusy()
        range = await readRange(log, leaf, run.at(-1)!)
      }
      const event = range.eventsByPosition.get(leaf.position)
      if (event) {
        yield event
      } else {
        onMissing?.()
      }
    }
  }
}

interface EventRange {
  readonly eventsByPosition: ReadonlyMap<number, RecordedEvent>
  /** The log has been read up to this position. */
  readonly end: bigint
}

/** Reads the leaf `first`, and as many of the leaves up to `last` as fit in one batch. */
const readRange = async ({ store, streams }: AuditedLog, first: LeafLocation, last: LeafLocation): Promise<EventRange> => {
  // One read is enough, unless the prefixes also match another program's streams.
  for (let after = BigInt(first.previousPosition); ;) {
    const { events } = await takeBatch(store.readAll({ after, prefixes: streams, limit: last.index - first.index + 1 }))
    const end = events.at(-1)?.position ?? BigInt(last.position)
    if (end >= first.position) {
      return { eventsByPosition: new Map(events.map((event) => [Number(event.position), event])), end }
    }
    after = end
  }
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
