import { singleFlight } from '#async'
import { StreamAccessDeniedError, type CacheInvalidation, type LogReplacements, type RecordedEvent, type StreamRestrictions } from '#store'
import type { EsdbReader } from './read.js'
import type { ServerGuard } from '../client/server-guard.js'

/** Detects that the server was restored from an older backup: an event that this connection has read is gone. */
export class LogReplacementDetector implements LogReplacements {
  count = 0
  lastDetectedAt: number | undefined
  /** The end of the log at the last check. The newest event that was read is not enough, because it may be from after the restore. */
  private checkedHead: RecordedEvent | undefined
  private startedChecks = 0
  /** The number of the check that read `checkedHead`, counted from 1. */
  private lastSuccessfulCheck = 0
  readonly check = singleFlight(() => this.compareWithServer())

  constructor(
    private readonly reader: EsdbReader,
    private readonly inspectStream: StreamRestrictions['inspectStream'],
    private readonly invalidation: CacheInvalidation,
    private readonly guard: ServerGuard,
  ) {}

  /** Like `check`, but returns the end of the log, which includes every append that was acknowledged before this call. */
  async checkAndReadHead(): Promise<bigint> {
    // A check that is already in flight may have read an earlier end.
    const earlierChecks = this.startedChecks
    while (this.lastSuccessfulCheck <= earlierChecks) {
      await this.check()
    }
    return this.checkedHead?.position ?? -1n
  }

  private async compareWithServer(): Promise<void> {
    this.startedChecks += 1
    const knownEvents = [this.checkedHead, this.reader.getNewestRead()]
    const head = await this.reader.headEvent()
    for (const event of new Set(knownEvents)) {
      if (event && !isSameEvent(head, event) && (await this.isLost(event, head))) {
        // A server that has lost the whole ledger is unavailable, and must not empty the caches and read models. The read
        // makes the guard check that.
        this.guard.invalidate()
        await this.reader.head()
        this.reader.forgetNewestRead()
        this.count += 1
        this.lastDetectedAt = Date.now()
        this.invalidation.invalidate('all')
        break
      }
    }
    this.checkedHead = head
    this.lastSuccessfulCheck = this.startedChecks
  }

  private async isLost(event: RecordedEvent, head: RecordedEvent | undefined): Promise<boolean> {
    if (await this.isReadable(event)) {
      return false
    }
    // A deletion, a truncation, a retention limit, or an ACL only hides the event.
    const { restriction, firstRevision } = await this.inspectStream(event.stream)
    const mayBeHidden = restriction !== undefined && (firstRevision < 0 || firstRevision > event.revision)
    if (mayBeHidden && head && head.position >= event.position) {
      return false
    }
    // Read the event a second time, in case a restriction was lifted just before the inspection.
    return !(await this.isReadable(event))
  }

  private async isReadable(event: RecordedEvent): Promise<boolean> {
    try {
      const [stored] = await Array.fromAsync(this.reader.stream(event.stream, { from: event.revision, limit: 1 }))
      return isSameEvent(stored, event)
    } catch (error) {
      if (!(error instanceof StreamAccessDeniedError)) {
        throw error
      }
      return false
    }
  }
}

/** A stream read has no position for an event that another application wrote in an explicit transaction. */
const isSameEvent = (stored: RecordedEvent | undefined, { id, position }: RecordedEvent): boolean =>
  stored?.id === id && (stored.position === position || stored.position < 0n)
