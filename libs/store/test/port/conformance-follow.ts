import { describe, expect, it } from 'vitest'
import type { EventStore, RecordedEvent, FollowOptions } from '../../src/index.js'
import {
  appendOk,
  collect,
  numberedEvent,
  numberedEvents,
  isCaughtUp,
  getEventNumbers,
  createUniqueCategory,
  expectWithin,
  flattenBatches,
} from '../support/store-fixture.js'

/** Follows the log until it has received `stopAt` events or, if `stopAt` is `caughtUp`, until it reaches the end of the log. */
const follow = async (store: EventStore, options: FollowOptions, stopAt: number | 'caughtUp'): Promise<RecordedEvent[]> => {
  const events: RecordedEvent[] = []
  for await (const item of flattenBatches(store.follow(options))) {
    if (!isCaughtUp(item)) {
      events.push(item)
    }
    if (stopAt === 'caughtUp' ? isCaughtUp(item) : events.length === stopAt) {
      break
    }
  }
  return events
}

export const describeFollowConformance = (store: () => EventStore): void => {
  describe('a subscription', () => {
    it('delivers every event once and in order to subscribers that join at any time during writes', async () => {
      const category = createUniqueCategory()
      const prefixes = [`${category}-`]
      const eventsPerWriter = 100
      const total = 8 * eventsPerWriter
      const write = async (writer: number) => {
        for (let n = 0; n < eventsPerWriter; n += 1) {
          await appendOk(store(), `${category}-${writer % 5}`, [numberedEvent(n)])
        }
      }
      const earlySubscribers = Array.from({ length: 3 }, () => follow(store(), { prefixes }, total))
      const firstHalf = Promise.all([0, 1, 2, 3].map(write))
      const lateSubscribers = Array.from({ length: 3 }, () => follow(store(), { prefixes }, total))
      await firstHalf
      const middleEvent = (await collect(store().readAll({ prefixes })))[150]!
      const middleSubscriber = follow(store(), { prefixes, after: middleEvent.position }, total - 151)
      await Promise.all([4, 5, 6, 7].map(write))

      const loggedEvents = await collect(store().readAll({ prefixes }))
      expect(loggedEvents).toHaveLength(total)
      for (const receivedEvents of await expectWithin(
        'all events at all subscribers',
        Promise.all([...earlySubscribers, ...lateSubscribers]),
      )) {
        expect(receivedEvents).toEqual(loggedEvents)
      }
      expect(await expectWithin('the rest from the middle', middleSubscriber)).toEqual(loggedEvents.slice(151))
    })

    it('reports caughtUp and the current position before switching to live events', async () => {
      const category = createUniqueCategory()
      const prefixes = [`${category}-`]
      await appendOk(store(), `${category}-1`, numberedEvents(2))
      const { position } = await appendOk(store(), `${category}other-1`, [numberedEvent()])
      const subscription = flattenBatches(store().follow({ prefixes }))[Symbol.asyncIterator]()
      const items = await expectWithin(
        'two events and the marker',
        Promise.all([subscription.next(), subscription.next(), subscription.next()]),
      )
      expect(items.map(({ value }) => (isCaughtUp(value) ? 'caughtUp' : value.data.n))).toEqual([0, 1, 'caughtUp'])
      expect(isCaughtUp(items[2].value) && items[2].value.position >= position).toBe(true)

      await appendOk(store(), `${category}-1`, [numberedEvent(2)])
      const liveItems: unknown[] = []
      for await (const item of { [Symbol.asyncIterator]: () => subscription }) {
        if (isCaughtUp(item) && liveItems.length === 0) {
          continue
        }
        liveItems.push(isCaughtUp(item) ? 'caughtUp' : item.data['n'])
        if (isCaughtUp(item)) {
          break
        }
      }
      expect(liveItems).toEqual([2, 'caughtUp'])
    })

    it('catches up on thousands of events in order', async () => {
      const category = createUniqueCategory()
      for (let n = 0; n < 3; n += 1) {
        await appendOk(store(), `${category}-${n}`, numberedEvents(1_000))
      }
      const receivedEvents = await expectWithin('catching up', follow(store(), { prefixes: [`${category}-`] }, 'caughtUp'))
      expect(getEventNumbers(receivedEvents)).toEqual([0, 1, 2].flatMap(() => Array.from({ length: 1_000 }, (_, n) => n)))
    })

    it('resumes after the last event that an earlier subscription received', async () => {
      const category = createUniqueCategory()
      const prefixes = [`${category}-`]
      await appendOk(store(), `${category}-1`, numberedEvents(20))
      const receivedEvents: RecordedEvent[] = []
      for (let round = 0; round < 5; round += 1) {
        const last = receivedEvents.at(-1)
        receivedEvents.push(...(await expectWithin('four more', follow(store(), { prefixes, ...(last && { after: last.position }) }, 4))))
      }
      expect(getEventNumbers(receivedEvents)).toEqual(Array.from({ length: 20 }, (_, n) => n))
    })

    it('filters live events by several prefixes', async () => {
      const category = createUniqueCategory()
      const subscriber = follow(store(), { prefixes: [`${category}a-`, `${category}c-`] }, 4)
      for (const [n, letter] of ['a', 'b', 'c', 'b', 'a', 'd', 'c'].entries()) {
        await appendOk(store(), `${category}${letter}-1`, [numberedEvent(n)])
      }
      expect(getEventNumbers(await expectWithin('four events', subscriber))).toEqual([0, 2, 4, 6])
    })

    it('ends immediately and without an error when it is aborted while waiting', async () => {
      const controller = new AbortController()
      const subscriber = follow(store(), { signal: controller.signal, prefixes: [`${createUniqueCategory()}-`] }, 1)
      setTimeout(() => controller.abort(), 50)
      expect(await expectWithin('the end of a waiting subscription', subscriber, 5_000)).toEqual([])
    })

    it('ends immediately when it is aborted, even if more events are available', async () => {
      const category = createUniqueCategory()
      for (let n = 0; n < 3; n += 1) {
        await appendOk(store(), `${category}-${n}`, numberedEvents(1_000))
      }
      const controller = new AbortController()
      let batchCount = 0
      for await (const _ of store().follow({ prefixes: [`${category}-`], signal: controller.signal })) {
        batchCount += 1
        controller.abort()
      }
      expect(batchCount).toBe(1)
    })

    it('yields nothing if its signal is already aborted', async () => {
      expect(await expectWithin('the end', follow(store(), { signal: AbortSignal.abort() }, 1))).toEqual([])
    })

    it('does not block writers when its consumer is slow', async () => {
      const category = createUniqueCategory()
      const prefixes = [`${category}-`]
      const slowSubscription = flattenBatches(store().follow({ prefixes }))[Symbol.asyncIterator]()
      await appendOk(store(), `${category}-1`, [numberedEvent(0)])
      await slowSubscription.next()
      await expectWithin('an append while a reader is paused', appendOk(store(), `${category}-1`, numberedEvents(1_000)))
      const remainingEvents: RecordedEvent[] = []
      while (remainingEvents.length < 1_000) {
        const { value, done } = await expectWithin('the next event', slowSubscription.next())
        if (done) {
          break
        }
        if (!isCaughtUp(value)) {
          remainingEvents.push(value)
        }
      }
      await slowSubscription.return(undefined)
      expect(new Set(remainingEvents.map(({ revision }) => revision)).size).toBe(remainingEvents.length)
      expect(remainingEvents.at(-1)?.revision).toBe(1_000)
    })
  })
}
