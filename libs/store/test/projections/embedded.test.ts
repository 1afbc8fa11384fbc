import { beforeEach, describe, expect, it } from 'vitest'
import type { EventStore } from '#store'
import { createEmbeddedProjections, type ProjectionDefinition, type Projections } from '#store/projections'
import { createMemoryStore } from '../support/memory-store.js'

/** Defines a projection that emits one entry per event to a stream for the event's room. */
const defineCountingProjection = (extraSource = ''): ProjectionDefinition => ({
  name: 'room-count',
  version: 3,
  emits: true,
  source: `fromCategory('room').when({
    Happened: function (s, e) { ${extraSource} emit('roomCount' + e.streamId.slice(4), 'Counted', { revision: e.sequenceNumber }); },
  });`,
})

let store: EventStore
let readCount: number
beforeEach(() => {
  const memoryStore = createMemoryStore()
  readCount = 0
  store = {
    ...memoryStore,
    readStream: async function* (...args) {
      for await (const event of memoryStore.readStream(...args)) {
        readCount += 1
        yield event
      }
    },
  }
})

const appendEvents = async (count: number, stream = 'room-1'): Promise<void> => {
  for (let n = 0; n < count; n += 1) {
    for (const type of ['Happened', 'Unheard']) {
      await store.append(stream, [{ id: `${stream} ${type} ${crypto.randomUUID()}`, type, data: {}, metadata: {} }], 'any')
    }
  }
}
const readEntries = async (projections: Projections, stream = 'roomCount-1') =>
  projections.readEmittedFor(stream, await Array.fromAsync(store.readStream('room-1')))
const readRevisions = async (...args: Parameters<typeof readEntries>) => (await readEntries(...args)).map(({ revision }) => revision)

describe('the embedded projection engine', () => {
  it('projects only the events that it is given, without reading the stream', async () => {
    const projections = createEmbeddedProjections(store, [defineCountingProjection()])
    await appendEvents(3)
    const events = await Array.fromAsync(store.readStream('room-1', { from: 2 }))
    readCount = 0
    expect(await projections.readEmittedFor('roomCount-1', events)).toEqual([{ revision: 2 }, { revision: 4 }])
    expect(readCount).toBe(0)
  })

  it('returns nothing for a stream that no projection emits to', async () => {
    await appendEvents(1)
    expect(await readEntries(createEmbeddedProjections(store, [defineCountingProjection()]), 'another-1')).toEqual([])
  })

  it('reports which event made a handler throw, and retries on the next read', async () => {
    const projections = createEmbeddedProjections(store, [
      defineCountingProjection(`if (e.sequenceNumber === 2) throw new Error('cannot count that');`),
    ])
    await appendEvents(1)
    expect(await readRevisions(projections)).toEqual([0])
    await appendEvents(1)
    for (let attempt = 0; attempt < 2; attempt += 1) {
      await expect(readEntries(projections)).rejects.toThrow(/cannot count that.*2@room-1/)
    }
  })

  it('rebuilds a projection on request, rejects unknown projection names, and always reports no lag', async () => {
    const projections = createEmbeddedProjections(store, [defineCountingProjection()])
    await appendEvents(2)
    await readEntries(projections)
    await projections.rebuild('room-count')
    expect(await readRevisions(projections)).toEqual([0, 2])
    for (const method of [projections.rebuild, projections.enable]) {
      await expect(method('nobody')).rejects.toThrow('nobody')
    }
    const head = await store.head()
    expect(await projections.status()).toMatchObject([
      { name: 'room-count', status: 'Running', position: head, head, caughtUp: true, version: 3 },
    ])
  })
})
