import { createNonRoomEvent, type EventStore, type RecordedEvent } from '#store'
import type { Requester } from '#room'
import { rewriteWithRetry } from './rewrite-with-retry.js'

/**
 * This stream has one event per erasure or retention batch. An erasure's event contains the account name until the name has been removed
 * from all other events.
 */
export const erasureJournalStream = 'erasing'
/**
 * The stream that gets a marker event whenever an erasure is resumed. The markers cannot go in the journal stream, because its revisions
 * are used to number the aliases of erased accounts.
 */
const resumedStream = 'resumedErasures'

export interface ErasureRequest {
  readonly account: string
  readonly reason: string
  readonly by: Requester
}

/** An erasure that has begun and has not yet removed the account from every event. */
export interface PendingErasure extends ErasureRequest {
  readonly erasureId: string
  /** The name that replaces the account, such as `erased:7`. */
  readonly alias: string
  /** The log position at which the erasure began. */
  readonly position: bigint
  readonly requestedAt: string
}

const toPending = ({ data, metadata, revision, position }: RecordedEvent): PendingErasure => ({
  ...(data as unknown as ErasureRequest & { readonly erasureId: string }),
  alias: `erased:${revision + 1}`,
  position,
  requestedAt: String(metadata['recordedAt']),
})

/** The write-ahead journal that lets any instance resume an erasure after a failure or a crash. Every method can throw StoreUnavailableError. */
export class ErasureJournal {
  readonly #store: EventStore
  readonly #now: () => string

  constructor(store: EventStore, now: () => string) {
    this.#store = store
    this.#now = now
  }

  /** Returns the unfinished erasures, oldest first. */
  async listPending(): Promise<readonly PendingErasure[]> {
    const events = await this.#read()
    return events.filter(({ data }) => 'account' in data).map(toPending)
  }

  /** Records a new erasure. If another instance is already erasing the account, returns that erasure instead. */
  async begin(erasureId: string, { account, reason, by }: ErasureRequest): Promise<PendingErasure> {
    for (;;) {
      const events = await this.#read()
      const existing = events.find(({ data }) => data['account'] === account)
      if (existing) {
        return toPending(existing)
      }
      const event = createNonRoomEvent('ErasureBegun', { erasureId, account, reason, by: { ...by } }, this.#now())
      // Pass the expected revision, so that a timed-out append that reaches the store late cannot start a second erasure.
      await this.#store.append(erasureJournalStream, [event], events.at(-1)?.revision ?? 'noStream')
    }
  }

  /**
   * Appends a marker event to the log. The store cannot rewrite the log's last event, so this ensures that the last event does not contain
   * the account.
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
      const events = (await this.#read()).filter(({ data }) => data['erasureId'] === erasureId)
      return events.map((before) => ({ before, after: { ...before, data: { erasureId } } }))
    })
  }

  #read(): Promise<RecordedEvent[]> {
    return Array.fromAsync(this.#store.readStream(erasureJournalStream))
  }
}
