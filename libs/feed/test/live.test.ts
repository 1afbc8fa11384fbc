import { setTimeout as delay } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createMemoryStore } from '../../store/test/memory-store.js'
import { createFeed } from '../src/index.js'
import { parseStream, locateOrThrow, buildEvent, takeStreamedEvents, appendEvents } from './fixtures.js'

const given = async (...types: readonly string[]) => {
  const store = createMemoryStore()
  const feed = createFeed({ store })
  onTestFinished(() => feed.stop())
  await appendEvents(store, 'room-a', ...types.map((type) => buildEvent(type)))
  return { store, feed }
}
const whole = { filter: {}, limit: 10 }
const never = new AbortController().signal

describe('live readers', () => {
  it('given a page that waits at the end, when an event is written, then it has that event', async () => {
    const { store, feed } = await given('RoomCreated')
    const waiting = feed.readPage({ ...whole, from: await locateOrThrow(feed, 'now'), waitMs: 10_000, signal: never })
    await delay(20)
    await appendEvents(store, 'room-a', buildEvent('OwnerChanged'))
    expect((await waiting).events.map((text) => JSON.parse(text))).toMatchObject([{ type: 'room-ledger.OwnerChanged' }])
  })

  it('given a page and a stream that wait, when the feed stops, then both end', async () => {
    const { feed } = await given('RoomCreated')
    const from = await locateOrThrow(feed, 'now')
    const page = feed.readPage({ ...whole, from, waitMs: 60_000, signal: never })
    const stream = Array.fromAsync(feed.follow({ from, filter: {}, signal: never }))
    await delay(20)
    feed.stop()
    expect((await page).events).toEqual([])
    expect(parseStream(Buffer.concat(await stream).toString())).toEqual([])
  })

  it('given two streams from one place with one filter, then both send the same bytes, held once', async () => {
    const { store, feed } = await given('RoomCreated')
    const from = await locateOrThrow(feed, 'now')
    const waiting = feed.readPage({ ...whole, from, waitMs: 10_000, signal: never })
    // Memory begins where the log ends when the first reader comes.
    await delay(20)
    await appendEvents(store, 'room-a', buildEvent('OwnerChanged'))
    await waiting
    const pieces = async () => {
      const stream = feed.follow({ from, filter: {}, signal: never })[Symbol.asyncIterator]()
      await stream.next()
      return (await stream.next()).value as Buffer
    }
    const [one, other] = [await pieces(), await pieces()]
    expect(parseStream(one.toString())).toHaveLength(1)
    expect(other).toBe(one)
  })

  it('given a fact that answers an operation, then its CloudEvent says so and how certain that is; others say nothing of it', async () => {
    const { store, feed } = await given('RoomCreated')
    const event = buildEvent()
    const more = { operationId: 'o1', attribution: 'ambiguous', $correlationId: 'o1', $causationId: 'r1' }
    await appendEvents(store, 'room-a', { ...event, metadata: { ...event.metadata, ...more } })
    const [plain, caused] = await takeStreamedEvents(feed, await locateOrThrow(feed, 'start'), {}, 2)
    expect(caused!.data).toMatchObject({ operationid: 'o1', attribution: 'ambiguous', correlationid: 'o1', causationid: 'r1' })
    expect(Object.keys(plain!.data).filter((name) => /operation|attribution|correlation|causation/.test(name))).toEqual([])
  })
})
