import fc from 'fast-check'
import { expect, it } from 'vitest'
import type { EventStore } from '#store'
import { createMemoryStore } from '../../store/test/memory-store.js'
import { createFeed } from '../src/index.js'
import { readPages, buildEvent } from './fixtures.js'

const minutes = (count: number): string => new Date(Date.UTC(2026, 2, 26) + count * 60_000).toISOString()
const write = async (store: EventStore, stream: string, recordedAt: string) => {
  const event = buildEvent()
  await store.append(stream, [{ ...event, metadata: { ...event.metadata, recordedAt } }], 'any')
}

it('returns exactly the events recorded at or after a given time', async () => {
  const stream = fc.constantFrom('room-a', 'room-b', 'marks', 'auditAccess')
  const log = fc.array(fc.record({ stream, after: fc.nat({ max: 5 }) }), { maxLength: 40 })
  await fc.assert(
    fc.asyncProperty(log, fc.nat({ max: 100 }), fc.boolean(), async (events, asked, marked) => {
      const store = createMemoryStore()
      let now = 0
      const expected: string[] = []
      for (const one of events) {
        now += one.after
        await write(store, one.stream, minutes(now))
        if (one.stream.startsWith('room-') && now >= asked) {
          expected.push(minutes(now))
        }
      }
      const feed = createFeed({ store, ...(marked && { timeIndexStream: 'marks' }) })
      const found = await readPages(feed, await feed.locateTime(minutes(asked)), {}, 7)
      expect(found.map(({ recordedtime }) => recordedtime)).toEqual(expected)
    }),
  )
})

it('finds events by recording time without scanning the whole log', async () => {
  const store = createMemoryStore()
  for (let minute = 0; minute < 500; minute += 1) {
    for (const stream of ['room-a', 'marks']) {
      await write(store, stream, minutes(minute))
    }
  }
  let readCount = 0
  const counting: EventStore = {
    ...store,
    async *readAll(options) {
      for await (const event of store.readAll(options)) {
        readCount += 1
        yield event
      }
    },
  }
  const feed = createFeed({ store: counting, timeIndexStream: 'marks' })
  expect(await readPages(feed, await feed.locateTime(minutes(250)), {}, 500)).toHaveLength(250)
  readCount = 0
  await feed.locateTime(minutes(400))
  expect(readCount).toBeLessThan(10)
})
