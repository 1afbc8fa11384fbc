import { beforeEach, describe, expect, it } from 'vitest'
import { ConcurrencyExhaustedError, type EventStore } from '#store'
import { createMemoryStore } from '../../store/test/memory-store.js'
import { createConsumerStore, createFeed, maxConsumers, maxConsumersPerOwner, type ConsumerStore, type Feed } from '../src/index.js'
import { locateOrThrow, buildEvent, appendEvents } from './fixtures.js'

const name = 'one'
const request = { name, from: 'start', cursor: 'start', types: undefined, createdBy: { kind: 'apiKey', id: 'me' } }

let store: EventStore
let feed: Feed
let consumers: ConsumerStore
const openConsumers = (other: EventStore): ConsumerStore =>
  createConsumerStore({ store: other, locate: feed.locate, now: () => '2026-03-26T17:29:16.000Z' })
beforeEach(async () => {
  store = createMemoryStore()
  feed = createFeed({ store })
  consumers = openConsumers(store)
  await appendEvents(store, 'room-a', buildEvent(), buildEvent(), buildEvent())
})
/** Returns the cursor of the nth event, counting from 1. */
const cursorOf = async (n: number): Promise<string> => {
  const from = await locateOrThrow(feed, 'start')
  return (await feed.readPage({ from, filter: {}, limit: n, waitMs: 0, signal: new AbortController().signal })).place.cursor
}
const place = async (n: number) => locateOrThrow(feed, await cursorOf(n))
/** Returns a store that runs a callback just before each of the first `times` appends to a progress stream. */
const interrupted = (by: () => Promise<unknown>, times = 1): EventStore => ({
  ...store,
  append: async (stream, ...rest) => {
    if (stream.startsWith('feedConsumer-') && (times -= 1) >= 0) {
      await by()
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
    const by = (n: number) => ({ kind: 'apiKey', id: String(n % 10) })
    for (let n = 0; n < maxConsumers; n += 1) {
      expect(await consumers.register({ ...request, name: `n${n}`, createdBy: by(n) })).toBe('new')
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
    const forOther = { ...request.createdBy, onBehalfOf: 'ann' }
    expect(await consumers.register({ ...request, createdBy: forOther })).toBe('too-many-of-one')
    expect(await consumers.register({ ...request, createdBy: { kind: 'oidc', id: 'me' } })).toBe('new')
    await consumers.remove('n7', null)
    expect(await consumers.register({ ...request, name: 'next' })).toBe('new')
  })

  it('accepts only one registration when two instances register the same name concurrently', async () => {
    const both = await Promise.all(
      [consumers, openConsumers(store)].map((one, at) => one.register({ ...request, from: ['start', 'now'][at]! })),
    )
    expect(both.toSorted()).toEqual(['exists', 'new'])
  })
})

describe("the consumer registry, when tracking a consumer's progress", () => {
  beforeEach(() => consumers.register(request))

  it('rejects an acknowledgment of an event that has not been delivered yet', async () => {
    expect(await consumers.acknowledge(name, await place(1))).toEqual({ ok: false, problem: 'beyond-delivery' })
    expect(await consumers.acknowledge(name, await locateOrThrow(feed, 'start'))).toEqual({ ok: true, acked: 'start', delivered: 'start' })
  })

  it('accepts an acknowledgment of any delivered event, unless it would move the cursor backward', async () => {
    const [first, second] = [await cursorOf(1), await cursorOf(2)]
    await consumers.markDelivered(name, await place(2))
    await consumers.markDelivered(name, await place(1))
    expect(await consumers.acknowledge(name, await place(3))).toEqual({ ok: false, problem: 'beyond-delivery' })
    expect(await consumers.acknowledge(name, await place(1))).toEqual({ ok: true, acked: first, delivered: second })
    expect(await consumers.acknowledge(name, await place(2))).toEqual({ ok: true, acked: second, delivered: second })
    expect(await consumers.acknowledge(name, await place(1))).toEqual({ ok: false, problem: 'backwards' })
    expect((await openConsumers(store).find(name))?.progress).toEqual({ acked: second, delivered: second })
  })

  it('does not save the progress again if it has not changed', async () => {
    await consumers.markDelivered(name, await place(2))
    await consumers.acknowledge(name, await place(1))
    const head = await store.head()
    await consumers.markDelivered(name, await place(2))
    await consumers.acknowledge(name, await place(1))
    expect(await store.head()).toBe(head)
  })

  it('does not overwrite a concurrent update from another instance', async () => {
    await consumers.markDelivered(name, await place(2))
    const slower = openConsumers(interrupted(async () => consumers.markDelivered(name, await place(3))))
    expect(await slower.acknowledge(name, await place(1))).toEqual({ ok: true, acked: await cursorOf(1), delivered: await cursorOf(3) })
  })

  it('throws ConcurrencyExhaustedError when every attempt conflicts', async () => {
    await appendEvents(store, 'room-a', ...Array.from({ length: 30 }, () => buildEvent()))
    await consumers.markDelivered(name, await place(1))
    let at = 1
    const slower = openConsumers(interrupted(async () => consumers.markDelivered(name, await place((at += 1))), 30))
    await expect(slower.acknowledge(name, await place(1))).rejects.toThrow(ConcurrencyExhaustedError)
  })

  it('discards the old progress if the consumer is deleted and re-created during an update', async () => {
    const registerAgain = async () => {
      await consumers.remove(name, null)
      await consumers.register(request)
    }
    await consumers.markDelivered(name, await place(2))
    await openConsumers(interrupted(registerAgain)).acknowledge(name, await place(1))
    expect((await consumers.find(name))?.progress).toEqual({ acked: 'start', delivered: 'start' })
    // Conversely, an update that began for the old consumer must not overwrite the new consumer's progress.
    await consumers.markDelivered(name, await place(1))
    const slower = openConsumers(
      interrupted(async () => {
        await registerAgain()
        await consumers.markDelivered(name, await place(1))
      }),
    )
    expect(await slower.markDelivered(name, await place(3))).toMatchObject({ ok: true })
    expect((await consumers.find(name))?.progress).toEqual({ acked: 'start', delivered: await cursorOf(3) })
  })

  it('does not let a delayed update for a deleted consumer overwrite the progress of a new consumer with the same name', async () => {
    await consumers.markDelivered(name, await place(1))
    let reads = 0
    const between: EventStore = {
      ...store,
      async *readStream(stream, options) {
        yield* store.readStream(stream, options)
        if (!stream.startsWith('feedConsumer') || (reads += 1) !== 1) {
          return
        }
        await consumers.remove(name, null)
        await consumers.register(request)
        await consumers.markDelivered(name, await place(3))
        await consumers.acknowledge(name, await place(2))
      },
    }
    await openConsumers(between).markDelivered(name, await place(2))
    expect((await consumers.find(name))?.progress).toEqual({ acked: await cursorOf(2), delivered: await cursorOf(3) })
  })

  it('requires events to be redelivered after a rewind before they can be acknowledged', async () => {
    await consumers.markDelivered(name, await place(3))
    await consumers.acknowledge(name, await place(2))
    const first = await cursorOf(1)
    expect(await consumers.seek(name, await place(1))).toEqual({ ok: true, acked: first, delivered: first })
    expect(await consumers.acknowledge(name, await place(3))).toEqual({ ok: false, problem: 'beyond-delivery' })
    expect(await consumers.seek(name, await place(1))).toMatchObject({ ok: true })
    expect((await Array.fromAsync(store.readStream(`feedConsumer-${name}`))).map(({ type }) => type)).toEqual([
      'ConsumerDelivered',
      'ConsumerAcknowledged',
      'ConsumerMoved',
    ])
    await consumers.markDelivered(name, await place(2), await place(1))
    expect(await consumers.acknowledge(name, await place(2))).toMatchObject({ ok: true })
  })

  it('does not advance the progress if the consumer is rewound while a page of events is being read', async () => {
    await consumers.markDelivered(name, await place(2))
    await consumers.acknowledge(name, await place(2))
    const slower = openConsumers(interrupted(async () => consumers.seek(name, await locateOrThrow(feed, 'start'))))
    await slower.markDelivered(name, await place(3), await place(2))
    expect((await consumers.find(name))?.progress).toEqual({ acked: 'start', delivered: 'start' })
  })

  it('no longer returns the progress after the consumer is removed', async () => {
    await consumers.remove(name, null)
    expect(await consumers.find(name)).toBeUndefined()
    for (const moved of [await consumers.markDelivered(name, await place(1)), await consumers.acknowledge(name, await place(1))]) {
      expect(moved).toEqual({ ok: false, problem: 'unknown' })
    }
  })

  it("loads the progress by reading only the last event of the consumer's stream", async () => {
    for (let n = 1; n <= 3; n += 1) {
      await consumers.markDelivered(name, await place(n))
      await consumers.acknowledge(name, await place(n))
    }
    let readCount = 0
    const counting: EventStore = {
      ...store,
      async *readStream(stream, options) {
        for await (const event of store.readStream(stream, options)) {
          if (stream === `feedConsumer-${name}`) {
            readCount += 1
          }
          yield event
        }
      },
    }
    await openConsumers(counting).find(name)
    expect(readCount).toBe(1)
  })

  it("requires a call to seek() if the consumer's cursor points to an event that no longer exists", async () => {
    await consumers.markDelivered(name, await place(3))
    await consumers.acknowledge(name, await place(3))
    const lost = createMemoryStore()
    await appendEvents(lost, 'room-a', buildEvent())
    for (const stream of ['feedConsumers', `feedConsumer-${name}`]) {
      for await (const event of store.readStream(stream)) {
        await lost.append(stream, [event], 'any')
      }
    }
    const other = createFeed({ store: lost })
    const astray = createConsumerStore({ store: lost, locate: other.locate, now: () => '' })
    expect(await astray.acknowledge(name, await locateOrThrow(other, 'start'))).toEqual({ ok: false, problem: 'not-in-ledger' })
    // An administrator who knows which events were lost can repair the consumer with a seek.
    expect(await astray.seek(name, await locateOrThrow(other, 'start'))).toEqual({ ok: true, acked: 'start', delivered: 'start' })
  })
})
