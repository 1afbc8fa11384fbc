import { Mutex } from '#async'
import { type EventLog, type RecordedEvent } from '#store'
import { erasureJournalStream } from '../rewrite/rewrite-journal.js'
import { getRetentionCutoff } from './expired-data.js'

/** Tracks the latest retention cutoff that has emptied anything. Each batch writes its cutoff to the journal before it changes an event. */
export class RetentionCutoffTracker {
  readonly #log: EventLog
  readonly #days: number
  readonly #mutex = new Mutex()
  #nextRevision = 0
  #version = 0
  #recorded: string | undefined
  #inferred: string | undefined

  /** @param days The current retention period, or 0 if there is none. */
  constructor(log: EventLog, days: number) {
    this.#log = log
    this.#days = days
  }

  get latest(): string | undefined {
    return this.#recorded ?? this.#inferred
  }

  /** @throws StoreUnavailableError */
  refresh(): Promise<void> {
    return this.#mutex.runExclusive(async () => {
      // The server may have been restored, so that revisions repeat.
      if (this.#log.invalidation.listOutdated(this.#version) === 'all') {
        this.#nextRevision = 0
      }
      this.#version = this.#log.invalidation.version
      for await (const event of this.#log.readStream(erasureJournalStream, { from: this.#nextRevision })) {
        if (event.type !== 'ErasureBegun') {
          this.#addBatch(event)
        }
        this.#nextRevision = event.revision + 1
      }
    })
  }

  #addBatch({ data: { before }, metadata }: RecordedEvent): void {
    if (typeof before !== 'string') {
      // Releases up to 0.2.0 recorded only when a batch ran. Without a period, assume the shortest, which gives the latest possible cutoff.
      this.#inferred = getRetentionCutoff(String(metadata['recordedAt']), this.#days || 1)
    } else if (before > (this.#recorded ?? '')) {
      this.#recorded = before
    }
  }
}
