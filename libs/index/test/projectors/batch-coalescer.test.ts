import { EventEmitter, on } from 'node:events'
import { beforeEach, expect, it, vi } from 'vitest'
import { BatchCoalescer, isPlainCallback } from '../../src/projectors/batch-coalescer.js'

const callback = { stream: 'room-a', metadata: { source: 'callback' } }

beforeEach(() => {
  vi.useFakeTimers()
  return () => vi.useRealTimers()
})

/** Starts a live subscription. `applied` has the number of events in each batch that the read model has received. */
const start = async ({ idleMs = 4_000, earlierEvents = 101 } = {}) => {
  const log = new EventEmitter()
  const coalescer = new BatchCoalescer(isPlainCallback)
  const applied: number[] = []
  const batches = on(log, 'batch')
  async function* subscribe() {
    for await (const [batch] of batches) {
      yield batch
    }
  }
  const ended = Array.fromAsync(coalescer.coalesce(subscribe()), ({ events }) => applied.push(events.length)).catch((error) => error)
  const send = async (events: readonly object[], fields = {}) => {
    log.emit('batch', { events, position: 0n, caughtUp: true, ...fields })
    await vi.advanceTimersByTimeAsync(0)
  }
  const sendCallbacks = (length: number) => send(Array.from({ length }, () => callback))
  await send([])
  await sendCallbacks(earlierEvents)
  await vi.advanceTimersByTimeAsync(idleMs)
  applied.length = 0
  return { log, coalescer, applied, send, sendCallbacks, ended }
}

it('collects callbacks for five seconds from the first one', async () => {
  const { applied, sendCallbacks } = await start()
  await sendCallbacks(2)
  await vi.advanceTimersByTimeAsync(4_999)
  await sendCallbacks(3)
  expect(applied).toEqual([])

  await vi.advanceTimersByTimeAsync(1)

  expect(applied).toEqual([5])
})

it('collects fewer than 100 events', async () => {
  const { applied, sendCallbacks } = await start()
  await sendCallbacks(99)
  await sendCallbacks(1)
  expect(applied).toEqual([100])
})

it('releases the events for a query, and collects none soon afterward', async () => {
  const { coalescer, applied, sendCallbacks } = await start()
  await sendCallbacks(2)

  coalescer.noteDemand()
  await vi.advanceTimersByTimeAsync(0)
  await sendCallbacks(1)

  expect(applied).toEqual([2, 1])
})

it.each([{ idleMs: 2_000 }, { earlierEvents: 50 }])('collects nothing with %j since the last query', async (options) => {
  const { applied, sendCallbacks } = await start(options)
  await sendCallbacks(1)
  expect(applied).toEqual([1])
})

it.each([
  ['a legal hold', [{ stream: 'legalHolds', metadata: { source: 'api' } }], {}, [3]],
  ["a command's callback", [{ ...callback, metadata: { source: 'callback', operationId: 'o1' } }], {}, [3]],
  ['a seat', [{ ...callback, stream: 'onAir-a' }], {}, [3]],
  ['a foreign event', [{ ...callback, foreign: 'unknown type' }], {}, [3]],
  ['a backlog', [callback], { caughtUp: false }, [3]],
  ['a deleted stream', [], { deleted: ['room-b'] }, [2]],
  ['a changed setting', [], { reconfigured: ['room-b'] }, [2]],
  ['a rewrite, after the older events', [callback], { rewritten: { streams: ['room-a'], ids: [] } }, [2, 1]],
])('applies %s at once', async (_, events, fields, expected) => {
  const { applied, send, sendCallbacks } = await start()
  await sendCallbacks(2)
  await send(events, fields)
  expect(applied).toEqual(expected)
})

it('drops the collected events if the subscription fails, because the log may have been replaced', async () => {
  const { log, applied, sendCallbacks, ended } = await start()
  await sendCallbacks(2)

  log.emit('error', new Error('replaced'))

  expect(await ended).toEqual(new Error('replaced'))
  expect([applied, vi.getTimerCount()]).toEqual([[], 0])
})
