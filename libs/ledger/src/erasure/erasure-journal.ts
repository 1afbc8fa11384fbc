import { createNonRoomEvent, StoreUnavailableError, isForeignEvent, type JsonObject, type EventStore, type RecordedEvent } from '#store'
import type { Requester } from '#room'
import type { ErasureSubject, MentionCounts } from './erasure-plan.js'
import { loadJournalCipher } from './journal-cipher.js'
import { rewriteWithRetry } from './rewrite-with-retry.js'

/**
 * This stream has one event per erasure or retention batch. An erasure's event contains the encrypted request until the account has been
 * removed from all other events.
 */
export const erasureJournalStream = 'erasing'
/**
 * The stream that gets a marker event whenever an erasure is resumed. The markers cannot go in the journal stream, because its revisions
 * are used to number the aliases of erased accounts.
 */
const resumedStream = 'resumedErasures'
const maxBeginAttempts = 20

export interface ErasureRequest extends ErasureSubject {
  readonly reason: string
  readonly by: Requester
}

/**
 * An erasure request, plus the number of mentions of the account ID in text fields. The mentions are counted in advance, because they
 * cannot be counted once the events have been rewritten.
 */
export interface ErasureRequestWithCounts extends ErasureRequest {
  /** Undefined if the erasure was started by an earlier release, which did not count mentions. */
  readonly mentionCounts?: MentionCounts
}

/** An erasure that has begun and has not yet removed the account from every event. */
export interface PendingErasure extends ErasureRequestWithCounts {
  readonly erasureId: string
  /** The name that replaces the account, such as `erased:7`. */
  readonly alias: string
  /** The log position at which the erasure began. */
  readonly position: bigint
  readonly requestedAt: string
}

const toPending = ({ data, metadata, revision, position }: RecordedEvent, request: JsonObject): PendingErasure => ({
  ...(request as unknown as ErasureRequestWithCounts),
  erasureId: String(data['erasureId']),
  alias: `erased:${revision + 1}`,
  position,
  requestedAt: String(metadata['recordedAt']),
})

/**
 * The write-ahead journal that lets any instance resume an erasure after a failure or a crash. Every method can throw
 * StoreUnavailableError.
 */
export class ErasureJournal {
  readonly #store: EventStore
  readonly #now: () => string

  constructor(store: EventStore, now: () => string) {
    this.#store = store
    this.#now = now
  }

  /** Returns the unfinished erasures, oldest first. */
  async listPending(): Promise<readonly PendingErasure[]> {
    return this.#findPending(await this.#read())
  }

  /** Records a new erasure. If another instance is already erasing the account, returns that erasure instead. */
  async begin(erasureId: string, request: ErasureRequestWithCounts): Promise<PendingErasure> {
    const cipher = await loadJournalCipher(this.#store)
    const event = createNonRoomEvent('ErasureBegun', { erasureId, encrypted: cipher.encrypt(request) }, this.#now())
    // If the server has truncated all of the stream's events, the only way to learn its revision is from a failed append.
    let reportedRevision = -1
    for (let attempt = 0; attempt < maxBeginAttempts; attempt += 1) {
      const events = await this.#read()
      const existing = (await this.#findPending(events)).find(({ account }) => account === request.account)
      if (existing) {
        return existing
      }
      // Pass the expected revision, so that a timed-out append that reaches the store late cannot start a second erasure.
      const revision = events.at(-1)?.revision ?? reportedRevision
      const result = await this.#store.append(erasureJournalStream, [event], revision < 0 ? 'noStream' : revision)
      if (!result.ok) {
        reportedRevision = result.actual
      }
    }
    throw new StoreUnavailableError(`Could not append to the stream ${erasureJournalStream} in ${maxBeginAttempts} attempts`)
  }

  /**
   * Appends a marker event to the log. The store cannot rewrite the last event in the log, so that event must not contain the account.
   * @returns the position of the marker
   */
  async markResumed(erasureId: string): Promise<bigint> {
    const result = await this.#store.append(resumedStream, [createNonRoomEvent('ErasureResumed', { erasureId }, this.#now())], 'any')
    if (!result.ok) {
      throw new Error(`The append to ${resumedStream} was rejected even though no expected revision was specified.`)
    }
    return result.position
  }

  /** Removes the account from the journal. The erasure cannot be resumed afterward. */
  async end(erasureId: string): Promise<void> {
    await rewriteWithRetry(this.#store, async () => {
      const events = (await this.#read()).filter((event) => !isForeignEvent(event) && event.data['erasureId'] === erasureId)
      return events.map((before) => ({ before, after: { ...before, data: { erasureId } } }))
    })
  }

  async #findPending(events: readonly RecordedEvent[]): Promise<readonly PendingErasure[]> {
    const pending: PendingErasure[] = []
    for (const event of events.filter((each) => !isForeignEvent(each))) {
      const { encrypted } = event.data
      // Earlier releases stored the request unencrypted.
      const request = typeof encrypted === 'string' ? (await loadJournalCipher(this.#store)).decrypt(encrypted) : event.data
      if (event.type === 'ErasureBegun' && typeof request?.['account'] === 'string') {
        pending.push(toPending(event, request))
      }
    }
    return pending
  }

  #read(): Promise<RecordedEvent[]> {
    return Array.fromAsync(this.#store.readStream(erasureJournalStream))
  }
}
