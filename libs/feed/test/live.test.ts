import { setTimeout as delay } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createMemoryStore } from '../../store/test/support/memory-store.js'
import { createFeed } from '../src/index.js'
import { parseStream, locateOrThrow, buildEvent, takeStreamedEvents, appendEvents } from './fixtures.js'

const createFixture = async (...types: readonly string[]) => {
  const store = createMemoryStore()
  const feed = createFeed({ store })
  onTestFinished(() => feed.stop())
  await appendEvents(store, 'room-a', ...types.map((type) => buildEvent(type)))
  return { store, feed }
}
const pageOptions = { filter: {}, limit: 10 }
const neverAborted = new AbortController().signal

describe('live feed readers', () => {
  it('receive a new event in a pending long poll', async () => {
    const { store, feed } = await createFixture('RoomCreated')
    const longPoll = feed.readPage({ ...pageOptions, from: await locateOrThrow(feed, 'now'), waitMs: 120_000, signal: neverAborted })
    await delay(20)
    await appendEvents(store, 'room-a', buildEvent('OwnerChanged'))
    expect((await longPoll).events.map((text) => JSON.parse(text))).toMatchObject([{ type: 'room-ledger.OwnerChanged' }])
  })

  it('see that a new event was imported', async () => {
    const { store, feed } = await createFixture('RoomCreated')
    const from = await locateOrThrow(feed, 'now')
    // The first read starts the buffer of recent events.
    await feed.readPage({ ...pageOptions, from, waitMs: 0, signal: neverAborted })
    const event = buildEvent()
    const callback = { command: 'Live.CallbackAfterChangeOwner', receivedFrom: 'import', bodySha256: '', body: '{}' }
    await appendEvents(store, 'room-a', { ...event, metadata: { ...event.metadata, callback } }, buildEvent())

    const events = await takeStreamedEvents(feed, from, {}, 2)

    expect(events.map(({ data }) => data['imported'])).toEqual([true, undefined])
  })

  it('stop waiting when the feed shuts down', async () => {
    const { feed } = await createFixture('RoomCreated')
    const from = await locateOrThrow(feed, 'now')
    const page = feed.readPage({ ...pageOptions, from, waitMs: 60_000, signal: neverAborted })
    const stream = Array.fromAsync(feed.follow({ from, filter: {}, signal: neverAborted }))
    await delay(20)
    feed.stop()
    expect((await page).events).toEqual([])
    expect(parseStream(Buffer.concat(await stream).toString())).toEqual([])
  })

  it('share the serialized output when they have the same cursor and filter', async () => {
    const { store, feed } = await createFixture('RoomCreated')
    const from = await locateOrThrow(feed, 'now')
    const longPoll = feed.readPage({ ...pageOptions, from, waitMs: 120_000, signal: neverAborted })
    // Give the first reader time to start the buffer, which begins at the end of the log.
    await delay(20)
    await appendEvents(store, 'room-a', buildEvent('OwnerChanged'))
    await longPoll
    const readEventChunk = async () => {
      const stream = feed.follow({ from, filter: {}, signal: neverAborted })[Symbol.asyncIterator]()
      await stream.next()
      return (await stream.next()).value as Buffer
    }
    const [firstChunk, secondChunk] = [await readEventChunk(), await readEventChunk()]
    expect(parseStream(firstChunk.toString())).toHaveLength(1)
    expect(secondChunk).toBe(firstChunk)
  })

  it('receive operation attributes, such as operationid, only on events that a command caused', async () => {
    const { store, feed } = await createFixture('RoomCreated')
    const event = buildEvent()
    const operationMetadata = { operationId: 'o1', attribution: 'ambiguous', $correlationId: 'o1', $causationId: 'r1' }
    await appendEvents(store, 'room-a', { ...event, metadata: { ...event.metadata, ...operationMetadata } })
    const [plainEvent, commandEvent] = await takeStreamedEvents(feed, await locateOrThrow(feed, 'start'), {}, 2)
    expect(commandEvent!.data).toMatchObject({ operationid: 'o1', attribution: 'ambiguous', correlationid: 'o1', causationid: 'r1' })
    expect(Object.keys(plainEvent!.data).filter((name) => /operation|attribution|correlation|causation/.test(name))).toEqual([])
  })
})
