import { beforeEach, describe, expect, it } from 'vitest'
import { ConcurrencyExhaustedError, type EventStore } from '#store'
import { createMemoryStore } from '../../store/test/support/memory-store.js'
import { createConsumerStore, createFeed, maxConsumers, maxConsumersPerOwner, type ConsumerStore, type Feed } from '../src/index.js'
import { locateOrThrow, buildEvent, appendEvents } from './fixtures.js'
import { withRawView } from '../../../test/support/fixtures/raw-view.js'

const name = 'one'
const request = { name, from: 'start', cursor: 'start', types: undefined, createdBy: { kind: 'apiKey', id: 'me' } }

let store: EventStore
let feed: Feed
let consumers: ConsumerStore
const openConsumers = (eventStore: EventStore): ConsumerStore =>
  createConsumerStore({ store: eventStore, locate: feed.locate, now: () => '2026-03-26T17:29:16.000Z' })
beforeEach(async () => {
  store = createMemoryStore()
  feed = createFeed({ store })
  consumers = openConsumers(store)
  await appendEvents(store, 'room-a', buildEvent(), buildEvent(), buildEvent())
})
/** Returns the cursor of the nth event, counting from 1. */
const getCursor = async (n: number): Promise<string> => {
  const from = await locateOrThrow(feed, 'start')
  return (await feed.readPage({ from, filter: {}, limit: n, waitMs: 0, signal: new AbortController().signal })).place.cursor
}
const locateEvent = async (n: number) => locateOrThrow(feed, await getCursor(n))
/** Returns a store that runs a callback just before each of the first `times` appends to a progress stream. */
const createInterruptedStore = (callback: () => Promise<unknown>, times = 1): EventStore => ({
  ...store,
  append: async (stream, ...rest) => {
    if (stream.startsWith('feedConsumer-') && (times -= 1) >= 0) {
      await callback()
    }
    return store.append(stream, ...rest)
  },
})

describe('the consumer registry', () => {
  it('accepts a duplicate registration only if its settings are identical', async () => {
    const types = ['OwnerChanged', 'RoomCreated']
    expect(await consumers.register({ ...request, types })).toBe('new')
    expect(await consumers.register({ ...request, types: [...types, ...types].toReversed(), cursor: 'another by now' })).toBe('same')
    expect(await consumers.register({ ...request, types: ['OwnerChanged'] })).toBe('exists')
    expect(await consumers.register(request)).toBe('exists')
    expect(await consumers.register({ ...request, types, from: 'now' })).toBe('exists')
    expect((await openConsumers(store).find(name))?.registration).toMatchObject({
      from: 'start',
      cursor: 'start',
      types,
      createdBy: request.createdBy,
    })
  })

  it('rejects new consumers at the global limit, and accepts them again after a consumer is removed', async () => {
    const buildCreator = (n: number) => ({ kind: 'apiKey', id: String(n % 10) })
    for (let n = 0; n < maxConsumers; n += 1) {
      expect(await consumers.register({ ...request, name: `n${n}`, createdBy: buildCreator(n) })).toBe('new')
    }
    expect(await consumers.register(request)).toBe('too-many')
    expect(await consumers.register({ ...request, name: 'n7' })).toBe('same')
    expect(await consumers.remove('n7', null)).toBe(true)
    expect(await consumers.remove('n7', null)).toBe(false)
    expect(await consumers.register(request)).toBe('new')
  })

  it('applies the per-credential limit without affecting other credentials', async () => {
    for (let n = 0; n < maxConsumersPerOwner; n += 1) {
      await consumers.register({ ...request, name: `n${n}` })
    }
    const delegatedCreator = { ...request.createdBy, onBehalfOf: 'ann' }
    expect(await consumers.register({ ...request, createdBy: delegatedCreator })).toBe('too-many-of-one')
    expect(await consumers.register({ ...request, createdBy: { kind: 'oidc', id: 'me' } })).toBe('new')
    await consumers.remove('n7', null)
    expect(await consumers.register({ ...request, name: 'next' })).toBe('new')
  })

  it('accepts only one registration when two instances register the same name concurrently', async () => {
    const results = await Promise.all(
      [consumers, openConsumers(store)].map((instance, index) => instance.register({ ...request, from: ['start', 'now'][index]! })),
    )
    expect(results.toSorted()).toEqual(['exists', 'new'])
  })
})

describe("the consumer registry, when tracking a consumer's progress", () => {
  beforeEach(() => consumers.register(request))

  it('rejects an acknowledgment of an event that has not been delivered yet', async () => {
    expect(await consumers.acknowledge(name, await locateEvent(1))).toEqual({ ok: false, problem: 'beyond-delivery' })
    expect(await consumers.acknowledge(name, await locateOrThrow(feed, 'start'))).toEqual({ ok: true, acked: 'start', delivered: 'start' })
  })

  it('accepts an acknowledgment of any delivered event, unless it would move the cursor backward', async () => {
    const [first, second] = [await getCursor(1), await getCursor(2)]
    await consumers.markDelivered(name, await locateEvent(2))
    await consumers.markDelivered(name, await locateEvent(1))
    expect(await consumers.acknowledge(name, await locateEvent(3))).toEqual({ ok: false, problem: 'beyond-delivery' })
    expect(await consumers.acknowledge(name, await locateEvent(1))).toEqual({ ok: true, acked: first, delivered: second })
    expect(await consumers.acknowledge(name, await locateEvent(2))).toEqual({ ok: true, acked: second, delivered: second })
    expect(await consumers.acknowledge(name, await locateEvent(1))).toEqual({ ok: false, problem: 'backwards' })
    expect((await openConsumers(store).find(name))?.progress).toEqual({ acked: second, delivered: second })
  })

  it('does not save the progress again if it has not changed', async () => {
    await consumers.markDelivered(name, await locateEvent(2))
    await consumers.acknowledge(name, await locateEvent(1))
    const head = await store.head()
    await consumers.markDelivered(name, await locateEvent(2))
    await consumers.acknowledge(name, await locateEvent(1))
    expect(await store.head()).toBe(head)
  })

  it('does not overwrite a concurrent update from another instance', async () => {
    await consumers.markDelivered(name, await locateEvent(2))
    const slowInstance = openConsumers(createInterruptedStore(async () => consumers.markDelivered(name, await locateEvent(3))))
    expect(await slowInstance.acknowledge(name, await locateEvent(1))).toEqual({
      ok: true,
      acked: await getCursor(1),
      delivered: await getCursor(3),
    })
  })

  it('throws ConcurrencyExhaustedError when every attempt conflicts', async () => {
    await appendEvents(store, 'room-a', ...Array.from({ length: 30 }, () => buildEvent()))
    await consumers.markDelivered(name, await locateEvent(1))
    let eventNumber = 1
    const slowInstance = openConsumers(
      createInterruptedStore(async () => consumers.markDelivered(name, await locateEvent((eventNumber += 1))), 30),
    )
    await expect(slowInstance.acknowledge(name, await locateEvent(1))).rejects.toThrow(ConcurrencyExhaustedError)
  })

  it('discards the old progress if the consumer is deleted and re-created during an update', async () => {
    const registerAgain = async () => {
      await consumers.remove(name, null)
      await consumers.register(request)
    }
    await consumers.markDelivered(name, await locateEvent(2))
    await openConsumers(createInterruptedStore(registerAgain)).acknowledge(name, await locateEvent(1))
    expect((await consumers.find(name))?.progress).toEqual({ acked: 'start', delivered: 'start' })
    // Conversely, an update that began for the old consumer must not overwrite the new consumer's progress.
    await consumers.markDelivered(name, await locateEvent(1))
    const slowInstance = openConsumers(
      createInterruptedStore(async () => {
        await registerAgain()
        await consumers.markDelivered(name, await locateEvent(1))
      }),
    )
    expect(await slowInstance.markDelivered(name, await locateEvent(3))).toMatchObject({ ok: true })
    expect((await consumers.find(name))?.progress).toEqual({ acked: 'start', delivered: await getCursor(3) })
  })

  it('does not let a delayed update for a deleted consumer overwrite the progress of a new consumer with the same name', async () => {
    await consumers.markDelivered(name, await locateEvent(1))
    let reads = 0
    const interruptedStore: EventStore = withRawView({
      ...store,
      async *readStream(stream, options) {
        yield* store.readStream(stream, options)
        if (!stream.startsWith('feedConsumer') || (reads += 1) !== 1) {
          return
        }
        await consumers.remove(name, null)
        await consumers.register(request)
        await consumers.markDelivered(name, await locateEvent(3))
        await consumers.acknowledge(name, await locateEvent(2))
      },
    })
    await openConsumers(interruptedStore).markDelivered(name, await locateEvent(2))
    expect((await consumers.find(name))?.progress).toEqual({ acked: await getCursor(2), delivered: await getCursor(3) })
  })

  it('requires events to be redelivered after a rewind before they can be acknowledged', async () => {
    await consumers.markDelivered(name, await locateEvent(3))
    await consumers.acknowledge(name, await locateEvent(2))
    const first = await getCursor(1)
    expect(await consumers.seek(name, await locateEvent(1))).toEqual({ ok: true, acked: first, delivered: first })
    expect(await consumers.acknowledge(name, await locateEvent(3))).toEqual({ ok: false, problem: 'beyond-delivery' })
    expect(await consumers.seek(name, await locateEvent(1))).toMatchObject({ ok: true })
    expect((await Array.fromAsync(store.readStream(`feedConsumer-${name}`))).map(({ type }) => type)).toEqual([
      'ConsumerDelivered',
      'ConsumerAcknowledged',
      'ConsumerMoved',
    ])
    await consumers.markDelivered(name, await locateEvent(2), await locateEvent(1))
    expect(await consumers.acknowledge(name, await locateEvent(2))).toMatchObject({ ok: true })
  })

  it('does not advance the progress if the consumer is rewound while a page of events is being read', async () => {
    await consumers.markDelivered(name, await locateEvent(2))
    await consumers.acknowledge(name, await locateEvent(2))
    const slowInstance = openConsumers(createInterruptedStore(async () => consumers.seek(name, await locateOrThrow(feed, 'start'))))
    await slowInstance.markDelivered(name, await locateEvent(3), await locateEvent(2))
    expect((await consumers.find(name))?.progress).toEqual({ acked: 'start', delivered: 'start' })
  })

  it('treats a removed consumer as unknown and rejects updates to its progress', async () => {
    await consumers.remove(name, null)
    expect(await consumers.find(name)).toBeUndefined()
    for (const result of [
      await consumers.markDelivered(name, await locateEvent(1)),
      await consumers.acknowledge(name, await locateEvent(1)),
    ]) {
      expect(result).toEqual({ ok: false, problem: 'unknown' })
    }
  })

  it("loads the progress by reading only the last event of the consumer's stream", async () => {
    for (let n = 1; n <= 3; n += 1) {
      await consumers.markDelivered(name, await locateEvent(n))
      await consumers.acknowledge(name, await locateEvent(n))
    }
    let readCount = 0
    const countingStore: EventStore = withRawView({
      ...store,
      async *readStream(stream, options) {
        for await (const event of store.readStream(stream, options)) {
          if (stream === `feedConsumer-${name}`) {
            readCount += 1
          }
          yield event
        }
      },
    })
    await openConsumers(countingStore).find(name)
    expect(readCount).toBe(1)
  })

  it("requires a call to seek() if the consumer's cursor points to an event that no longer exists", async () => {
    await consumers.markDelivered(name, await locateEvent(3))
    await consumers.acknowledge(name, await locateEvent(3))
    const restoredStore = createMemoryStore()
    await appendEvents(restoredStore, 'room-a', buildEvent())
    for (const stream of ['feedConsumers', `feedConsumer-${name}`]) {
      for await (const event of store.readStream(stream)) {
        await restoredStore.append(stream, [event], 'any')
      }
    }
    const restoredFeed = createFeed({ store: restoredStore })
    const restoredConsumers = createConsumerStore({ store: restoredStore, locate: restoredFeed.locate, now: () => '' })
    expect(await restoredConsumers.acknowledge(name, await locateOrThrow(restoredFeed, 'start'))).toEqual({
      ok: false,
      problem: 'not-in-ledger',
    })
    // An administrator who knows which events were lost can repair the consumer with a seek.
    expect(await restoredConsumers.seek(name, await locateOrThrow(restoredFeed, 'start'))).toEqual({
      ok: true,
      acked: 'start',
      delivered: 'start',
    })
  })
})
