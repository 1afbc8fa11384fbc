import { describe, expect, it } from 'vitest'
import type { EventStore, ExpectedRevision, Json } from '../../src/index.js'
import { appendOk, collect, numberedEvent, numberedEvents, getEventNumbers, createUniqueCategory } from '../support/store-fixture.js'

interface Case {
  readonly existing: number
  readonly expected: ExpectedRevision
  readonly ok: boolean
}
const cases: readonly Case[] = [
  { existing: 0, expected: 'any', ok: true },
  { existing: 3, expected: 'any', ok: true },
  { existing: 0, expected: 'noStream', ok: true },
  { existing: 3, expected: 'noStream', ok: false },
  { existing: 0, expected: 'exists', ok: false },
  { existing: 3, expected: 'exists', ok: true },
  { existing: 3, expected: 2, ok: true },
  { existing: 3, expected: 1, ok: false },
  { existing: 3, expected: 0, ok: false },
  { existing: 3, expected: 3, ok: false },
  { existing: 0, expected: 0, ok: false },
]

export const describeAppendConformance = (store: () => EventStore): void => {
  describe('append', () => {
    it.each(cases)('returns ok=$ok for expected revision $expected on a stream of $existing events', async ({ existing, expected, ok }) => {
      const stream = `${createUniqueCategory()}-1`
      if (existing > 0) {
        await appendOk(store(), stream, numberedEvents(existing))
      }
      const result = await store().append(stream, [numberedEvent(100), numberedEvent(101)], expected)
      const after = await collect(store().readStream(stream))
      expect(result).toMatchObject(
        ok ? { ok, revision: existing + 1, position: after.at(-1)?.position } : { ok, expected, actual: existing - 1 },
      )
      expect(getEventNumbers(after).slice(existing)).toEqual(ok ? [100, 101] : [])
    })

    it.each(cases)(
      'returns ok=$ok and writes nothing for an empty append with expected revision $expected on a stream of $existing events',
      async ({ existing, expected, ok }) => {
        const stream = `${createUniqueCategory()}-1`
        const before = existing > 0 ? (await appendOk(store(), stream, numberedEvents(existing))).position : -1n
        const result = await store().append(stream, [], expected)
        expect(result).toMatchObject(
          ok ? { ok: true, revision: existing - 1, position: before } : { ok: false, expected, actual: existing - 1 },
        )
        expect(await collect(store().readStream(stream))).toHaveLength(existing)
      },
    )

    it('keeps the events of one append together, with increasing revisions and positions', async () => {
      const category = createUniqueCategory()
      const batches = Array.from({ length: 20 }, (_, batch) => numberedEvents(5).map((event) => ({ ...event, metadata: { batch } })))
      await Promise.all(batches.map((events) => appendOk(store(), `${category}-1`, events)))
      const storedEvents = await collect(store().readStream(`${category}-1`))
      expect(storedEvents.map(({ revision }) => revision)).toEqual(Array.from({ length: 100 }, (_, revision) => revision))
      expect(storedEvents.every((event, index) => index === 0 || event.position > storedEvents[index - 1]!.position)).toBe(true)
      for (let start = 0; start < 100; start += 5) {
        const batchEvents = storedEvents.slice(start, start + 5)
        expect(getEventNumbers(batchEvents)).toEqual([0, 1, 2, 3, 4])
        expect(new Set(batchEvents.map(({ metadata }) => metadata['batch'])).size).toBe(1)
      }
    })

    it('writes none of its events when it conflicts', async () => {
      const category = createUniqueCategory()
      await appendOk(store(), `${category}-1`, [numberedEvent(1)])
      await store().append(`${category}-1`, numberedEvents(10), 'noStream')
      expect(await collect(store().readAll({ prefixes: [`${category}-`] }))).toHaveLength(1)
    })

    it('accepts exactly one of many concurrent appends at each revision', async () => {
      const stream = `${createUniqueCategory()}-1`
      await appendOk(store(), stream, [numberedEvent(0)])
      for (let revision = 0; revision < 10; revision += 1) {
        const results = await Promise.all(Array.from({ length: 12 }, (_, n) => store().append(stream, [numberedEvent(n)], revision)))
        expect(results.filter(({ ok }) => ok)).toHaveLength(1)
        expect(results.filter(({ ok }) => !ok)).toEqual(
          Array.from({ length: 11 }, () => ({ ok: false, expected: revision, actual: revision + 1 })),
        )
      }
      expect(await collect(store().readStream(stream))).toHaveLength(11)
    })

    it('preserves unusual strings and JSON values exactly', async () => {
      const stream = `${createUniqueCategory()}-räume/😀 %2F'"\\`
      const unusualJson: Json = {
        text: 'ünï 😀 \u0000 \u2028 "quoted" \\ \ud800',
        'key with "quotes"': [1, -0.5, 1e300, Number.MAX_SAFE_INTEGER, true, null, [], {}],
        nested: { deeper: { deepest: ['', ' '] } },
        digits: '144115216631667826',
      }
      const largeJson = { body: 'é'.repeat(150_000) }
      const sentEvents = [
        numberedEvent(0, { data: unusualJson, metadata: { odd: unusualJson } }),
        numberedEvent(0, { data: largeJson, metadata: largeJson }),
        numberedEvent(0, { type: 'Ümlaut 😀', data: {}, metadata: {} }),
      ]
      await appendOk(store(), stream, sentEvents)
      const storedEvents = await collect(store().readStream(stream))
      expect(storedEvents.map(({ id, type, data, metadata }) => ({ id, type, data, metadata }))).toEqual(sentEvents)
      expect(new Set(storedEvents.map((event) => event.stream))).toEqual(new Set([stream]))
    })

    it('throws a TypeError for input that could not be read back unchanged', async () => {
      const stream = `${createUniqueCategory()}-1`
      const duplicate = numberedEvent()
      await expect(store().append('', [numberedEvent()], 'any')).rejects.toThrow(TypeError)
      await expect(store().append(`${stream}\ud800`, [numberedEvent()], 'any')).rejects.toThrow(TypeError)
      await expect(store().append(stream, [numberedEvent(0, { data: null as never })], 'any')).rejects.toThrow(TypeError)
      await expect(store().append(stream, [duplicate, duplicate], 'any')).rejects.toThrow(TypeError)
      await expect(store().append(stream, [numberedEvent()], -1)).rejects.toThrow(TypeError)
      expect(await collect(store().readStream(stream))).toEqual([])
    })
  })
}
