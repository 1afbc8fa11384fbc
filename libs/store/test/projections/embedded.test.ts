import { beforeEach, describe, expect, it } from 'vitest'
import type { EventStore, JsonObject } from '#store'
import { createEmbeddedProjections, type ProjectionDefinition, type Projections, type ReadEmittedOptions } from '#store/projections'
import { createMemoryStore } from '../memory-store.js'

/** Defines a projection that emits one entry per event to a stream for the event's room. */
const counting = (more = ''): ProjectionDefinition => ({
  name: 'room-count',
  version: 3,
  emits: true,
  source: `fromCategory('room').when({
    Happened: function (s, e) { ${more} emit('roomCount' + e.streamId.slice(4), 'Counted', { revision: e.sequenceNumber }); },
  });`,
})

let store: EventStore
let read: number
beforeEach(() => {
  const memory = createMemoryStore()
  read = 0
  store = {
    ...memory,
    readStream: async function* (...args) {
      for await (const event of memory.readStream(...args)) {
        read += 1
        yield event
      }
    },
  }
})

const appendEvents = async (count: number, stream = 'room-1', metadata: JsonObject = {}): Promise<void> => {
  for (let n = 0; n < count; n += 1) {
    for (const type of ['Happened', 'Unheard']) {
      await store.append(stream, [{ id: `${stream} ${type} ${crypto.randomUUID()}`, type, data: {}, metadata }], 'any')
    }
  }
}
const entries = (projections: Projections, stream = 'roomCount-1', options?: ReadEmittedOptions) =>
  Array.fromAsync(projections.readEmitted(stream, options))
const revisions = async (...args: Parameters<typeof entries>) => (await entries(...args)).map(({ revision }) => revision)

describe('the embedded projection engine', () => {
  it('projects only the events that it is given, without reading the stream', async () => {
    const projections = createEmbeddedProjections(store, [counting()])
    await appendEvents(3)
    const events = await Array.fromAsync(store.readStream('room-1', { from: 2 }))
    read = 0
    expect(await projections.readEmittedFor('roomCount-1', events)).toEqual([{ revision: 2 }, { revision: 4 }])
    expect(read).toBe(0)
  })

  it('supports reading in both directions, from a revision, and with a limit', async () => {
    const projections = createEmbeddedProjections(store, [counting()])
    await appendEvents(700)
    expect(await revisions(projections)).toEqual(Array.from({ length: 700 }, (_, index) => index))
    expect(await revisions(projections, 'roomCount-1', { direction: 'backwards', limit: 2 })).toEqual([699, 698])
    expect(await revisions(projections, 'roomCount-1', { from: 5, limit: 2 })).toEqual([5, 6])
    expect(await revisions(projections, 'roomCount-1', { from: 5, limit: 2, direction: 'backwards' })).toEqual([5, 4])
    expect(await revisions(projections, 'roomCount-2')).toEqual([])
    expect(await revisions(projections, 'another-1')).toEqual([])
  })

  it('gives each entry a stable ID and a reference to its source event', async () => {
    await appendEvents(1, 'room-1', { $correlationId: 'c-1' })
    const [first] = await entries(createEmbeddedProjections(store, [counting()]))
    const [cause] = await Array.fromAsync(store.readStream('room-1'))
    expect(first).toMatchObject({ type: 'Counted', metadata: { $causedBy: cause!.id, $correlationId: 'c-1' } })
    const [again] = await entries(createEmbeddedProjections(store, [counting()]))
    expect(again!.id).toBe(first!.id)
    expect(again!.id).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-5/)
  })

  it('reports which event made a handler throw, and retries on the next read', async () => {
    const projections = createEmbeddedProjections(store, [counting(`if (e.sequenceNumber === 2) throw new Error('cannot count that');`)])
    await appendEvents(1)
    expect(await revisions(projections)).toEqual([0])
    await appendEvents(1)
    for (let tries = 0; tries < 2; tries += 1) {
      await expect(entries(projections)).rejects.toThrow(/cannot count that.*2@room-1/)
    }
  })

  it('rebuilds a projection on request, rejects unknown projection names, and always reports no lag', async () => {
    const projections = createEmbeddedProjections(store, [counting()])
    await appendEvents(2)
    await entries(projections)
    await projections.rebuild('room-count')
    expect(await revisions(projections)).toEqual([0, 1])
    for (const ask of [projections.rebuild, projections.enable]) {
      await expect(ask('nobody')).rejects.toThrow('nobody')
    }
    const head = await store.head()
    expect(await projections.status()).toMatchObject([
      { name: 'room-count', status: 'Running', position: head, head, caughtUp: true, version: 3 },
    ])
  })

  it('retries a projection that timed out only because it was waiting for the CPU', async () => {
    // This blocks the thread without using CPU time.
    const still = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 7000)'
    await appendEvents(1)
    const projections = createEmbeddedProjections(store, [counting(`if (!globalThis.slept) { globalThis.slept = true; ${still} }`)])
    expect(await revisions(projections)).toEqual([0])
  })
})
