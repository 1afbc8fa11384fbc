import { describe, expect, it } from 'vitest'
import type { EventStore, ExpectedRevision } from '../../src/index.js'
import { appendOk, collect, numberedEvent, numberedEvents, createUniqueCategory } from '../support/store-fixture.js'

const seedStream = async (store: EventStore, laterEventCount: number) => {
  const stream = `${createUniqueCategory()}-1`
  await appendOk(store, stream, [numberedEvent(0)], 'noStream')
  const events = numberedEvents(3)
  const first = await appendOk(store, stream, events, 0)
  for (let n = 0; n < laterEventCount; n += 1) {
    await appendOk(store, stream, [numberedEvent(n)])
  }
  return { stream, events, first, count: 4 + laterEventCount }
}

const expectCount = async (store: EventStore, stream: string, count: number) =>
  expect((await collect(store.readStream(stream))).map(({ revision }) => revision)).toEqual(Array.from({ length: count }, (_, n) => n))

export const describeRetryConformance = (store: () => EventStore): void => {
  describe('appending IDs that are already stored', () => {
    it.each<{ expected: ExpectedRevision; later: number }>([
      { expected: 0, later: 0 },
      { expected: 0, later: 5 },
      { expected: 'any', later: 0 },
      { expected: 'any', later: 5 },
      { expected: 'exists', later: 5 },
    ])(
      'returns the original result for expected revision $expected after $later more events',
      async ({ expected, later: laterEventCount }) => {
        const { stream, events, first, count } = await seedStream(store(), laterEventCount)
        expect(await store().append(stream, events, expected)).toMatchObject({
          ok: true,
          revision: first.revision,
          position: first.position,
        })
        await expectCount(store(), stream, count)
      },
    )

    it('returns the original result when the expected revision is noStream', async () => {
      const stream = `${createUniqueCategory()}-1`
      const events = numberedEvents(2)
      const first = await appendOk(store(), stream, events, 'noStream')
      await appendOk(store(), stream, [numberedEvent(9)])
      expect(await store().append(stream, events, 'noStream')).toMatchObject({
        ok: true,
        revision: first.revision,
        position: first.position,
      })
      await expectCount(store(), stream, 3)
    })

    it('treats a prefix of the original events as a retry', async () => {
      const { stream, events, first } = await seedStream(store(), 1)
      expect(await store().append(stream, events.slice(0, 2), 0)).toMatchObject({ ok: true, revision: first.revision - 1 })
      await expectCount(store(), stream, 5)
    })

    it('compares only the IDs, and does not overwrite the stored data', async () => {
      const { stream, events } = await seedStream(store(), 1)
      expect(
        await store().append(
          stream,
          events.map(({ id }) => numberedEvent(77, { id })),
          0,
        ),
      ).toMatchObject({ ok: true })
      expect((await collect(store().readStream(stream))).filter(({ data }) => data['n'] === 77)).toEqual([])
    })

    it.each<{
      name: string
      expected: ExpectedRevision
      pick: (events: ReturnType<typeof numberedEvents>) => ReturnType<typeof numberedEvents>
    }>([
      { name: 'the second ID differs', expected: 0, pick: ([a]) => [a!, numberedEvent()] },
      { name: 'the first ID differs', expected: 0, pick: ([a, b]) => [numberedEvent(), b!, a!] },
      {
        name: 'it has more events than the original',
        expected: 0,
        pick: (events) => [...events, numberedEvent(), numberedEvent(), numberedEvent()],
      },
      { name: 'the events are stored at a later revision', expected: 'noStream', pick: (events) => events },
      { name: 'a new event follows the stored ones', expected: 'any', pick: (events) => [...events, numberedEvent()] },
    ])('returns a conflict when $name (expected revision: $expected)', async ({ expected, pick }) => {
      const { stream, events, count } = await seedStream(store(), 2)
      expect(await store().append(stream, pick(events), expected)).toEqual({ ok: false, expected, actual: count - 1 })
      await expectCount(store(), stream, count)
    })

    it('stores the events only once when identical appends run concurrently', async () => {
      const stream = `${createUniqueCategory()}-1`
      const events = numberedEvents(2)
      const results = await Promise.all(Array.from({ length: 6 }, () => store().append(stream, events, 'noStream')))
      expect(results.map((result) => result.ok && result.revision)).toEqual(Array.from({ length: 6 }, () => 1))
      await expectCount(store(), stream, 2)
    })

    it('allows the same IDs in a different stream', async () => {
      const category = createUniqueCategory()
      const events = numberedEvents(2)
      await appendOk(store(), `${category}-1`, events, 'noStream')
      expect(await store().append(`${category}-2`, events, 'noStream')).toMatchObject({ ok: true })
      await expectCount(store(), `${category}-2`, 2)
    })
  })
}
