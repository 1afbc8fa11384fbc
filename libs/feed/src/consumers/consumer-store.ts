import { KeyedMutex } from '#async'
import { createNonRoomEvent, ConcurrencyExhausted, AggregateStore, type EventStore, type Json, type JsonObject } from '#store'
import { feedStart, type LocateCursorResult, type FeedLocation } from '../cursor.js'
import {
  checkRegistration,
  evolveConsumerRegistry,
  type ConsumerRegistration,
  type ConsumerRegistry,
  type RegistrationRequest,
} from './registry.js'

/** Streams of consumers of one kind: those of different kinds may have the same names. */
interface ConsumerStreams {
  readonly registry: string
  /** With the name of a consumer behind it. Its last event says everything: nothing before it is ever read. */
  readonly progress: string
}
const feedStreams: ConsumerStreams = { registry: 'feedConsumers', progress: 'feedConsumer-' }

interface ConsumersOptions {
  readonly store: EventStore
  readonly locate: (cursor: string) => Promise<LocateCursorResult>
  /** RFC 3339. */
  readonly now: () => string
  /** Default: those of the consumers that fetch their events. */
  readonly streams?: ConsumerStreams
}

/** How far a consumer is. `acked` never is beyond `delivered`, and goes back only by a `seek`. */
interface Progress<Where = string> {
  /** All up to here is done with. */
  readonly acked: Where
  /** All up to here was given out, at least once. */
  readonly delivered: Where
  /** State of the program that pushes events to the consumer, such as the rooms that are behind. A `seek` removes it. */
  readonly standing?: JsonObject | undefined
}

/** `unknown`: no consumer of that name. Problems of a cursor refer to the one that the consumer stands at. */
type Problem = 'unknown' | 'backwards' | 'beyond-delivery' | Extract<LocateCursorResult, { ok: false }>['problem']
export type ConsumerMoveResult = ({ readonly ok: true } & Progress) | { readonly ok: false; readonly problem: Problem }
/** Where a consumer is after a move, or why it cannot move; undefined where nothing changes. */
type Decision = Progress | Problem | undefined

export interface ConsumerRecord {
  readonly registration: ConsumerRegistration
  readonly progress: Progress
  /** What `keep` needs; -1 where nothing was kept yet. */
  readonly revision: number
}

/** Attempts to append while others write too. */
const maxAttempts = 20

/**
 * Consumers whose place the ledger keeps, as events beside its own: it survives restarts, every instance on the store sees it,
 * and it goes along to another store. Nothing of it is held in memory but which consumers there are.
 */
export const createConsumerStore = ({ store, locate, now, streams = feedStreams }: ConsumersOptions) => {
  const registry = new AggregateStore<ConsumerRegistry>({ store, initialState: () => new Map(), evolve: evolveConsumerRegistry })
  const mutex = new KeyedMutex()
  /** None of the ledger's own events, so nothing is proven over it. */
  const event = (type: string, data: JsonObject) => createNonRoomEvent(type, data, now())
  const newest = (name: string, limit: number) =>
    Array.fromAsync(store.readStream(streams.progress + name, { direction: 'backwards', limit }))

  /** @param last data of the last event of its stream, which may be one of a former consumer of that name */
  const progressIn = ({ id, cursor }: ConsumerRegistration, last: JsonObject | undefined): Progress =>
    last?.['registration'] === id
      ? { acked: String(last['acked']), delivered: String(last['delivered']), standing: last['standing'] as JsonObject | undefined }
      : { acked: cursor, delivered: cursor }

  /** A consumer, and how far it is. @throws StoreUnavailable */
  const find = async (name: string): Promise<ConsumerRecord | undefined> => {
    // In this order: a consumer that wrote what is read is in the registry by then, and none is mistaken for a former one.
    const [last] = await newest(name, 1)
    const registration = (await registry.load(streams.registry)).state.get(name)
    return registration && { registration, progress: progressIn(registration, last?.data), revision: last?.revision ?? -1 }
  }

  /**
   * Keeps how far a consumer is.
   * @param revision where it was read, or kept last
   * @returns the revision to keep the next at; undefined where somebody else has written since. @throws StoreUnavailable
   */
  const keep = async ({ id, name }: ConsumerRegistration, progress: Progress, revision: number, type = 'ConsumerPushed') => {
    const kept = event(type, { registration: id, ...(progress as unknown as JsonObject) })
    const written = await store.append(streams.progress + name, [kept], revision < 0 ? 'noStream' : revision)
    return written.ok ? written.revision : undefined
  }

  const move = (name: string, type: string, decide: (progress: Progress) => Promise<Decision>): Promise<ConsumerMoveResult> =>
    mutex.runExclusive(name, async () => {
      for (let tries = 0; tries < maxAttempts; tries += 1) {
        const found = await find(name)
        if (!found) {
          return { ok: false, problem: 'unknown' }
        }
        const { registration, progress, revision } = found
        const next = await decide(progress)
        if (typeof next === 'string') {
          return { ok: false, problem: next }
        }
        if (!next) {
          return { ok: true, ...progress }
        }
        if ((await keep(registration, next, revision, type)) !== undefined) {
          return { ok: true, ...next }
        }
      }
      throw new ConcurrencyExhausted(`${maxAttempts} attempts to move the consumer ${name} met other writers`)
    })

  /** A move that needs to know where in the log the consumer stands. */
  const moveInLog = (name: string, type: string, decide: (progress: Progress<FeedLocation>) => Decision): Promise<ConsumerMoveResult> =>
    move(name, type, async ({ acked, delivered }) => {
      const from = await locate(acked)
      const to = delivered === acked ? from : await locate(delivered)
      if (!from.ok) {
        return from.problem
      }
      return to.ok ? decide({ acked: from.place, delivered: to.place }) : to.problem
    })

  /** Records an event about a consumer. @returns whether there is one */
  const record = async (name: string, type: string, dataOf: (known: ConsumerRegistration) => JsonObject): Promise<boolean> => {
    const { result } = await registry.handle(streams.registry, (state) => {
      const known = state.get(name)
      return { events: known ? [event(type, dataOf(known))] : [], result: known !== undefined }
    })
    return result
  }

  return {
    find,
    saveProgress: keep,
    /**
     * Registers a consumer; one that is there already with the same settings stays as it is.
     * @param wanted `types` in any order; `cursor` what `from` means now
     * @throws StoreUnavailable
     */
    register: async (wanted: RegistrationRequest) => {
      const types = wanted.types && [...new Set(wanted.types)].toSorted()
      const { name, from, cursor, target, push, createdBy: by } = wanted
      const data = { name, from, cursor, ...(types && { types }), ...(target && { target, push }), by }
      const handled = await registry.handle(streams.registry, (state) => {
        const result = checkRegistration(state, { ...wanted, types })
        return { events: result === 'new' ? [event('ConsumerRegistered', data)] : [], result }
      })
      return handled.result
    },
    /** @returns whether there was one. @throws StoreUnavailable */
    remove: (name: string, by: Json) => record(name, 'ConsumerRemoved', ({ id }) => ({ name, registration: id, by })),
    /** Changes some of how events are pushed to a consumer. @returns whether there is one. @throws StoreUnavailable */
    updatePushSettings: (name: string, push: JsonObject, by: Json = null) => record(name, 'ConsumerChanged', () => ({ name, push, by })),
    /** By name. @throws StoreUnavailable */
    list: async (): Promise<readonly ConsumerRegistration[]> =>
      [...(await registry.load(streams.registry)).state.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    /** The records that were kept for a consumer, newest first. @throws StoreUnavailable */
    readHistory: async ({ id, name }: ConsumerRegistration, limit: number): Promise<readonly JsonObject[]> =>
      (await newest(name, limit)).map(({ data }) => data).filter(({ registration }) => registration === id),
    /** The progress of a listed consumer. @throws StoreUnavailable */
    readProgress: async (registration: ConsumerRegistration) => progressIn(registration, (await newest(registration.name, 1))[0]?.data),
    /**
     * To be called before what reaches up to a place is given out: then it may be acknowledged, whatever happens in between.
     * @param from where the reading began. If that is beyond `delivered`, it began before the consumer was moved back, and does not count:
     *   the events in between must still be given out
     * @throws StoreUnavailable
     */
    markDelivered: (name: string, upTo: FeedLocation, from: FeedLocation = feedStart): Promise<ConsumerMoveResult> =>
      moveInLog(name, 'ConsumerDelivered', ({ acked, delivered }) =>
        upTo.position > delivered.position && from.position <= delivered.position
          ? { acked: acked.cursor, delivered: upTo.cursor }
          : undefined,
      ),
    /** Everything up to a place is done with. @throws StoreUnavailable */
    acknowledge: (name: string, upTo: FeedLocation): Promise<ConsumerMoveResult> =>
      moveInLog(name, 'ConsumerAcknowledged', ({ acked, delivered }) => {
        if (upTo.position < acked.position) {
          return 'backwards'
        }
        if (upTo.position > delivered.position) {
          return 'beyond-delivery'
        }
        return upTo.position === acked.position ? undefined : { acked: upTo.cursor, delivered: delivered.cursor }
      }),
    /**
     * Sets it to any place, also one that stands where the ledger holds nothing any more. Events after the place are given out again;
     * earlier deliveries can no longer be acknowledged. @throws StoreUnavailable
     */
    seek: (name: string, { cursor }: FeedLocation): Promise<ConsumerMoveResult> =>
      move(name, 'ConsumerMoved', async ({ acked, delivered }) =>
        acked === cursor && delivered === cursor ? undefined : { acked: cursor, delivered: cursor },
      ),
  }
}
export type ConsumerStore = ReturnType<typeof createConsumerStore>
