import { randomUUID } from 'node:crypto'
import { AggregateStore, type EventStore, type EventToAppend, type RecordedEvent } from '../../src/index.js'
import { numberedEvent } from '../support/store-fixture.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

/** A minimal aggregate that adds up the numbers in its events. */
export interface Sum {
  readonly total: number
  readonly ids: readonly string[]
}
export const evolve = (state: Sum, events: readonly RecordedEvent[]): Sum => ({
  total: events.reduce((total, { data }) => total + Number(data['n']), state.total),
  ids: [...state.ids, ...events.map(({ id }) => id)],
})
export const createSumStore = (
  store: EventStore,
  options: { maxWeight?: number; weigh?: (state: Sum) => number; maxAttempts?: number } = {},
) => new AggregateStore<Sum>({ store, initialState: () => ({ total: 0, ids: [] }), evolve, ...options })

export const addOne =
  (id: string = randomUUID()) =>
  ({ total, ids }: Sum) => ({ events: ids.includes(id) ? [] : [numberedEvent(1, { id })], result: total })

/** Wraps a store so that `interfere` runs just before each append. */
export const withInterference = (
  store: EventStore,
  interfere: (stream: string, events: readonly EventToAppend[]) => Promise<unknown>,
): EventStore => ({
  ...store,
  append: async (stream, events, expected) => {
    await interfere(stream, events)
    return store.append(stream, events, expected)
  },
})
/** Behaves like EventStoreDB, which responds to a repeated append exactly as it did to the first. */
export const withoutDuplicateReports = (store: EventStore): EventStore => ({
  ...store,
  append: async (...args) => {
    const result = await store.append(...args)
    return result.ok ? { ...result, idempotent: 'unknown' } : result
  },
})
/** Wraps a store so that `read` lists the revisions of the events that were read. */
export const withReadLog = (store: EventStore) => {
  const readRevisions: number[] = []
  return {
    readRevisions,
    store: withRawView({
      ...store,
      readStream: async function* (...args: Parameters<EventStore['readStream']>) {
        for await (const event of store.readStream(...args)) {
          readRevisions.push(event.revision)
          yield event
        }
      },
    }),
  }
}
