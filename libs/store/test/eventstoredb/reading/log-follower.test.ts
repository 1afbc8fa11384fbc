import { once } from 'node:events'
import { PassThrough } from 'node:stream'
import { EventStoreDBClient } from '@eventstore/db-client'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { LogBatch, RecordedEvent } from '#store'
import { subscribeToLogGrowth } from '../../../src/eventstoredb/reading/filtered-read.js'
import { maxEventsPerBatch } from '../../../src/eventstoredb/reading/shared-reads.js'
import { createLogFollower } from '../../../src/eventstoredb/reading/log-follower.js'
import { ServerGuard } from '../../../src/eventstoredb/client/server-guard.js'
import { useEsdbDoubles } from '../support.js'

const doubles = useEsdbDoubles()

it("does not treat a subscription's caught-up message as a new event", async () => {
  const double = await doubles.start()
  const client = EventStoreDBClient.connectionString(double.url)
  onTestFinished(() => client.dispose())
  let messageCount = 0
  const subscription = subscribeToLogGrowth(client).on('data', () => (messageCount += 1))
  await once(subscription, 'data')
  double.dropSubscriptions()
  await once(subscription, 'error')
  expect(messageCount, 'only the confirmation').toBe(1)
})

/** Starts a follower at the end of an empty log. The fake server has not confirmed the subscription yet. */
const followLog = async (canWait = false, metadata = {}) => {
  const streams: string[] = []
  const closing = new AbortController()
  onTestFinished(() => closing.abort())
  const reader = {
    head: async () => BigInt(streams.length - 1),
    log: async function* ({ after = -1n, limit = Infinity }) {
      const events = streams.map((stream, index): object => ({
        stream,
        position: BigInt(index),
        data: { index },
        metadata,
      })) as RecordedEvent[]
      yield* events.filter(({ stream, position }) => position > after && stream.startsWith('room-')).slice(0, limit)
    },
  }
  const subscription = Object.assign(new PassThrough({ objectMode: true }), { cancel: async () => undefined })
  const pauses: number[] = []
  let endPause: (() => void) | undefined
  const pause = (ms: number) => new Promise<void>((resolve) => void (pauses.push(ms), (endPause = resolve)))
  const check = vi.fn<() => Promise<void>>(async () => undefined)
  const { follow, wake, readFollowedEnd } = createLogFollower(
    { client: {}, closing: closing.signal, guard: new ServerGuard() } as never,
    reader as never,
    { count: 0, check },
    { subscribe: () => subscription as never, pause, signalStream: 'room-signal' },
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
    wake,
    readFollowedEnd,
    check,
    confirm: () => subscription.write(true),
    /** Reports a new event, which makes the follower switch to polling. */
    beginPolling: async () => {
      subscription.write(true)
      subscription.write(true)
      await vi.waitUntil(() => pauses.length === 1, { timeout: 10_000, interval: 1 })
      add(1)
      wake()
      await next()
    },
    endPause: () => endPause!(),
  }
}

it('advances its position past events appended just before the subscription starts, even if they are filtered out', async () => {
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
  ['can wait', true, [500, 500, 500, 500, 500, 500], 2],
  ['cannot wait', false, Array.from({ length: 21 }, () => 100), 2],
])('polls at a fixed interval, and checks for a replaced log each second (the subscriber %s)', async (_, canWait, expected, checkCount) => {
  const { beginPolling, add, endPause, next, pauses, check } = await followLog(canWait)
  await beginPolling()
  check.mockClear()
  for (let poll = 1; poll < expected.length; poll += 1) {
    const count = poll % 2 === 0 ? 1 : 50
    add(count)
    endPause()
    expect((await next()).events).toHaveLength(count)
  }
  expect(pauses).toEqual(expected)
  expect(check).toHaveBeenCalledTimes(checkCount)
})

it('delivers new events immediately when woken, without waiting for the next poll', async () => {
  const { beginPolling, add, wake, next, pauses } = await followLog(true)
  await beginPolling()
  add(3)
  wake()
  expect((await next()).events).toHaveLength(3)
  expect(pauses).toHaveLength(1)
})

it('returns an end of the log that subscribers reach in one read, although other events follow it', async () => {
  const { beginPolling, add, streams, readFollowedEnd, next } = await followLog(true)
  await beginPolling()
  add(3)
  streams.push('roomHistory-1')
  expect(await readFollowedEnd()).toBe(3n)
  expect(await next()).toMatchObject({ position: 3n, caughtUp: true })
})

it('does not take a full batch for the end of the log', async () => {
  const { beginPolling, add, readFollowedEnd } = await followLog(true)
  await beginPolling()
  add(maxEventsPerBatch + 3)
  expect(await readFollowedEnd()).toBe(BigInt(maxEventsPerBatch + 3))
})

it('reports caughtUp after the last batch if one poll finds more events than fit in a batch', async () => {
  const { beginPolling, add, endPause, next } = await followLog(true)
  await beginPolling()
  add(maxEventsPerBatch + 3)
  endPause()
  expect([await next(), await next()].map(({ events, caughtUp }) => [events.length, caughtUp])).toEqual([
    [maxEventsPerBatch, false],
    [3, true],
  ])
})

it('ends a batch of large events early, and takes it neither for the end of the log nor for having caught up', async () => {
  const { beginPolling, add, readFollowedEnd, next } = await followLog(true, { body: 'x'.repeat(256 * 1024) })
  await beginPolling()
  add(11)
  expect(await readFollowedEnd()).toBe(11n)
  expect([await next(), await next()].map(({ events, caughtUp }) => [events.length, caughtUp])).toEqual([
    [8, false],
    [3, true],
  ])
})

it('delivers events that another program has nested too deeply for JSON.stringify', async () => {
  // V8 serializes most values without recursion, but not objects with numeric keys.
  const nested = JSON.parse(`${'{"1":'.repeat(100_000)}1${'}'.repeat(100_000)}`)
  const { add, wake, next } = await followLog(false, { nested })
  add(2)
  wake()
  expect([await next(), await next()].map(({ events }) => events.map(({ position }) => position))).toEqual([[0n], [1n]])
})

it('drops the data of the signal stream, and of no other stream', async () => {
  const { streams, wake, next } = await followLog()
  streams.push('room-signal', 'room-signals', 'room-a.room-signal')
  wake()
  expect((await next()).events.map(({ data }) => data)).toEqual([{}, { index: 1 }, { index: 2 }])
})
