import { setTimeout as delay } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createMemoryStore } from '../../store/test/memory-store.js'
import { createFeed } from '../src/index.js'
import { parseStream, locateOrThrow, buildEvent, takeStreamedEvents, appendEvents } from './fixtures.js'

const createFixture = async (...types: readonly string[]) => {
  const store = createMemoryStore()
  const feed = createFeed({ store })
  onTestFinished(() => feed.stop())
  await appendEvents(store, 'room-a', ...types.map((type) => buildEvent(type)))
  return { store, feed }
}
const whole = { filter: {}, limit: 10 }
const never = new AbortController().signal

describe('live feed readers', () => {
  it('receive a new event in a pending long poll', async () => {
    const { store, feed } = await createFixture('RoomCreated')
    const waiting = feed.readPage({ ...whole, from: await locateOrThrow(feed, 'now'), waitMs: 10_000, signal: never })
    await delay(20)
    await appendEvents(store, 'room-a', buildEvent('OwnerChanged'))
    expect((await waiting).events.map((text) => JSON.parse(text))).toMatchObject([{ type: 'room-ledger.OwnerChanged' }])
  })

  it('stop waiting when the feed shuts down', async () => {
    const { feed } = await createFixture('RoomCreated')
    const from = await locateOrThrow(feed, 'now')
    const page = feed.readPage({ ...whole, from, waitMs: 60_000, signal: never })
    const stream = Array.fromAsync(feed.follow({ from, filter: {}, signal: never }))
    await delay(20)
    feed.stop()
    expect((await page).events).toEqual([])
    expect(parseStream(Buffer.concat(await stream).toString())).toEqual([])
  })

  it('share the serialized output when they have the same cursor and filter', async () => {
    const { store, feed } = await createFixture('RoomCreated')
    const from = await locateOrThrow(feed, 'now')
    const waiting = feed.readPage({ ...whole, from, waitMs: 10_000, signal: never })
    // Give the first reader time to start the buffer, which begins at the end of the log.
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

  it('receive operation attributes, such as operationid, only on events that a command caused', async () => {
    const { store, feed } = await createFixture('RoomCreated')
    const event = buildEvent()
    const more = { operationId: 'o1', attribution: 'ambiguous', $correlationId: 'o1', $causationId: 'r1' }
    await appendEvents(store, 'room-a', { ...event, metadata: { ...event.metadata, ...more } })
    const [plain, caused] = await takeStreamedEvents(feed, await locateOrThrow(feed, 'start'), {}, 2)
    expect(caused!.data).toMatchObject({ operationid: 'o1', attribution: 'ambiguous', correlationid: 'o1', causationid: 'r1' })
    expect(Object.keys(plain!.data).filter((name) => /operation|attribution|correlation|causation/.test(name))).toEqual([])
  })
})
