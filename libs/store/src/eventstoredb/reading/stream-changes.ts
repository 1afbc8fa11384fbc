import { setTimeout as delay } from 'node:timers/promises'
import type { LogReplacementDetector } from './log-replacement.js'
import type { EsdbReader } from './read.js'

/** Timers that are due at the same moment fire a little apart, so a check waits this long for more callers. */
const gatheringMs = 5
/** Positions count bytes. If the log has grown by more than this, reading the streams is cheaper than searching the log for their events. */
const maxSearchedBytes = 1_000_000n

interface CheckedLog {
  readonly head: bigint
  readonly replacementCount: number
  readonly streamCount: number
}

/**
 * Implements `readStreamsVersion`, with one version for all streams that any caller has named. A check reads the end of the log, and
 * searches the new part if there is one. It uses no subscription, because a dead subscription looks like a quiet log.
 */
export class StreamChangeDetector {
  private readonly streams = new Set<string>()
  private version = 0
  private lastChecked: CheckedLog | undefined
  private hadChanged = false
  /** The check that has not begun yet. A caller must not join a check in flight, which may miss the latest events. */
  private nextCheck: Promise<number> | undefined

  constructor(
    private readonly reader: Pick<EsdbReader, 'log'>,
    private readonly logReplacements: Pick<LogReplacementDetector, 'count' | 'checkAndReadHead'>,
  ) {}

  readVersion(streams: readonly string[]): Promise<number> {
    for (const stream of streams) {
      this.streams.add(stream)
    }
    this.nextCheck ??= delay(gatheringMs).then(() => {
      this.nextCheck = undefined
      return this.check()
    })
    return this.nextCheck
  }

  private async check(): Promise<number> {
    const previous = this.lastChecked
    // A check that overlaps this one, or follows its failure, has nothing to compare with, and so reports a change.
    this.lastChecked = undefined
    const head = await this.logReplacements.checkAndReadHead()
    const current = { head, replacementCount: this.logReplacements.count, streamCount: this.streams.size }
    const hasChanged = !previous || (await this.mayHaveChanged(previous, current))
    // The server indexes an event after it has written it, so the first read of the stream may have come too early.
    if (hasChanged || this.hadChanged) {
      this.version += 1
    }
    this.hadChanged = hasChanged
    this.lastChecked = current
    return this.version
  }

  private async mayHaveChanged(previous: CheckedLog, { head, replacementCount, streamCount }: CheckedLog): Promise<boolean> {
    const growth = head - previous.head
    if (
      replacementCount !== previous.replacementCount ||
      streamCount !== previous.streamCount ||
      growth < 0n ||
      growth > maxSearchedBytes
    ) {
      return true
    }
    // If the log has not grown, this makes no request.
    const events = await Array.fromAsync(this.reader.log({ after: previous.head, prefixes: [...this.streams], limit: 1 }, head))
    return events.length > 0
  }
}
