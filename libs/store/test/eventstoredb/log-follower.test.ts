import { once } from 'node:events'
import { PassThrough } from 'node:stream'
import { EventStoreDBClient } from '@eventstore/db-client'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { LogBatch, RecordedEvent } from '#store'
import { subscribeToLogGrowth } from '../../src/eventstoredb/filtered-read.js'
import { maxEventsPerBatch } from '../../src/eventstoredb/shared-reads.js'
import { createLogFollower } from '../../src/eventstoredb/log-follower.js'
import { useEsdbDoubles } from './support.js'

const doubles = useEsdbDoubles()

it('given a log that rests, when the server says that a new subscription has caught up, then that is no news', async () => {
  const double = await doubles.start()
  const client = EventStoreDBClient.connectionString(double.url)
  onTestFinished(() => client.dispose())
  let messages = 0
  const listening = subscribeToLogGrowth(client).on('data', () => (messages += 1))
  await once(listening, 'data')
  double.dropSubscriptions()
  await once(listening, 'error')
  expect(messages, 'the confirmation alone').toBe(1)
})

/** A follower at the end of an empty log, on a server that has not said yet that it listens. */
const followLog = async (canWait = false) => {
  const streams: string[] = []
  const closing = new AbortController()
  onTestFinished(() => closing.abort())
  const reader = {
    head: async () => BigInt(streams.length - 1),
    log: async function* ({ after = -1n, limit = Infinity }) {
      const events = streams.map((stream, at) => ({ stream, position: BigInt(at) }) as RecordedEvent)
      yield* events.filter(({ stream, position }) => position > after && stream.startsWith('room-')).slice(0, limit)
    },
    stream: async function* (stream: string) {
      yield { stream, position: BigInt(streams.indexOf(stream)) }
    },
    isDeleted: () => false,
  }
  const listening = Object.assign(new PassThrough({ objectMode: true }), { cancel: async () => undefined })
  const pauses: number[] = []
  let endPause: (() => void) | undefined
  const pause = (ms: number) => new Promise<void>((resolve) => void (pauses.push(ms), (endPause = resolve)))
  const { follow, hurry } = createLogFollower(
    { client: {}, closing: closing.signal } as never,
    reader as never,
    () => listening as never,
    pause,
  )
  const batches = follow({ prefixes: ['room-'], canWait }, closing.signal)
  const next = async (): Promise<LogBatch> => (await batches.next()).value!
  expect(await next()).toMatchObject({ position: -1n, caughtUp: true })
  const add = (count: number): void => void streams.push(...Array.from({ length: count }, (_, n) => `room-${streams.length + n}`))
  return {
    streams,
    pauses,
    add,
    next,
    hurry,
    confirm: () => listening.write(true),
    /** The server reports news, and the log is read after each pause from then on. */
    beginPolling: async () => {
      listening.write(true)
      listening.write(true)
      await vi.waitUntil(() => pauses.length === 1, { timeout: 10_000, interval: 1 })
      add(1)
      hurry()
      await next()
    },
    endPause: () => endPause!(),
  }
}

it('given events just before the server listens, one of them in a stream that nobody follows, then followers still reach the end', async () => {
  const { streams, confirm, next } = await followLog()
  streams.push('room-1', 'checkpoints')
  confirm()
  let position = -1n
  while (position < 1n) {
    ;({ position } = await next())
  }
  expect(position).toBe(1n)
})

it.each([
  ['can wait', true, [100, 100, 200, 400, 400, 100]],
  ['cannot wait', false, [100, 100, 100, 100, 100, 100]],
])('given a follower that %s, when many events come and then few, then it pauses so long', async (_, canWait, expected) => {
  const { beginPolling, add, endPause, next, pauses } = await followLog(canWait)
  await beginPolling()
  for (const count of [20, 20, 20, 19, 1]) {
    add(count)
    endPause()
    expect((await next()).events).toHaveLength(count)
  }
  expect(pauses).toEqual(expected)
})

it('given a pause that lasts, when the followers are hurried, then they get what has come', async () => {
  const { beginPolling, add, hurry, next, pauses } = await followLog(true)
  await beginPolling()
  add(3)
  hurry()
  expect((await next()).events).toHaveLength(3)
  expect(pauses).toHaveLength(1)
})

it('given more events in a pause than a batch holds, when the rest is read, then the follower has caught up with that', async () => {
  const { beginPolling, add, endPause, next } = await followLog(true)
  await beginPolling()
  add(maxEventsPerBatch + 3)
  endPause()
  expect([await next(), await next()].map(({ events, caughtUp }) => [events.length, caughtUp])).toEqual([
    [maxEventsPerBatch, false],
    [3, true],
  ])
})
