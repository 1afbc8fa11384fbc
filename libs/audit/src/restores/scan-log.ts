import type { EventLog, RecordedEvent } from '#store'
import { isAuditedStream } from '../leaf.js'
import { isRangeRecordedAsMissing, type MissingEventRange, type RestoreRecord } from '../restore-record.js'

/** The events that are missing from the audited streams, for example because they were deleted and then scavenged by EventStoreDB. */
export interface MissingEvents {
  readonly ranges: readonly MissingEventRange[]
  /** The total number of revisions that are missing from streams that still exist. Streams that were removed entirely are not counted. */
  readonly skippedRevisions: number
}

export const noMissingEvents: MissingEvents = { ranges: [], skippedRevisions: 0 }

/** Finds missing revision numbers in streams. Pass it every event of those streams, in recording order. */
export class RevisionGapFinder implements MissingEvents {
  readonly ranges: MissingEventRange[] = []
  skippedRevisions = 0
  private readonly nextRevisions = new Map<string, number>()

  add({ stream, revision }: Pick<RecordedEvent, 'stream' | 'revision'>): void {
    const expected = this.nextRevisions.get(stream) ?? 0
    if (revision > expected) {
      this.ranges.push({ stream, from: expected, to: revision - 1 })
      this.skippedRevisions += revision - expected
    }
    this.nextRevisions.set(stream, revision + 1)
  }

  hasSeen(stream: string): boolean {
    return this.nextRevisions.has(stream)
  }
}

/**
 * Reads all events of the audited streams, and detects missing events by looking for skipped revision numbers.
 * @param onEvent Receives each event, in recording order.
 * @throws StoreUnavailableError
 */
export const scanAuditedStreams = async (
  store: EventLog,
  streams: readonly string[],
  onEvent: (event: RecordedEvent) => void,
): Promise<MissingEvents> => {
  const gaps = new RevisionGapFinder()
  const deletedStreams = new Set<string>()
  // Unlike `readAll`, a subscription also reports permanently deleted streams, which leave no event behind.
  for await (const { events, deleted = [], caughtUp } of store.raw.follow({ prefixes: streams })) {
    for (const event of events.filter(({ stream }) => isAuditedStream(streams, stream))) {
      gaps.add(event)
      onEvent(event)
    }
    for (const stream of deleted) {
      deletedStreams.add(stream)
    }
    if (caughtUp) {
      break
    }
  }
  const vanishedStreams = [...deletedStreams].filter((stream) => isAuditedStream(streams, stream) && !gaps.hasSeen(stream))
  const ranges = [...gaps.ranges, ...vanishedStreams.map((stream) => ({ stream, from: 0, to: null }))]
  return { ranges, skippedRevisions: gaps.skippedRevisions }
}

/** Returns true if more revisions are missing than the latest restore record has acknowledged. */
export const hasUnacknowledgedGaps = ({ skippedRevisions }: MissingEvents, restore: RestoreRecord | undefined): boolean =>
  skippedRevisions > (restore?.skippedRevisions ?? 0)

export const listUnacknowledgedRanges = ({ ranges }: MissingEvents, restore: RestoreRecord | undefined): readonly MissingEventRange[] =>
  ranges.filter((range) => !restore || !isRangeRecordedAsMissing(restore, range))
