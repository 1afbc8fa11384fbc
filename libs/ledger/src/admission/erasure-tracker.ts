import { Mutex } from '#async'
import { maxTimestamp } from '#room'
import { readLastOwnEvent, type EventLog, type RecordedEvent } from '#store'
import { erasureJournalStream, resumedStream } from '../rewrite/rewrite-journal.js'
import { erasuresStream } from '../common/streams.js'

/** Where the ledger's erasures are in the log, including those that are unfinished. */
export interface ErasureBounds {
  /** The position at which each erasure began, by the N of its alias `erased:N`. */
  readonly startPositions: ReadonlyMap<number, bigint>
  /** Every erased event was recorded before this position and time. */
  readonly position: bigint
  readonly recordedAt: string
}

/** Follows the erasure journal. It reads the store once at first, and then only after events have been rewritten. */
export class ErasureTracker {
  readonly #log: EventLog
  readonly #mutex = new Mutex()
  readonly #startPositions = new Map<number, bigint>()
  #lastEntry: RecordedEvent | undefined
  #version = -1
  #bounds: ErasureBounds | undefined

  constructor(log: EventLog) {
    this.#log = log
  }

  /**
   * Returns undefined if no account has been erased.
   * @throws StoreUnavailableError
   */
  async load(): Promise<ErasureBounds | undefined> {
    const { version } = this.#log.invalidation
    if (this.#version < version) {
      await this.#mutex.runExclusive(async () => (this.#version < version ? this.#refresh() : undefined))
    }
    return this.#bounds
  }

  async #refresh(): Promise<void> {
    await this.#log.syncRewrites()
    const { version } = this.#log.invalidation
    if (this.#log.invalidation.listOutdated(this.#version) === 'all') {
      // The log may have been restored from a backup.
      this.#startPositions.clear()
      this.#lastEntry = undefined
    }
    for await (const entry of this.#log.readStream(erasureJournalStream, { from: (this.#lastEntry?.revision ?? -1) + 1 })) {
      if (entry.type === 'ErasureBegun') {
        this.#startPositions.set(entry.revision + 1, entry.position)
      }
      this.#lastEntry = entry
    }
    this.#bounds = this.#startPositions.size > 0 ? await this.#readBounds() : undefined
    this.#version = version
  }

  /** An erasure appends a marker before it rewrites an event that is newer than its journal entry, and ends with a record. */
  async #readBounds(): Promise<ErasureBounds> {
    const lastEvents = await Promise.all([resumedStream, erasuresStream].map((stream) => readLastOwnEvent(this.#log, stream)))
    const events = [this.#lastEntry, ...lastEvents].filter((event) => event !== undefined)
    return {
      startPositions: this.#startPositions,
      position: events.map(({ position }) => position).reduce((a, b) => (a > b ? a : b)),
      recordedAt: events.map(({ metadata }) => String(metadata['recordedAt'])).reduce(maxTimestamp),
    }
  }
}
