import { loadCursorCipher, type EventStore, type RecordedEvent } from '#store'
import { erasableStreamPrefixes, isOwnEvent } from '../stored-events/own-events.js'
import {
  addScanSlice,
  createEmptyScan,
  createScanMatcher,
  eventsPerSlice,
  isDeliveryProgressStream,
  listReferencedIds,
  scanEvents,
  type AccountScan,
} from './find-account.js'
import { hasLegacyCursor } from './legacy-cursors.js'
import { ProgressIndex } from './progress-index.js'

/**
 * Candidates that are at most this many events apart are fetched with one read. A read from a server costs as much as about 100 events.
 */
const getMaxSkippedEvents = (store: EventStore): number => (store.isShared ? 200 : 10)

/** Consecutive events among those that an erasure searches. `start` and `end` count these events, and `end` is exclusive. */
interface LogRange {
  /** The position of the event before the range. */
  readonly after: bigint
  readonly start: number
  end: number
}

/** Adds a range that does not start before the last one. */
const addRange = (ranges: LogRange[], range: LogRange, maxSkippedEvents: number): void => {
  const last = ranges.at(-1)
  // Ranges that overlap must be joined, so that no event is scanned twice.
  if (last && range.start <= last.end + maxSkippedEvents) {
    last.end = Math.max(last.end, range.end)
  } else {
    ranges.push({ ...range })
  }
}

/**
 * Searches the log once for a list of accounts, so that each of their erasures reads only the events that may concern it.
 *
 * The index keeps only log positions, and reads the events again when an account's turn comes. It therefore stays valid while earlier
 * erasures rename rooms and rewrite events: a rewritten event keeps its position, and gains no account. Every method can throw
 * StoreUnavailableError.
 */
export class CandidateIndex {
  readonly #store: EventStore
  readonly #maxSkippedEvents: number
  readonly #matchAccounts: (event: RecordedEvent) => readonly string[]
  readonly #rangesByAccount: ReadonlyMap<string, LogRange[]>
  /** The events that every erasure reads, because they have a cursor in an old format. */
  #commonRanges: LogRange[] = []
  #progress = new ProgressIndex()
  /** All scans share this set. An ID that an earlier erasure has replaced stays in it, and matches nothing. */
  readonly #referencedIds = new Set<string>()
  #position = -1n
  #eventCount = 0
  #restoreCount = 0

  constructor(store: EventStore, accounts: readonly string[]) {
    this.#store = store
    this.#maxSkippedEvents = getMaxSkippedEvents(store)
    this.#rangesByAccount = new Map(accounts.map((account) => [account, []]))
    this.#matchAccounts = createScanMatcher([...this.#rangesByAccount.keys()])
  }

  /**
   * Searches the events that are not indexed yet.
   * @param onProgress Called with the number of events that were searched since the last call.
   */
  async catchUp(onProgress?: (count: number) => void): Promise<void> {
    await this.#clearIfRestored()
    for (let count = eventsPerSlice; count === eventsPerSlice;) {
      const countBefore = this.#eventCount
      await this.#store.syncRewrites()
      await loadCursorCipher(this.#store)
      for await (const event of this.#store.raw.readAll({
        after: this.#position,
        prefixes: erasableStreamPrefixes,
        limit: eventsPerSlice,
      })) {
        this.#add(event)
      }
      count = this.#eventCount - countBefore
      onProgress?.(count)
    }
  }

  /** Finds everything that a search of the whole log would. @param account One of the listed accounts. */
  async scan(account: string): Promise<AccountScan> {
    await this.catchUp()
    const ranges: LogRange[] = []
    for (const range of [...this.#rangesByAccount.get(account)!, ...this.#commonRanges].toSorted((a, b) => a.start - b.start)) {
      addRange(ranges, range, this.#maxSkippedEvents)
    }
    const scan = { ...createEmptyScan(), referencedIds: this.#referencedIds, progress: this.#progress }
    for (const { after, start, end } of ranges) {
      // A scavenge may have removed events from the previous range, whose read then reached into this one.
      scan.position = after > scan.position ? after : scan.position
      for (let remaining = end - start; remaining > 0; remaining -= eventsPerSlice) {
        const limit = Math.min(remaining, eventsPerSlice)
        addScanSlice(scan, (await scanEvents(this.#store, { account, after: scan.position }, limit)).slice)
      }
    }
    for (const stream of this.#progress.streams) {
      scan.streams.add(stream)
    }
    scan.position = this.#position > scan.position ? this.#position : scan.position
    return scan
  }

  #add(event: RecordedEvent): void {
    const range = { after: this.#position, start: this.#eventCount, end: this.#eventCount + 1 }
    this.#position = event.position
    this.#eventCount += 1
    if (!isOwnEvent(event)) {
      return
    }
    listReferencedIds(event).forEach((id) => this.#referencedIds.add(id))
    const accounts = this.#matchAccounts(event)
    if (isDeliveryProgressStream(event.stream)) {
      this.#progress.add(event, accounts)
    }
    if (hasLegacyCursor(event)) {
      addRange(this.#commonRanges, range, this.#maxSkippedEvents)
    }
    for (const account of accounts) {
      addRange(this.#rangesByAccount.get(account)!, range, this.#maxSkippedEvents)
    }
  }

  /** After a restore of the server, the same positions belong to other events. */
  async #clearIfRestored(): Promise<void> {
    const { logReplacements } = this.#store
    await logReplacements.check()
    if (logReplacements.count !== this.#restoreCount) {
      this.#restoreCount = logReplacements.count
      this.#rangesByAccount.forEach((ranges) => ranges.splice(0))
      this.#commonRanges = []
      this.#progress = new ProgressIndex()
      this.#position = -1n
    }
  }
}
