import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { callbackAt, type CallbackSeries } from '../../../../test/bench/generator/series.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import type { EventStore } from '#store'
import { foldRoom, isFact, toRoomEvent, toRoomView } from '#room'
import { createTestReceiver } from '../callbacks/receiver.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

const callbackCount = 400
/** The events occur ten per second, hours before their callbacks are received. */
const series: CallbackSeries = { run: 'long', shape: 'reused', rooms: 1, startedAt: Date.UTC(2026, 2, 27) }
const buildBody = (n: number): string => {
  const callback = callbackAt(series, n)
  return JSON.stringify({ ...callback, EventTime: series.startedAt + n * 100 })
}

/** Generates a delivery order in which most callbacks are on time, some are late, and some are repeated. */
const deliveries = fc
  .array(fc.record({ n: fc.nat(callbackCount - 1), delay: fc.oneof(fc.nat(5), fc.nat(callbackCount)), isAgain: fc.boolean() }), {
    maxLength: 25,
  })
  .map((deviations) => {
    const order = Array.from({ length: callbackCount }, (_, n) => ({ n, at: n }))
    for (const { n, delay, isAgain } of deviations) {
      if (isAgain) {
        order.push({ n, at: n + delay + 0.5 })
      } else {
        order[n] = { n, at: n + delay + 0.5 }
      }
    }
    return order.toSorted((a, b) => a.at - b.at).map(({ n }) => n)
  })

/** Adds lookup by event ID, which the SQLite store supports. */
const withIdLookup = (store: EventStore): EventStore => {
  const ids = new Set<string>()
  return {
    ...store,
    peekIds: (_, wanted) => ids.intersection(new Set(wanted)),
    append: async (stream, events, expected) => {
      const result = await store.append(stream, events, expected)
      if (result.ok) {
        for (const { id } of events) {
          ids.add(id)
        }
      }
      return result
    },
  }
}

describe('a room with a long history', () => {
  it.each([
    ['can look up events by ID', withIdLookup],
    ['cannot look up events by ID', (store: EventStore) => store],
  ])('stores each callback once and reaches the correct state in any delivery order when the store %s', async (_, wrapStore) => {
    let compactedRuns = 0
    await fc.assert(
      fc.property(deliveries, fc.nat(callbackCount), async (order, restartAt) => {
        const store = wrapStore(createMemoryStore())
        let { receive, ledger } = createTestReceiver(store)
        for (const [index, n] of order.entries()) {
          if (index === restartAt) {
            ;({ receive, ledger } = createTestReceiver(store))
          }
          await receive({ command: '', body: buildBody(n), receivedFrom: '127.0.0.1' })
        }
        const room = await ledger.loadCurrent('long-0')
        if (room.snapshot) {
          compactedRuns += 1
        }
        const events = (await Array.fromAsync(store.readStream('room-long-0'))).map(toRoomEvent)
        // A destroy that overtakes its create adds the start of a life.
        const isCallback = ({ metadata }) => metadata.source === 'callback'
        expect(events.filter(isFact).filter(isCallback)).toHaveLength(callbackCount)
        expect(toRoomView('long-0', room)).toEqual(toRoomView('long-0', foldRoom(events)))
        expect((await ledger.load('long-0')).facts.filter(isCallback)).toHaveLength(callbackCount)
      }),
      { numRuns: 10 },
    )
    expect(compactedRuns).toBeGreaterThan(0)
  })

  it('appends events that arrive in order without rereading the stream or keeping old events in memory', async () => {
    const store = createMemoryStore()
    let readCount = 0
    const { receive, ledger } = createTestReceiver(
      withRawView({
        ...store,
        readStream: async function* (...args) {
          for await (const event of store.readStream(...args)) {
            readCount += 1
            yield event
          }
        },
      }),
    )
    for (let n = 0; n < callbackCount; n += 1) {
      await receive({ command: '', body: buildBody(n), receivedFrom: '127.0.0.1' })
    }
    expect(readCount).toBe(0)
    expect((await ledger.loadCurrent('long-0')).facts.length).toBeLessThan(100)
  })
})
