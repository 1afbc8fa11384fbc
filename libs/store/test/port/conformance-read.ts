import { beforeAll, describe, expect, it } from 'vitest'
import type { EventStore } from '../../src/index.js'
import { appendOk, collect, numberedEvent, numberedEvents, getEventNumbers, createUniqueCategory } from '../support/store-fixture.js'

const range = (count: number) => Array.from({ length: count }, (_, n) => n)

export const describeReadConformance = (store: () => EventStore): void => {
  describe('reading a stream', () => {
    const stream = `${createUniqueCategory()}-1`
    const count = 10_000
    beforeAll(async () => {
      const events = numberedEvents(count)
      // Append in chunks, because some stores limit the size of one append.
      for (let start = 0; start < count; start += 1000) {
        await appendOk(store(), stream, events.slice(start, start + 1000))
      }
    })

    it('yields nothing for a missing stream', async () => {
      expect(await collect(store().readStream(`${createUniqueCategory()}-1`))).toEqual([])
      expect(await collect(store().readStream(`${createUniqueCategory()}-1`, { direction: 'backwards', from: 3 }))).toEqual([])
    })

    it('reads 10,000 events forward and backward', async () => {
      const forwards = await collect(store().readStream(stream))
      expect(getEventNumbers(forwards)).toEqual(range(count))
      expect(forwards.map(({ revision }) => revision)).toEqual(range(count))
      expect(await collect(store().readStream(stream, { direction: 'backwards' }))).toEqual(forwards.toReversed())
    })

    it.each([
      { options: { from: 9_998 }, gives: [9_998, 9_999] },
      { options: { from: 10_000 }, gives: [] },
      { options: { limit: 2 }, gives: [0, 1] },
      { options: { limit: 0 }, gives: [] },
      { options: { from: 4_999, limit: 3 }, gives: [4_999, 5_000, 5_001] },
      { options: { from: 9_999, limit: 3 }, gives: [9_999] },
      { options: { direction: 'backwards', limit: 2 }, gives: [9_999, 9_998] },
      { options: { direction: 'backwards', from: 1 }, gives: [1, 0] },
      { options: { direction: 'backwards', from: 0 }, gives: [0] },
      { options: { direction: 'backwards', from: 20_000, limit: 1 }, gives: [9_999] },
      { options: { direction: 'backwards', from: 5_000, limit: 2 }, gives: [5_000, 4_999] },
    ] as const)('returns the requested range of events for the options $options', async ({ options, gives: expected }) => {
      expect(getEventNumbers(await collect(store().readStream(stream, options)))).toEqual(expected)
    })

    it('answers a lookup correctly, unless it is shared and leaves that to a read', async () => {
      const growingStream = `${createUniqueCategory()}-1`
      const unlessShared = (value) => (store().isShared ? undefined : value)
      expect([store().peekRevision(stream), store().peekRevision(growingStream)]).toEqual([unlessShared(count - 1), unlessShared(-1)])
      await appendOk(store(), growingStream, numberedEvents(3))
      expect(store().peekRevision(growingStream)).toBe(unlessShared(2))
    })

    it('reports no restriction, rewrite, or restore for an untouched stream', async () => {
      expect(await store().inspectStream(stream)).toEqual({ restriction: undefined, firstRevision: 0 })
      expect(await store().inspectStream(`${createUniqueCategory()}-1`)).toEqual({ restriction: undefined, firstRevision: -1 })
      expect(await store().listConfiguredStreams([stream])).toEqual([])
      expect([store().isDeleted(stream), await store().isVacated(stream), store().hasLockedStreams()]).toEqual([false, false, false])
      await store().logReplacements.check()
      expect(store().logReplacements.count).toBe(0)
    })

    it('reads across pages when the limit exceeds the page size', async () => {
      expect(getEventNumbers(await collect(store().readStream(stream, { from: 10, limit: 1_501 })))).toEqual(range(1_511).slice(10))
    })

    it('can be abandoned partway many times without affecting the store', async () => {
      for (let round = 0; round < 20; round += 1) {
        const numbers: unknown[] = []
        for await (const { data } of store().readStream(stream)) {
          numbers.push(data['n'])
          if (numbers.length === 3) {
            break
          }
        }
        expect(numbers).toEqual([0, 1, 2])
      }
      await appendOk(store(), `${createUniqueCategory()}-1`, [numberedEvent()])
    })
  })

  describe('reading the log', () => {
    it('returns the events of all streams in write order', async () => {
      const category = createUniqueCategory()
      const start = await store().head()
      for (let n = 0; n < 30; n += 1) {
        await appendOk(store(), `${category}-${n % 3}`, [numberedEvent(n)])
      }
      const categoryEvents = (await collect(store().readAll({ after: start }))).filter(({ stream }) => stream.startsWith(category))
      expect(getEventNumbers(categoryEvents)).toEqual(range(30))
      expect(categoryEvents.every(({ position }, index) => index === 0 || position > categoryEvents[index - 1]!.position)).toBe(true)
      expect(categoryEvents.map(({ revision }) => revision)).toEqual(range(30).map((n) => Math.floor(n / 3)))
    })

    it('matches prefixes literally, even if they contain special characters', async () => {
      const category = createUniqueCategory()
      for (const suffix of ['a-1', 'a_1', 'a%1', 'aB-1', 'A-1', 'b*-1', 'b?-1', 'é-1', '\u{10FFFF}-1']) {
        await appendOk(store(), `${category}${suffix}`, [numberedEvent()])
      }
      const readStreamNames = async (...prefixes: string[]) =>
        (await collect(store().readAll({ prefixes: prefixes.map((prefix) => category + prefix) }))).map(({ stream }) =>
          stream.slice(category.length),
        )
      expect(await readStreamNames('a-')).toEqual(['a-1'])
      expect(await readStreamNames('a_')).toEqual(['a_1'])
      expect(await readStreamNames('a%')).toEqual(['a%1'])
      expect(await readStreamNames('a')).toEqual(['a-1', 'a_1', 'a%1', 'aB-1'])
      expect(await readStreamNames('b*', 'é')).toEqual(['b*-1', 'é-1'])
      expect(await readStreamNames('b', 'b?', 'A')).toEqual(['A-1', 'b*-1', 'b?-1'])
      expect(await readStreamNames('\u{10FFFF}')).toEqual(['\u{10FFFF}-1'])
      expect(await readStreamNames('c')).toEqual([])
      expect(await collect(store().readAll({ prefixes: [] }))).toEqual([])
    })

    it('applies after and limit correctly when the prefixes skip many events', async () => {
      const category = createUniqueCategory()
      for (let n = 0; n < 4; n += 1) {
        await appendOk(store(), `${category}-1`, [numberedEvent(n)])
        await appendOk(store(), `${category}noise-1`, numberedEvents(700))
      }
      const prefixes = [`${category}-`]
      const events = await collect(store().readAll({ prefixes }))
      expect(getEventNumbers(events)).toEqual([0, 1, 2, 3])
      for (const [index, { position }] of events.entries()) {
        expect(await collect(store().readAll({ prefixes, after: position }))).toEqual(events.slice(index + 1))
        expect(await collect(store().readAll({ prefixes, after: position, limit: 1 }))).toEqual(events.slice(index + 1, index + 2))
      }
      expect(await collect(store().readAll({ prefixes, limit: 3 }))).toEqual(events.slice(0, 3))
      expect(await collect(store().readAll({ prefixes, limit: 0 }))).toEqual([])
      expect(getEventNumbers(await collect(store().readAll({ prefixes: [`${category}noise-`], limit: 1_501 })))).toHaveLength(1_501)
    })

    it('finds the last event of the streams that match a prefix', async () => {
      const category = createUniqueCategory()
      const findLast = (...prefixes: string[]) => store().last(prefixes.map((prefix) => category + prefix))
      expect(await findLast('')).toBeUndefined()
      for (const suffix of ['a-1', 'b_1', 'a-2', 'a%1']) {
        await appendOk(store(), `${category}${suffix}`, numberedEvents(2))
      }
      await appendOk(store(), `${category}noise`, numberedEvents(700))
      expect(await findLast('a-')).toMatchObject({ stream: `${category}a-2`, revision: 1, data: { n: 1 } })
      expect(await findLast('b_', 'a-1')).toMatchObject({ stream: `${category}b_1`, revision: 1 })
      expect(await findLast('a')).toMatchObject({ stream: `${category}a%1` })
      expect(await findLast('c')).toBeUndefined()
      expect(await store().last([])).toBeUndefined()
    })

    it('reports a head that includes every acknowledged event', async () => {
      const category = createUniqueCategory()
      const { position } = await appendOk(store(), `${category}-1`, numberedEvents(3))
      const head = await store().head()
      expect(head).toBeGreaterThanOrEqual(position)
      expect(await collect(store().readAll({ after: head, prefixes: [category] }))).toEqual([])
      expect((await collect(store().readStream(`${category}-1`))).at(-1)?.position).toBe(position)
    })
  })
}
