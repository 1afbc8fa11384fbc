import { KeyedMutex } from '#async'
import {
  createNonRoomEvent,
  ConcurrencyExhaustedError,
  AggregateStore,
  appendPastForeignEvents,
  recheckOnLeader,
  type EventStore,
  type Json,
  type JsonObject,
} from '#store'
import { feedStart, type LocateCursorResult, type FeedLocation } from '../cursor.js'
import {
  checkConsumerRegistration,
  evolveConsumerRegistry,
  type ConsumerRegistration,
  type ConsumerRegistry,
  type ConsumerRegistrationRequest,
} from './registry.js'

/** The names of the streams for one kind of consumer, such as webhooks. Consumers of different kinds may have the same name. */
interface ConsumerStreams {
  readonly registry: string
  /** The name prefix of the progress streams. Each consumer has its own stream, whose last event contains the current progress. */
  readonly progress: string
}
export const feedStreams: ConsumerStreams = { registry: 'feedConsumers', progress: 'feedConsumer-' }

interface ConsumerStoreOptions {
  readonly store: EventStore
  readonly locate: (cursor: string) => Promise<LocateCursorResult>
  /** Returns the current time in RFC 3339 format. */
  readonly now: () => string
  /** The streams to store the consumers in. Defaults to the streams for pull-based feed consumers. */
  readonly streams?: ConsumerStreams
}

/** A consumer's progress. `acked` is never ahead of `delivered`, and only `seek` can move it backward. */
interface Progress<Location = string> {
  /** The consumer has acknowledged every event up to this location. */
  readonly acked: Location
  /** Every event up to this location has been delivered at least once. */
  readonly delivered: Location
  /** The delivery state of a push-based consumer, including the rooms whose deliveries are delayed. `seek` clears this state. */
  readonly standing?: JsonObject | undefined
}

/**
 * The reason why a consumer's cursor could not be moved. `unknown` means that no consumer has this name. A problem from
 * `LocateCursorResult` means that one of the consumer's stored cursors could not be resolved.
 */
type MoveProblem = 'unknown' | 'backwards' | 'beyond-delivery' | Extract<LocateCursorResult, { ok: false }>['problem']
export type ConsumerProgressResult = ({ readonly ok: true } & Progress) | { readonly ok: false; readonly problem: MoveProblem }
/** The decision about a cursor update: the new progress, the reason for rejecting the update, or undefined if nothing changes. */
type MoveDecision = Progress | MoveProblem | undefined

export interface ConsumerRecord {
  readonly registration: ConsumerRegistration
  readonly progress: Progress
  /** The revision of the progress stream, to pass to `saveProgress`. It is -1 if the stream is empty. */
  readonly revision: number
  /** When the progress was last saved, if ever. */
  readonly savedAt?: string | undefined
}

interface RegistryChanges {
  /** Each replaces a consumer of the same name. The limits on the number of consumers are not checked. */
  readonly registrations: readonly ConsumerRegistrationRequest[]
  readonly updates: readonly { readonly name: string; readonly push: JsonObject }[]
}

/** @param last The data of the last event in the progress stream. It may belong to an earlier consumer with the same name. */
export const toProgress = ({ id, cursor, standing }: ConsumerRegistration, last: JsonObject | undefined): Progress =>
  last?.['registration'] === id
    ? { acked: String(last['acked']), delivered: String(last['delivered']), standing: last['standing'] as JsonObject | undefined }
    : { acked: cursor, delivered: cursor, ...(standing && { standing }) }

/** How many times to try an append that conflicts with other writers. */
const maxAttempts = 20

/**
 * Stores named consumers and their progress as events in the event store. The progress therefore survives restarts, is visible to every
 * instance, and is included in a migration to another store. Only the registry of consumers is cached in memory.
 */
export const createConsumerStore = ({ store, locate, now, streams = feedStreams }: ConsumerStoreOptions) => {
  const registry = new AggregateStore<ConsumerRegistry>({ store, initialState: () => new Map(), evolve: evolveConsumerRegistry })
  const mutex = new KeyedMutex()
  const flushes = new Set<{ readonly name: string; readonly flush: () => Promise<void> }>()
  /** Creates an event for internal bookkeeping. These events are not part of the audit log's Merkle tree. */
  const createEvent = (type: string, data: JsonObject) => createNonRoomEvent(type, data, now())
  const readNewestEvents = (name: string, limit: number) =>
    Array.fromAsync(store.readStream(streams.progress + name, { direction: 'backwards', limit }))
  const createRegistrationEvent = ({ name, from, cursor, standing, types, target, push, createdBy: by }: ConsumerRegistrationRequest) => {
    const optionalFields = Object.entries({ standing, types, target, push }).filter(([, value]) => value !== undefined)
    return createEvent('ConsumerRegistered', { name, from, cursor, ...Object.fromEntries(optionalFields), by })
  }

  /**
   * Returns a consumer with its progress.
   * @throws StoreUnavailableError
   */
  const find = async (name: string): Promise<ConsumerRecord | undefined> => {
    // Read the progress first and the registry second, so that the registry is sure to contain the consumer that wrote the progress.
    // Otherwise, the progress could be attributed to an earlier consumer with the same name.
    const [last] = await readNewestEvents(name, 1)
    const registration = (await registry.load(streams.registry)).state.get(name)
    if (!registration) {
      return undefined
    }
    const record = { registration, progress: toProgress(registration, last?.data), revision: last?.revision ?? -1 }
    const hasSaved = last?.data['registration'] === registration.id
    return hasSaved ? { ...record, savedAt: String(last.metadata['recordedAt']) } : record
  }

  /**
   * Saves a consumer's progress with optimistic concurrency.
   * @param revision The revision at which the progress was last read or saved.
   * @returns The new revision, or undefined if another writer has saved progress in the meantime.
   * @throws StoreUnavailableError
   */
  const saveProgress = async ({ id, name }: ConsumerRegistration, progress: Progress, revision: number, type = 'ConsumerPushed') => {
    const event = createEvent(type, { registration: id, ...(progress as unknown as JsonObject) })
    const result = await appendPastForeignEvents(store, streams.progress + name, [event], revision)
    return result.ok ? result.revision : undefined
  }

  const move = (name: string, type: string, decide: (progress: Progress) => Promise<MoveDecision>): Promise<ConsumerProgressResult> =>
    mutex.runExclusive(name, async () => {
      for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
        const consumer = await find(name)
        if (!consumer) {
          return { ok: false, problem: 'unknown' }
        }
        const { registration, progress, revision } = consumer
        const next = await decide(progress)
        if (typeof next === 'string') {
          return { ok: false, problem: next }
        }
        if (!next) {
          return { ok: true, ...progress }
        }
        if ((await saveProgress(registration, next, revision, type)) !== undefined) {
          return { ok: true, ...next }
        }
      }
      throw new ConcurrencyExhaustedError(
        `Could not update the cursor of consumer ${name}: all ${maxAttempts} attempts conflicted with other writers`,
      )
    })

  /** Like `move`, but first resolves the consumer's cursors to log positions. */
  const moveByPosition = (
    name: string,
    type: string,
    decide: (progress: Progress<FeedLocation>) => MoveDecision,
  ): Promise<ConsumerProgressResult> =>
    move(name, type, async ({ acked, delivered }) => {
      const from = await locate(acked)
      const to = delivered === acked ? from : await locate(delivered)
      if (!from.ok) {
        return from.problem
      }
      return to.ok ? decide({ acked: from.place, delivered: to.place }) : to.problem
    })

  /**
   * Appends an event about a consumer to the registry. Returns false, and appends nothing, if the consumer does not exist or `buildData`
   * returns undefined.
   */
  const appendToRegistry = async (
    name: string,
    type: string,
    buildData: (existing: ConsumerRegistration) => JsonObject | undefined,
  ): Promise<boolean> => {
    const { result } = await registry.handle(streams.registry, (state) => {
      const existing = state.get(name)
      const data = existing && buildData(existing)
      return { events: data ? [createEvent(type, data)] : [], result: data !== undefined }
    })
    return result
  }

  return {
    find,
    saveProgress,
    /** Lets a writer that defers a consumer's progress save it on request, until the result is disposed. */
    registerFlush: (name: string, flush: () => Promise<void>): Disposable => {
      const entry = { name, flush }
      flushes.add(entry)
      return { [Symbol.dispose]: () => void flushes.delete(entry) }
    },
    /** Saves the progress that this process has deferred. A change to older progress would repeat the deliveries in between. */
    flushProgress: async (name: string): Promise<void> => {
      await Promise.all([...flushes].filter((entry) => entry.name === name).map(({ flush }) => flush()))
    },
    /**
     * Registers a consumer. An existing consumer with the same name is left unchanged.
     * @param request `request.types` may be in any order. `request.cursor` must be the cursor that `request.from` currently resolves to.
     * @throws StoreUnavailableError
     */
    register: async (request: ConsumerRegistrationRequest) => {
      const types = request.types && [...new Set(request.types)].toSorted()
      const handled = await registry.handle(streams.registry, (state) => {
        const result = checkConsumerRegistration(state, { ...request, types })
        return { events: result === 'new' ? [createRegistrationEvent({ ...request, types })] : [], result }
      })
      return handled.result
    },
    /**
     * Makes several changes in one append.
     * @param basis The result of `list` from which the changes were derived.
     * @returns False, without a change, if the registry has changed since.
     * @throws StoreUnavailableError
     */
    changeAll: async (basis: readonly ConsumerRegistration[], { registrations, updates }: RegistryChanges): Promise<boolean> => {
      const events = [
        ...updates.map((update) => createEvent('ConsumerChanged', { ...update, by: null })),
        ...registrations.map(createRegistrationEvent),
      ]
      const { result } = await registry.handle(streams.registry, (state) => {
        const isCurrent =
          state.size === basis.length &&
          basis.every(({ name, changedAtPosition }) => state.get(name)?.changedAtPosition === changedAtPosition)
        return { events: isCurrent ? events : [], result: isCurrent }
      })
      return result
    },
    /**
     * @returns Whether the consumer existed.
     * @throws StoreUnavailableError
     */
    remove: (name: string, by: Json) => appendToRegistry(name, 'ConsumerRemoved', ({ id }) => ({ name, registration: id, by })),
    /**
     * Merges the given fields into a consumer's push settings.
     * @returns Whether the consumer exists.
     * @throws StoreUnavailableError
     */
    updatePushSettings: (name: string, push: JsonObject, by: Json = null) =>
      appendToRegistry(name, 'ConsumerChanged', () => ({ name, push, by })),
    /**
     * Like `updatePushSettings`, but only if the consumer meets the condition when the change is appended.
     * @returns Whether the settings were changed.
     * @throws StoreUnavailableError
     */
    updatePushSettingsIf: (name: string, push: JsonObject, condition: (existing: ConsumerRegistration) => boolean) =>
      appendToRegistry(name, 'ConsumerChanged', (existing) => (condition(existing) ? { name, push, by: null } : undefined)),
    /**
     * Records that an OIDC user on whom the consumer depends still has access, if the consumer meets the condition. The event is a change
     * without settings, which every release can read.
     * @throws StoreUnavailableError
     */
    renewIf: (name: string, userId: string, condition: (existing: ConsumerRegistration) => boolean) =>
      appendToRegistry(name, 'ConsumerChanged', (existing) =>
        condition(existing) ? { name, push: {}, by: { kind: 'oidc', id: userId }, renewedAt: new Date().toISOString() } : undefined,
      ),
    /**
     * Lists all consumers, sorted by name.
     * @throws StoreUnavailableError
     */
    list: async (): Promise<readonly ConsumerRegistration[]> =>
      [...(await registry.load(streams.registry)).state.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    /**
     * Lists the names of the deleted consumers, which stay in the store.
     * @throws StoreUnavailableError
     */
    listDeletedNames: async (): Promise<readonly string[]> =>
      (await Array.fromAsync(store.readStream(streams.registry))).flatMap(({ type, data }) =>
        type === 'ConsumerRemoved' ? [String(data['name'])] : [],
      ),
    /**
     * Returns a consumer's saved progress records, newest first.
     * @throws StoreUnavailableError
     */
    readHistory: async ({ id, name }: ConsumerRegistration, limit: number): Promise<readonly JsonObject[]> =>
      (await readNewestEvents(name, limit)).map(({ data }) => data).filter(({ registration }) => registration === id),
    /**
     * Returns the progress of a consumer that `list` returned.
     * @throws StoreUnavailableError
     */
    readProgress: async (registration: ConsumerRegistration) => {
      const [last] = await readNewestEvents(registration.name, 1)
      return toProgress(registration, last?.data)
    },
    /**
     * Marks the events up to `upTo` as delivered. Call this before sending them, so that the consumer can acknowledge them even if the
     * service restarts in between.
     * @param from Where the read started. If this is ahead of `delivered`, the consumer was rewound during the read. The call is then
     *   ignored, because the events in between still have to be delivered.
     * @throws StoreUnavailableError
     */
    markDelivered: (name: string, upTo: FeedLocation, from: FeedLocation = feedStart): Promise<ConsumerProgressResult> =>
      moveByPosition(name, 'ConsumerDelivered', ({ acked, delivered }) =>
        upTo.position > delivered.position && from.position <= delivered.position
          ? { acked: acked.cursor, delivered: upTo.cursor }
          : undefined,
      ),
    /**
     * Acknowledges every event up to a location.
     * @throws StoreUnavailableError
     */
    acknowledge: (name: string, upTo: FeedLocation): Promise<ConsumerProgressResult> =>
      recheckOnLeader(
        store,
        () =>
          moveByPosition(name, 'ConsumerAcknowledged', ({ acked, delivered }) => {
            if (upTo.position < acked.position) {
              return 'backwards'
            }
            if (upTo.position > delivered.position) {
              return 'beyond-delivery'
            }
            return upTo.position === acked.position ? undefined : { acked: upTo.cursor, delivered: delivered.cursor }
          }),
        (result) => !result.ok && (result.problem === 'backwards' || result.problem === 'beyond-delivery'),
      ),
    /**
     * Moves a consumer to any location, even if its current cursor points to an event that is no longer in the ledger. Events after the
     * location are delivered again, and earlier deliveries can no longer be acknowledged.
     * @throws StoreUnavailableError
     */
    seek: (name: string, { cursor }: FeedLocation): Promise<ConsumerProgressResult> =>
      move(name, 'ConsumerMoved', async ({ acked, delivered, standing }) =>
        acked === cursor && delivered === cursor && !standing ? undefined : { acked: cursor, delivered: cursor },
      ),
  }
}
export type ConsumerStore = ReturnType<typeof createConsumerStore>
