import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import {
  createNonRoomEvent,
  StoreUnavailableError,
  isForeignEvent,
  type EventLog,
  type EventReplacement,
  type JsonObject,
  type EventStore,
  type RecordedEvent,
} from '#store'
import { loadJournalCipher } from './journal-cipher.js'
import type {
  AliasEntry,
  BatchType,
  ErasureRequestWithCounts,
  JournalEntry,
  PendingBatch,
  PendingErasure,
  RoomExpiry,
} from './journal-entries.js'
import { retryOnConflict } from './retry-on-conflict.js'

/**
 * This stream has one event per erasure or retention batch. An erasure's event contains the encrypted request until the account has been
 * removed from all other events.
 */
export const erasureJournalStream = 'erasing'
/**
 * The stream that gets a marker event whenever an erasure is resumed. The markers cannot go in the journal stream, because its revisions
 * are used to number the aliases of erased accounts.
 */
export const resumedStream = 'resumedErasures'
/** The stream that lists finished retention batches, so that startup does not have to search the log for their events. */
export const finishedBatchesStream = 'retentionBatches'
const maxBeginAttempts = 20
const idlePollIntervalMs = 200
/** An instance finishes all unfinished work before it begins more, so only the entries of competing instances can follow a running erasure. */
const maxCompetingEntries = 100

const toEntry = ({ data, metadata, position }: RecordedEvent): JournalEntry => ({
  erasureId: String(data['erasureId']),
  position,
  requestedAt: String(metadata['recordedAt']),
})

const toAlias = (revision: number): string => `erased:${revision + 1}`

const toPending = (event: RecordedEvent, request: JsonObject): PendingErasure => ({
  ...(request as unknown as ErasureRequestWithCounts),
  ...toEntry(event),
  alias: toAlias(event.revision),
})

const decrypt = async (log: EventLog, { data: { encrypted } }: RecordedEvent): Promise<JsonObject | undefined> =>
  typeof encrypted === 'string' ? (await loadJournalCipher(log)).decrypt(encrypted) : undefined

const findPending = async (log: EventLog, events: readonly RecordedEvent[]): Promise<readonly PendingErasure[]> => {
  const pending: PendingErasure[] = []
  for (const event of events.filter((each) => !isForeignEvent(each))) {
    // Earlier releases stored the request unencrypted.
    const request = (await decrypt(log, event)) ?? event.data
    if (event.type === 'ErasureBegun' && typeof request['account'] === 'string') {
      pending.push(toPending(event, request))
    }
  }
  return pending
}

/** Returns the unfinished erasures, oldest first. @throws StoreUnavailableError */
export const listPendingErasures = async (log: EventLog): Promise<readonly PendingErasure[]> =>
  findPending(log, await Array.fromAsync(log.readStream(erasureJournalStream)))

const readUnfinishedEntries = async (log: EventLog): Promise<readonly RecordedEvent[]> => {
  const entries = await Array.fromAsync(log.readStream(erasureJournalStream))
  const finishedIds = new Set(await Array.fromAsync(log.readStream(finishedBatchesStream), ({ data }) => data['erasureId']))
  return entries.filter(({ type, data }) =>
    type === 'ErasureBegun' ? 'encrypted' in data || 'account' in data : !finishedIds.has(data['erasureId']),
  )
}

/** Lists the erasures and retention batches that any instance has begun and not finished. @throws StoreUnavailableError */
export const listUnfinishedRewrites = async (
  log: EventLog,
): Promise<readonly { readonly erasureId: string; readonly kind: 'erasure' | 'retention' }[]> =>
  (await readUnfinishedEntries(log)).map(({ type, data }) => ({
    erasureId: String(data['erasureId']),
    kind: type === 'ErasureBegun' ? 'erasure' : 'retention',
  }))

/**
 * The write-ahead journal that lets any instance resume an erasure or a retention batch after a failure or a crash. Every method can throw
 * StoreUnavailableError.
 */
export class RewriteJournal {
  readonly #store: EventStore
  readonly #now: () => string

  constructor(store: EventStore, now: () => string) {
    this.#store = store
    this.#now = now
  }

  listPending(): Promise<readonly PendingErasure[]> {
    return listPendingErasures(this.#store)
  }

  /** Like `listPending`, but its cost does not grow with the journal, which has an entry for every retention batch. */
  async listRunning(): Promise<readonly PendingErasure[]> {
    return findPending(this.#store, (await this.#readNewestErasures()).toReversed())
  }

  /** Returns the N of the newest `erased:N`, or 0 if many retention batches have followed it. */
  async readLastAliasNumber(): Promise<number> {
    const [newest] = await this.#readNewestErasures()
    return newest ? newest.revision + 1 : 0
  }

  /** Takes an unused alias for an import. To every release, its entry looks like that of an erasure which was withdrawn. */
  async reserveAlias(): Promise<string> {
    const event = createNonRoomEvent('ErasureBegun', { erasureId: randomUUID(), isImport: true }, this.#now())
    const result = await this.#store.append(erasureJournalStream, [event], 'any')
    return toAlias(result.ok ? result.revision : result.actual)
  }

  /** Returns the entries of all erasures, and those that `reserveAlias` has written, oldest first. */
  async listAliases(): Promise<readonly AliasEntry[]> {
    const events = (await this.#read()).filter((event) => !isForeignEvent(event) && event.type === 'ErasureBegun')
    return events.map((event) => ({ ...toEntry(event), alias: toAlias(event.revision), isImport: event.data['isImport'] === true }))
  }

  /** Records a new erasure. If another instance is already erasing the account, returns that erasure instead. */
  async begin(erasureId: string, request: ErasureRequestWithCounts): Promise<PendingErasure> {
    const cipher = await loadJournalCipher(this.#store)
    const event = createNonRoomEvent('ErasureBegun', { erasureId, encrypted: cipher.encrypt(request) }, this.#now())
    // If the server has truncated all of the stream's events, the only way to learn its revision is from a failed append.
    let reportedRevision = -1
    for (let attempt = 0; attempt < maxBeginAttempts; attempt += 1) {
      const events = await this.#read()
      const existing = (await findPending(this.#store, events)).find(({ account }) => account === request.account)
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

  /** Appends a marker event to the log, and returns its position. */
  markResumed(erasureId: string): Promise<bigint> {
    return this.#append(resumedStream, 'ErasureResumed', { erasureId })
  }

  /** Removes the account or room from the journal. The work cannot be resumed afterward. */
  end(erasureId: string): Promise<void> {
    return retryOnConflict(async () => {
      const entries = (await this.#read()).filter((event) => !isForeignEvent(event) && event.data['erasureId'] === erasureId)
      // The store cannot rewrite the last event in the log.
      if (entries.at(-1)?.position === (await this.#store.head())) {
        await this.markResumed(erasureId)
      }
      const toReplacement = (entry: RecordedEvent): EventReplacement => {
        const { before } = entry.data
        return { before: entry, after: { ...entry, data: before === undefined ? { erasureId } : { erasureId, before } } }
      }
      return this.#store.rewrite(entries.map(toReplacement))
    })
  }

  /** @param before The retention cutoff. */
  async beginBatch(erasureId: string, type: BatchType, before: string, longRoom?: RoomExpiry, instance?: string): Promise<PendingBatch> {
    const encrypted = longRoom && (await loadJournalCipher(this.#store)).encrypt(longRoom)
    const position = await this.#append(erasureJournalStream, type, {
      erasureId,
      before,
      ...(instance && { instance }),
      ...(encrypted && { encrypted }),
    })
    return { type, erasureId, position, requestedAt: this.#now(), longRoom, instance }
  }

  /** Returns the retention batches that are not marked as finished, oldest first. */
  async listPendingBatches(): Promise<readonly PendingBatch[]> {
    const pending = (await readUnfinishedEntries(this.#store)).filter(({ type }) => type !== 'ErasureBegun')
    return Array.fromAsync(pending, async (event) => ({
      type: event.type as BatchType,
      ...toEntry(event),
      instance: event.data['instance'] as string | undefined,
      longRoom: (await decrypt(this.#store, event)) as RoomExpiry | undefined,
    }))
  }

  /** Waits until no instance has an unfinished erasure or retention batch. Returns false on timeout. */
  async waitUntilIdle(timeoutMs: number): Promise<boolean> {
    const deadline = performance.now() + timeoutMs
    for (;;) {
      await this.#store.syncRewrites()
      const isIdle = (await readUnfinishedEntries(this.#store)).length === 0
      if (isIdle || performance.now() >= deadline) {
        return isIdle
      }
      await delay(idlePollIntervalMs)
    }
  }

  async endBatch({ erasureId, longRoom }: PendingBatch): Promise<void> {
    if (longRoom) {
      await this.end(erasureId)
    }
    await this.#append(finishedBatchesStream, 'RetentionBatchFinished', { erasureId })
  }

  async #append(stream: string, type: string, data: JsonObject): Promise<bigint> {
    const result = await this.#store.append(stream, [createNonRoomEvent(type, data, this.#now())], 'any')
    if (!result.ok) {
      throw new Error(`The append to ${stream} was rejected even though no expected revision was specified.`)
    }
    return result.position
  }

  async #readNewestErasures(): Promise<readonly RecordedEvent[]> {
    const newest = this.#store.readStream(erasureJournalStream, { direction: 'backwards', limit: maxCompetingEntries })
    return (await Array.fromAsync(newest)).filter(({ type }) => type === 'ErasureBegun')
  }

  #read(): Promise<RecordedEvent[]> {
    return Array.fromAsync(this.#store.raw.readStream(erasureJournalStream))
  }
}
