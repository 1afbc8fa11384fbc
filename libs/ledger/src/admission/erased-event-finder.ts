import { LRUCache } from 'lru-cache'
import { Mutex, yieldIfBusy } from '#async'
import type { AuditLog } from '#audit'
import { toUnixMs } from '#live-engine'
import { listErasedCallbackTimes, maxVendorClockLeadMs, noCallbackTime } from '#room'
import { StoreUnavailableError, type EventLog, type EventToAppend, type JsonObject, type RecordedEvent } from '#store'
import { getCallbackEvidence } from '../stored-events/stored-callback.js'
import { readOptionalStream } from '../stored-events/stream-pages.js'
import { callbackStreams } from '../common/streams.js'
import type { ErasureBounds } from './erasure-tracker.js'

export type EventIndex = Pick<AuditLog, 'readEvents' | 'indexOf' | 'position' | 'status'>

/** A damaged index is not the callback's fault. The index repairs itself, and the caller reads the log meanwhile. */
export const ignoreIndexError = (error: unknown): undefined => {
  if (error instanceof StoreUnavailableError) {
    throw error
  }
}

/** The details of a callback that an erasure keeps, apart from its time. */
export interface CallbackRemainder {
  /** The event type if the callback is stored in a room's streams. Otherwise, the vendor's callback command. */
  readonly command: string
  readonly roomId: string
  /** Only a room's events have data and an actor. */
  readonly data?: JsonObject
  readonly actor?: unknown
}

export const toRemainder = (event: EventToAppend): CallbackRemainder => {
  const { type, data, metadata } = event
  if (typeof data['roomId'] === 'string') {
    return { command: type, roomId: data['roomId'], data, actor: (metadata['actor'] as JsonObject | undefined)?.['id'] }
  }
  return { command: String(data['command']), roomId: getCallbackEvidence(event)?.roomId ?? '' }
}

/** A set of erased callbacks, by time. */
export class ErasedCallbacks {
  /** The remainders are serialized, so that a host's many identical gifts take the space of one. */
  readonly #remaindersByTime = new Map<string, Set<string>>()

  add(event: RecordedEvent, times = listErasedCallbackTimes(event)): void {
    for (const time of times) {
      const remainders = this.#remaindersByTime.get(time) ?? new Set<string>()
      this.#remaindersByTime.set(time, remainders.add(JSON.stringify(toRemainder(event))))
    }
  }

  listAt(time: string): readonly CallbackRemainder[] {
    return Array.from(this.#remaindersByTime.get(time) ?? [], (json) => JSON.parse(json) as CallbackRemainder)
  }
}

export interface ErasedEvents {
  readonly erased: ErasedCallbacks
  readonly recordedIds: ReadonlySet<string>
}

const createEmptyResult = () => ({ erased: new ErasedCallbacks(), recordedIds: new Set<string>() })

export interface ErasedEventQuery {
  readonly times: readonly string[]
  readonly eventIds: readonly string[]
  /** False if a time says nothing about when its callback may have been recorded. */
  readonly areTimesPlausible: boolean
}

/** How long the result of a scan stays cached after its last use. */
const scanTtlMs = 60_000

/** Finds erased callbacks in the event index. Only where the index cannot answer does it read the log, once for many callbacks. */
export class ErasedEventFinder {
  readonly #log: EventLog
  readonly #index: EventIndex | undefined
  readonly #mutex = new Mutex()
  readonly #scans = new LRUCache<'scan', { readonly erased: ErasedCallbacks; readonly version: number }>({
    max: 1,
    ttl: scanTtlMs,
    ttlAutopurge: true,
  })

  constructor(log: EventLog, index: EventIndex | undefined) {
    this.#log = log
    this.#index = index
  }

  /**
   * @returns at least the erased callbacks with these times, and those of the IDs that the index found unchanged
   * @throws StoreUnavailableError
   */
  async find({ times, eventIds, areTimesPlausible }: ErasedEventQuery, bounds: ErasureBounds) {
    // All callbacks without a time share one key, so the index would read them again for each batch of an import.
    const indexed = times.includes(noCallbackTime) ? undefined : await this.#searchIndex(times, eventIds, bounds).catch(ignoreIndexError)
    if (indexed) {
      return indexed
    }
    const found = createEmptyResult()
    const latestErasedMs = Date.parse(bounds.recordedAt) + maxVendorClockLeadMs
    if (areTimesPlausible && times.every((time) => (toUnixMs(time) ?? 0) > latestErasedMs)) {
      return found
    }
    return { ...found, erased: await this.#mutex.runExclusive(() => this.#scan()) }
  }

  /** Returns undefined if there is no index, or if it has not reached the erasure. */
  async #searchIndex(times: readonly string[], eventIds: readonly string[], { position }: ErasureBounds) {
    const index = this.#index
    if (!index || (index.position() < position && !index.status().caughtUp)) {
      return undefined
    }
    const found = createEmptyResult()
    // While an erasure runs, the index still lists a rewritten event under its old ID.
    for await (const event of index.readEvents([{ eventIds }, { erasedCallbackTimes: times }], { upTo: position })) {
      found.erased.add(event)
      found.recordedIds.add(event.id)
    }
    return found
  }

  /** Reads the whole log, or only the streams that were rewritten since the last call. */
  async #scan(): Promise<ErasedCallbacks> {
    const { invalidation } = this.#log
    const { version } = invalidation
    const previous = this.#scans.get('scan')
    const streams = previous ? invalidation.listOutdated(previous.version) : 'all'
    const erased = previous && streams !== 'all' ? previous.erased : new ErasedCallbacks()
    const isCallbackStream = (stream: string): boolean => callbackStreams.some((prefix) => stream.startsWith(prefix))
    const sources =
      streams === 'all'
        ? [this.#log.readAll({ prefixes: callbackStreams })]
        : streams.filter(isCallbackStream).map((stream) => readOptionalStream(this.#log, stream))
    for (const events of sources) {
      for await (const event of events) {
        erased.add(event)
        await yieldIfBusy()
      }
    }
    this.#scans.set('scan', { erased, version })
    return erased
  }
}
