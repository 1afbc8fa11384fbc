import { Mutex } from '#async'
import type { Requester } from '#room'
import { createDeduplicatingAppender, type DeduplicatingAppender, type EventStore, type JsonObject } from '#store'
import type { SilentInstance } from '../common/silent-instance.js'
import { createApiClientEventMetadata, deriveId, type EnvelopeContext } from '../common/envelope.js'
import type { ErasureCounts, MentionCounts, PendingErasure } from '../rewrite/journal-entries.js'
import { erasuresStream } from '../common/streams.js'
import { isAccountOrItsBot } from '../stored-events/named-accounts.js'
import { removeName } from '../stored-events/requester-name.js'
import { readStoredEvents } from '../stored-events/stream-pages.js'

/** An erasure as returned by the API. It does not contain the account. Until all events are rewritten, its counts are those of a dry run. */
export interface RecordedErasure extends ErasureCounts {
  readonly erasureId: string
  readonly status: 'running' | 'done'
  /** The number of mentions of the account ID in text fields. Omitted if they were not counted for this erasure. */
  readonly mentions?: MentionCounts
  /** The legal holds that came to cover events while the erasure was running. Those events were not erased. Omitted if there are none. */
  readonly holdIds?: readonly string[]
  /** The other instances that did not confirm an empty inbox, and may bring the account back. Omitted if there are none. */
  readonly silentInstances?: readonly SilentInstance[]
  /** Null if the person who requested the erasure has since been erased. */
  readonly reason: string | null
  readonly requestedBy: Requester
  readonly requestedAt: string
}

/** Returns the public fields of an erasure. The requester is redacted too, because the requester may be the erased person. */
export const describeErasure = (pending: PendingErasure): Omit<RecordedErasure, 'status'> => {
  const {
    erasureId,
    account,
    alias,
    reason,
    by,
    requestedAt,
    mentionCounts,
    silentInstances = [],
    plannedCounts = { rooms: 0, events: 0 },
  } = pending
  const requestedBy = isAccountOrItsBot(by.onBehalfOf, account) ? { ...by, onBehalfOf: alias } : removeName(by, account)
  return {
    erasureId,
    reason,
    ...plannedCounts,
    ...(mentionCounts && { mentions: mentionCounts }),
    ...(silentInstances.length > 0 && { silentInstances }),
    requestedBy,
    requestedAt,
  }
}

/** The permanent list of the erasures that have rewritten all their events. Every method can throw StoreUnavailableError. */
export class ErasureHistory {
  readonly #store: EventStore
  readonly #stamp: EnvelopeContext
  readonly #append: DeduplicatingAppender
  readonly #mutex = new Mutex()
  /** The stream also has a hash of every event that retention has emptied, so remember where the erasures are. */
  readonly #revisions: number[] = []
  readonly #completedIds = new Set<unknown>()
  #nextRevision = 0
  #version = 0

  constructor(store: EventStore, stamp: EnvelopeContext) {
    this.#store = store
    this.#stamp = stamp
    this.#append = createDeduplicatingAppender(store)
  }

  /** Lists the erasures, oldest first. They are read each time, because a later erasure can change their reasons and requesters. */
  list(): Promise<readonly RecordedErasure[]> {
    return this.#mutex.runExclusive(() => this.#readAll())
  }

  async #readAll(): Promise<readonly RecordedErasure[]> {
    await this.#readNewEvents()
    return Array.fromAsync(readStoredEvents(this.#store, erasuresStream, this.#revisions), ({ data, metadata }): RecordedErasure => {
      const { erasureId, reason, requestedBy, rooms, events, mentions, holdIds, activeRoomsChanged, silentInstances } =
        data as unknown as RecordedErasure
      const status = this.#completedIds.has(erasureId) ? 'done' : 'running'
      const requestedAt = String(data['requestedAt'] ?? metadata['recordedAt'])
      return {
        erasureId,
        status,
        rooms,
        events,
        ...(activeRoomsChanged !== undefined && { activeRoomsChanged }),
        ...(mentions && { mentions }),
        ...(holdIds && { holdIds }),
        ...(silentInstances && { silentInstances }),
        reason,
        requestedBy,
        requestedAt,
      }
    })
  }

  add(pending: PendingErasure, counts: ErasureCounts, holdIds: readonly string[]): Promise<void> {
    const data = { ...describeErasure(pending), ...counts, ...(holdIds.length > 0 && { holdIds }) } as unknown as JsonObject
    return this.#write(deriveId('erasure', pending.erasureId), 'ErasureRequested', data, pending.by.id)
  }

  markDone(erasureId: string): Promise<void> {
    return this.#write(deriveId('erasure done', erasureId), 'ErasureCompleted', { erasureId }, 'room-ledger')
  }

  #write(id: string, type: string, data: JsonObject, by: string): Promise<void> {
    const { now, sdkAppId } = this.#stamp
    return this.#append(erasuresStream, [{ id, type, data, metadata: { ...createApiClientEventMetadata(by, now), sdkAppId } }])
  }

  async #readNewEvents(): Promise<void> {
    // The server may have been restored, so that revisions repeat.
    if (this.#store.invalidation.listOutdated(this.#version) === 'all') {
      this.#nextRevision = 0
      this.#revisions.length = 0
      this.#completedIds.clear()
    }
    this.#version = this.#store.invalidation.version
    for await (const { type, data, revision } of this.#store.readStream(erasuresStream, {
      from: this.#nextRevision,
    })) {
      if (type === 'ErasureRequested') {
        this.#revisions.push(revision)
      } else if (type === 'ErasureCompleted') {
        this.#completedIds.add(data['erasureId'])
      }
      this.#nextRevision = revision + 1
    }
  }
}
