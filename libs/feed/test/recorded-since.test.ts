import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import type { EventStore } from '#store'
import { createMemoryStore } from '../../store/test/support/memory-store.js'
import { createFeed } from '../src/index.js'
import { readPages, buildEvent } from './fixtures.js'
import { withRawView } from '../../../test/support/fixtures/raw-view.js'

const timeAtMinute = (count: number): string => new Date(Date.UTC(2026, 2, 26) + count * 60_000).toISOString()
const appendEventAt = async (store: EventStore, stream: string, recordedAt: string) => {
  const event = buildEvent()
  await store.append(stream, [{ ...event, metadata: { ...event.metadata, recordedAt } }], 'any')
}

it('returns exactly the events recorded at or after a given time', async () => {
  const stream = fc.constantFrom('room-a', 'room-b', 'marks', 'auditAccess')
  const log = fc.array(fc.record({ stream, after: fc.nat({ max: 5 }) }), { maxLength: 40 })
  await fc.assert(
    fc.property(log, fc.nat({ max: 100 }), fc.boolean(), async (events, sinceMinute, hasTimeIndex) => {
      const store = createMemoryStore()
      let now = 0
      const expected: string[] = []
      for (const event of events) {
        now += event.after
        await appendEventAt(store, event.stream, timeAtMinute(now))
        if (event.stream.startsWith('room-') && now >= sinceMinute) {
          expected.push(timeAtMinute(now))
        }
      }
      const feed = createFeed({ store, ...(hasTimeIndex && { timeIndexStream: 'marks' }) })
      const feedEvents = await readPages(feed, await feed.locateTime(timeAtMinute(sinceMinute)), {}, 7)
      expect(feedEvents.map(({ recordedtime }) => recordedtime)).toEqual(expected)
    }),
  )
})

it('finds events by recording time without scanning the whole log', async () => {
  const store = createMemoryStore()
  for (let minute = 0; minute < 500; minute += 1) {
    for (const stream of ['room-a', 'marks']) {
      await appendEventAt(store, stream, timeAtMinute(minute))
    }
  }
  let readCount = 0
  const countingStore: EventStore = withRawView({
    ...store,
    async *readAll(options) {
      for await (const event of store.readAll(options)) {
        readCount += 1
        yield event
      }
    },
  })
  const feed = createFeed({ store: countingStore, timeIndexStream: 'marks' })
  expect(await readPages(feed, await feed.locateTime(timeAtMinute(250)), {}, 500)).toHaveLength(250)
  readCount = 0
  await feed.locateTime(timeAtMinute(400))
  expect(readCount).toBeLessThan(10)
})
