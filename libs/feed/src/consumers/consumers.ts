import {
  bareEvent,
  ConcurrencyExhausted,
  createStreamHandler,
  createTurns,
  type EventStore,
  type EventToAppend,
  type Json,
  type JsonObject,
} from '#store'
import { beginning, type Located, type Place } from '../cursor.js'
import { acknowledge, deliver, progressOf, seek, type Progress } from './progress.js'
import {
  checkRegistration,
  evolveRegistry,
  feedStreams,
  type ConsumerStreams,
  type Registration,
  type Registry,
  type Wanted,
} from './registry.js'

interface ConsumersOptions {
  readonly store: EventStore
  readonly locate: (cursor: string) => Promise<Located>
  /** RFC 3339. */
  readonly now: () => string
  /** Default: those of the consumers that fetch their events. */
  readonly streams?: ConsumerStreams
}

/** `unknown`: no consumer of that name. Problems of a cursor refer to the one that the consumer stands at. */
type Problem = 'unknown' | 'backwards' | 'beyond-delivery' | Extract<Located, { ok: false }>['problem']
export type Moved = ({ readonly ok: true } & Progress) | { readonly ok: false; readonly problem: Problem }

export interface Found {
  readonly registration: Registration
  readonly progress: Progress
  readonly revision: number
}

/** Attempts to append while others write too. */
const maxAttempts = 20

/**
 * Consumers whose place the ledger keeps, as events beside its own: it survives restarts, every instance on the store sees it,
 * and it goes along to another store. Nothing of it is held in memory but which consumers there are.
 */
export const createConsumers = ({ store, locate, now, streams = feedStreams }: ConsumersOptions) => {
  const progressStream = (name: string): string => streams.progress + name
  const registry = createStreamHandler<Registry>({ store, initial: () => new Map(), evolve: evolveRegistry })
  const decideOnRegistry = async <Result>(decide: (state: Registry) => { events: EventToAppend[]; result: Result }): Promise<Result> =>
    (await registry.handle(streams.registry, decide)).result
  const { inTurn } = createTurns()
  /** None of the ledger's own events, so nothing is proven over it. */
  const event = (type: string, data: JsonObject) => bareEvent(type, data, now())
  const newest = (name: string, limit: number) => Array.fromAsync(store.readStream(progressStream(name), { direction: 'backwards', limit }))
  /** In this order: a consumer that wrote what is read is in the registry by then, and none is mistaken for a former one. */
  const look = async (name: string) => {
    const [last] = await newest(name, 1)
    const registration = (await registry.load(streams.registry)).state.get(name)
    return registration && { registration, last, progress: progressOf(registration, last) }
  }

  /** @param decide where the consumer is then; undefined where nothing changes */
  const move = (
    name: string,
    type: 'ConsumerDelivered' | 'ConsumerAcknowledged' | 'ConsumerMoved',
    decide: (progress: Progress) => Promise<Progress | Problem | undefined>,
  ): Promise<Moved> =>
    inTurn(name, async () => {
      for (let tries = 0; tries < maxAttempts; tries += 1) {
        const found = await look(name)
        if (!found) return { ok: false, problem: 'unknown' }
        const { registration, last, progress } = found
        const next = await decide(progress)
        if (typeof next === 'string') return { ok: false, problem: next }
        if (!next) return { ok: true, ...progress }
        const moved = event(type, { registration: registration.id, ...next })
        const written = await store.append(progressStream(name), [moved], last?.revision ?? 'noStream')
        if (written.ok) return { ok: true, ...next }
      }
      throw new ConcurrencyExhausted(`${maxAttempts} attempts to move the consumer ${name} met other writers`)
    })

  /** A decision that needs to know where in the log the consumer stands. */
  const located =
    (decide: (progress: Progress<Place>) => Progress | Problem | undefined) =>
    async ({ acked, delivered }: Progress): Promise<Progress | Problem | undefined> => {
      const from = await locate(acked)
      const to = delivered === acked ? from : await locate(delivered)
      if (!from.ok) return from.problem
      return to.ok ? decide({ acked: from.place, delivered: to.place }) : to.problem
    }

  return {
    /**
     * Registers a consumer; one that is there already with the same settings stays as it is.
     * @param wanted `types` in any order; `cursor` what `from` means now
     * @throws StoreUnavailable
     */
    register: (wanted: Wanted): Promise<ReturnType<typeof checkRegistration>> =>
      decideOnRegistry((state) => {
        const types = wanted.types && [...new Set(wanted.types)].toSorted()
        const { name, from, cursor, target, push, createdBy: by } = wanted
        const result = checkRegistration(state, { ...wanted, types })
        const data = { name, from, cursor, ...(types && { types }), ...(target && { target, push }), by }
        return { events: result === 'new' ? [event('ConsumerRegistered', data)] : [], result }
      }),
    /** @returns whether there was one. @throws StoreUnavailable */
    remove: (name: string, by: Json): Promise<boolean> =>
      decideOnRegistry((state) => {
        const known = state.get(name)
        return { events: known ? [event('ConsumerRemoved', { name, registration: known.id, by })] : [], result: known !== undefined }
      }),
    /** Changes some of how events are pushed to a consumer. @returns whether there is one. @throws StoreUnavailable */
    change: (name: string, push: JsonObject, by: Json = null): Promise<boolean> =>
      decideOnRegistry((state) => ({
        events: state.has(name) ? [event('ConsumerChanged', { name, push, by })] : [],
        result: state.has(name),
      })),
    /** By name. @throws StoreUnavailable */
    list: async (): Promise<readonly Registration[]> =>
      [...(await registry.load(streams.registry)).state.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    /** A consumer, how far it is, and the revision that `keep` needs; -1 where nothing was kept yet. @throws StoreUnavailable */
    find: async (name: string): Promise<Found | undefined> => {
      const found = await look(name)
      return found && { registration: found.registration, progress: found.progress, revision: found.last?.revision ?? -1 }
    },
    /** The records that were kept for a consumer, newest first. @throws StoreUnavailable */
    past: async ({ id, name }: Registration, limit: number): Promise<readonly JsonObject[]> =>
      (await newest(name, limit)).map(({ data }) => data).filter(({ registration }) => registration === id),
    /** The progress of a listed consumer. @throws StoreUnavailable */
    progressOf: async (registration: Registration): Promise<Progress> => progressOf(registration, (await newest(registration.name, 1))[0]),
    /**
     * To be called before what reaches up to a place is given out: then it may be acknowledged, whatever happens in between.
     * @param from where the reading began
     * @throws StoreUnavailable
     */
    delivering: (name: string, upTo: Place, from: Place = beginning): Promise<Moved> => {
      const decide = located((progress) => deliver(progress, from, upTo))
      return move(name, 'ConsumerDelivered', decide)
    },
    /** @throws StoreUnavailable */
    acknowledge: (name: string, upTo: Place): Promise<Moved> => {
      const decide = located((progress) => acknowledge(progress, upTo))
      return move(name, 'ConsumerAcknowledged', decide)
    },
    /**
     * Keeps how far a consumer is to which events are pushed.
     * @param revision where it was read, or kept last
     * @returns the revision to keep the next at; undefined where somebody else has written since. @throws StoreUnavailable
     */
    keep: async ({ id, name }: Registration, progress: Progress, revision: number): Promise<number | undefined> => {
      const kept = event('ConsumerPushed', { registration: id, ...(progress as unknown as JsonObject) })
      const written = await store.append(progressStream(name), [kept], revision < 0 ? 'noStream' : revision)
      return written.ok ? written.revision : undefined
    },
    /** Sets it to any place, also one that stands where the ledger holds nothing any more. @throws StoreUnavailable */
    seek: (name: string, to: Place): Promise<Moved> => move(name, 'ConsumerMoved', async (progress) => seek(progress, to)),
  }
}
export type Consumers = ReturnType<typeof createConsumers>
