import { setImmediate as yieldToEventLoop, setTimeout as sleep } from 'node:timers/promises'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { runPusher } from '../../../src/deliveries/engine/pusher.js'
import { maxBytesPerPage, type DeliveryItem, type DeliverySource } from '../../../src/deliveries/engine/delivery-source.js'
import { createDeliveryState, type DeliveryState } from '../../../src/deliveries/engine/delivery-state.js'

/** Creates a source with one event for each entry in `lanes`. An event's cursor is its number, counting from 1. */
const createLog = (lanes: readonly string[], size = 1): DeliverySource<number> => {
  const revisions = new Map<string, number>()
  const items = lanes.map((lane, number): DeliveryItem<number> => {
    const revision = revisions.get(lane) ?? 0
    revisions.set(lane, revision + 1)
    return { lane, revision, cursor: String(number + 1), payload: number, size }
  })
  return {
    read: async ({ after, lane, limit, waitMs, signal }) => {
      const page = items
        .slice(Number(after))
        .filter((item) => lane === undefined || item.lane === lane)
        .slice(0, limit)
      if (page.length === 0 && waitMs > 0) {
        await sleep(waitMs, undefined, { signal }).catch(() => undefined)
      }
      return { items: page, cursor: page.at(-1)?.cursor ?? after }
    },
  }
}

/** Runs the pusher until its first successful delivery, and returns the payloads that it sent. */
const runUntilFirstDelivery = async (source: DeliverySource<number>, state: DeliveryState): Promise<readonly number[]> => {
  const abortController = new AbortController()
  const sentPayloads: number[] = []
  const send = async ([item]: readonly DeliveryItem<number>[]) => {
    sentPayloads.push(item!.payload)
    abortController.abort()
    return { ok: true } as const
  }
  const { signal } = abortController
  const retryDelays = { first: 1, max: 4 }
  await runPusher(state, { source, send, saveState: async () => true, onEnd: () => undefined, retryDelays }, signal)
  return sentPayloads
}

describe('push delivery', () => {
  it('delivers every event at least once and in order per room, despite failures, crashes, and batching', async () => {
    const room = fc.constantFrom(...'abcdefghijklmnop')
    await fc.assert(
      fc.property(
        fc.array(room, { minLength: 1, maxLength: 60 }),
        fc.iterator(fc.integer({ min: 0, max: 9 }), { minLength: Infinity }),
        fc.constantFrom(1, 3, 20),
        fc.array(fc.nat(40), { maxLength: 3 }),
        async (lanes, chances, batch, crashes) => {
          const source = createLog(lanes)
          const receivedPayloads: number[] = []
          let savedState: DeliveryState = createDeliveryState('0')
          const isComplete = () => new Set(receivedPayloads).size === lanes.length
          for (const crashAt of [...crashes, Infinity]) {
            const abortController = new AbortController()
            let requestCount = 0
            const send = async (items: readonly DeliveryItem<number>[]) => {
              requestCount += 1
              if (requestCount >= crashAt) {
                abortController.abort()
                return { ok: false, why: 'crashed' } as const
              }
              // Some deliveries arrive but their responses are lost, and some responses are delayed.
              const chance = chances.next().value
              if (chance % 3 === 0) {
                await sleep(1)
              }
              if (chance < 9) {
                receivedPayloads.push(...items.map(({ payload }) => payload))
              }
              return chance < 7 ? ({ ok: true } as const) : ({ ok: false, why: 'no answer' } as const)
            }
            const saveState = async (state: DeliveryState) => {
              if (!abortController.signal.aborted) {
                savedState = state
              }
              return true
            }
            const completionTimer = setInterval(() => isComplete() && abortController.abort(), 2)
            await runPusher(
              savedState,
              { source, send, saveState, onEnd: () => undefined, batch, retryDelays: { first: 1, max: 4 } },
              abortController.signal,
            )
            clearInterval(completionTimer)
          }
          expect(isComplete()).toBe(true)
          for (const lane of new Set(lanes)) {
            const firstArrivals = [...new Set(receivedPayloads)].filter((number) => lanes[number] === lane)
            expect(firstArrivals).toEqual(firstArrivals.toSorted((a, b) => a - b))
          }
        },
      ),
      { numRuns: 200 },
    )
  })

  it('does not lose events when many rooms fail before the first delivery succeeds', async () => {
    const lanes = Array.from({ length: 100 }, (_, number) => `room ${number}`)
    const receivedPayloads = new Set<number>()
    const attemptedPayloads = new Set<number>()
    const abortController = new AbortController()
    const send = async ([item]: readonly DeliveryItem<number>[]) => {
      const { payload } = item!
      // The first event succeeds, but only after the others have failed.
      if (payload === 0) {
        await sleep(20)
      }
      const ok = payload === 0 || attemptedPayloads.has(payload)
      attemptedPayloads.add(payload)
      if (ok) {
        receivedPayloads.add(payload)
      }
      if (receivedPayloads.size === lanes.length) {
        abortController.abort()
      }
      return ok ? ({ ok } as const) : ({ ok, why: '500' } as const)
    }
    const retryDelays = { first: 1, max: 4 }
    const { signal } = abortController
    await runPusher(
      createDeliveryState('0'),
      { source: createLog(lanes), send, saveState: async () => true, onEnd: () => undefined, retryDelays },
      signal,
    )
    expect(receivedPayloads.size).toBe(lanes.length)
  })

  it('waits before retrying a failed batch from a single room', async () => {
    const abortController = new AbortController()
    const attemptedBatches: string[] = []
    const send = async (items: readonly DeliveryItem<number>[]) => {
      attemptedBatches.push(items.map(({ payload }) => payload).join())
      return { ok: false, why: '500' } as const
    }
    const saveState = async () => {
      abortController.abort()
      return true
    }
    const retryDelays = { first: 3_600_000, max: 3_600_000 }
    const source = createLog(['a', 'a', 'a'])
    await runPusher(
      createDeliveryState('0'),
      { source, send, saveState, onEnd: () => undefined, batch: 10, retryDelays },
      abortController.signal,
    )
    expect(attemptedBatches).toEqual(['0,1,2'])
  })

  it('keeps delivering events for other rooms while one request is slow, and does not resend that request', async () => {
    const log = createLog(['slow', 'well'])
    const source = { read: (query: Parameters<typeof log.read>[0]) => log.read({ ...query, limit: 1 }) }
    const abortController = new AbortController()
    const otherRoomDelivered = Promise.withResolvers<void>()
    const deliveredLanes: string[] = []
    let savedState: DeliveryState | undefined
    const send = async ([item]: readonly DeliveryItem<number>[]) => {
      const { lane } = item!
      if (lane === 'slow') {
        await otherRoomDelivered.promise
      }
      deliveredLanes.push(lane)
      otherRoomDelivered.resolve()
      return { ok: true } as const
    }
    const saveState = async (state: DeliveryState) => {
      savedState = state
      if (deliveredLanes.length === 2 && state.place === '2' && Object.keys(state.lanes).length === 0) {
        abortController.abort()
      }
      return true
    }
    const retryDelays = { first: 1, max: 4 }
    await runPusher(createDeliveryState('0'), { source, send, saveState, onEnd: () => undefined, retryDelays }, abortController.signal)
    expect(deliveredLanes).toEqual(['well', 'slow'])
    expect(savedState).toMatchObject({ place: '2', lanes: {} })
  })

  const failingRooms = Array.from({ length: 20 }, (_, number) => `poisoned ${number}`)
  it.each([1, 500])('does not let permanently failing rooms block another room (page size %d)', async (limit) => {
    const log = createLog([...failingRooms, 'well'])
    const source = { read: (query: Parameters<typeof log.read>[0]) => log.read({ ...query, limit }) }
    const abortController = new AbortController()
    const deliveredLanes: string[] = []
    const send = async ([item]: readonly DeliveryItem<number>[]) => {
      const { lane } = item!
      if (lane !== 'well') {
        return { ok: false, why: '500' } as const
      }
      deliveredLanes.push(lane)
      abortController.abort()
      return { ok: true } as const
    }
    const retryDelays = { first: 3_600_000, max: 3_600_000 }
    const { signal } = abortController
    await runPusher(createDeliveryState('0'), { source, send, saveState: async () => true, onEnd: () => undefined, retryDelays }, signal)
    expect(deliveredLanes).toEqual(['well'])
  })
  it('immediately retries each failed room once when the target recovers', async () => {
    const since = new Date(Date.now() - 3_600_000).toISOString()
    const retryAt = new Date(Date.now() + 3_600_000).toISOString()
    const buildWaitingLane = (after: string) => ({ after, upTo: 0, waiting: 1, failures: 9, since, retryAt, why: '500' })
    const state = { ...createDeliveryState('2'), lanes: { a: buildWaitingLane('0'), b: buildWaitingLane('0') } }
    const abortController = new AbortController()
    const attemptedLanes: string[] = []
    const send = async ([item]: readonly DeliveryItem<number>[]) => {
      const { lane } = item!
      attemptedLanes.push(lane)
      if (lane === 'b') {
        setTimeout(() => abortController.abort(), 50)
      }
      return lane === 'a' ? ({ ok: false, why: '500' } as const) : ({ ok: true } as const)
    }
    const retryDelays = { first: 10, max: 3_600_000 }
    const { signal } = abortController
    await runPusher(
      state,
      { source: createLog(['a', 'b', 'c', 'd']), send, saveState: async () => true, onEnd: () => undefined, retryDelays },
      signal,
    )
    expect(attemptedLanes.toSorted()).toEqual(['a', 'b', 'c', 'd'])
  })
  it("does not drop a room's backlog when the first read returns an empty page", async () => {
    const log = createLog(['a', 'b', 'b', 'a'])
    const source: DeliverySource<number> = {
      read: async (query) => (query.lane === 'a' && query.after === '0' ? { items: [], cursor: '2' } : log.read(query)),
    }
    const now = new Date().toISOString()
    const waitingLane = { after: '0', upTo: 1, waiting: 1, failures: 0, since: now, retryAt: now, why: '' }
    expect(await runUntilFirstDelivery(source, { ...createDeliveryState('4'), lanes: { a: waitingLane } })).toEqual([3])
  })

  it("does not lose an event that is added to a room's backlog during a read", async () => {
    const log = createLog(['a', 'b', 'a'])
    const laneReadStarted = Promise.withResolvers<void>()
    const mainCursorAdvanced = Promise.withResolvers<void>()
    const source: DeliverySource<number> = {
      read: async (query) => {
        if (query.lane !== undefined) {
          laneReadStarted.resolve()
          await mainCursorAdvanced.promise
        } else if (query.after === '2') {
          await laneReadStarted.promise
        } else {
          mainCursorAdvanced.resolve()
        }
        return log.read(query)
      },
    }
    const now = new Date().toISOString()
    const waitingLane = { after: '2', upTo: 0, waiting: 1, failures: 0, since: now, retryAt: now, why: '' }
    expect(await runUntilFirstDelivery(source, { ...createDeliveryState('2'), lanes: { a: waitingLane } })).toEqual([2])
  })

  it('reads at most 8 MiB of large events ahead of their delivery', async () => {
    const log = createLog(
      Array.from({ length: 50 }, () => 'a'),
      256 * 1024,
    )
    const abortController = new AbortController()
    let deliveredCount = 0
    const readAheadCounts: number[] = []
    const source: DeliverySource<number> = {
      read: (query) => {
        readAheadCounts.push(Number(query.after) - deliveredCount)
        return log.read({ ...query, limit: 1 })
      },
    }
    const send = async () => {
      await yieldToEventLoop()
      deliveredCount += 1
      if (deliveredCount === 50) {
        abortController.abort()
      }
      return { ok: true } as const
    }
    const options = { source, send, saveState: async () => true, retryDelays: { first: 1, max: 4 } }
    await runPusher(createDeliveryState('0'), options, abortController.signal)
    expect(Math.max(...readAheadCounts)).toBe(31)
  })

  it.each([
    ['a slow room has 400 events of 16 KiB', [...Array.from({ length: 400 }, () => 'slow'), 'well'], 16 * 1024],
    ['each of 32 rooms has an event of 256 KiB', Array.from({ length: 32 }, (_, number) => `room ${number}`), 256 * 1024],
  ])('sends to every room before any response arrives, if %s', async (_name, lanes, size) => {
    const log = createLog(lanes, size)
    const source: DeliverySource<number> = { read: (query) => log.read({ ...query, limit: maxBytesPerPage / size }) }
    const abortController = new AbortController()
    const response = Promise.withResolvers<{ ok: true }>()
    const sentLanes: string[] = []
    const send = ([item]: readonly DeliveryItem<number>[]) => {
      sentLanes.push(item!.lane)
      return response.promise
    }
    const options = { source, send, saveState: async () => true, retryDelays: { first: 1, max: 4 } }

    const running = runPusher(createDeliveryState('0'), options, abortController.signal)
    await yieldToEventLoop()
    abortController.abort()
    response.resolve({ ok: true })
    await running

    expect(sentLanes).toEqual([...new Set(lanes)])
  })

  it('resumes after a crash when the saved state lists many failed rooms', async () => {
    const rooms = Array.from({ length: 100 }, (_, number) => `room ${number}`)
    const log = createLog(['slow', ...rooms])
    const source = { read: (query: Parameters<typeof log.read>[0]) => log.read({ ...query, limit: 1 }) }
    const now = new Date().toISOString()
    const waitingLane = { after: '1', upTo: -1, waiting: 0, failures: 1, since: now, retryAt: now, why: '500' }
    const state = { ...createDeliveryState('0'), lanes: Object.fromEntries(rooms.map((room) => [room, waitingLane])) }
    const abortController = new AbortController()
    const receivedPayloads = new Set<number>()
    const send = async ([item]: readonly DeliveryItem<number>[]) => {
      receivedPayloads.add(item!.payload)
      if (receivedPayloads.size === 101) {
        abortController.abort()
      }
      return { ok: true } as const
    }
    const { signal } = abortController
    const retryDelays = { first: 1, max: 4 }
    await runPusher(state, { source, send, saveState: async () => true, onEnd: () => undefined, retryDelays }, signal)
    expect(receivedPayloads.size).toBe(101)
  })
  it("keeps delivering one room's events while retries for many other rooms hang", async () => {
    const hangingRooms = Array.from({ length: 60 }, (_, number) => `hanging ${number}`)
    const now = new Date().toISOString()
    const waitingLane = { after: '0', upTo: 0, waiting: 1, failures: 1, since: now, retryAt: now, why: '500' }
    const state = { ...createDeliveryState('60'), lanes: Object.fromEntries(hangingRooms.map((lane) => [lane, waitingLane])) }
    const abortController = new AbortController()
    const timedOutLanes: string[] = []
    const send = async ([item]: readonly DeliveryItem<number>[]) => {
      const { lane } = item!
      if (lane === 'well') {
        abortController.abort()
      }
      await sleep(120_000, undefined, { signal: abortController.signal }).then(
        () => timedOutLanes.push(lane),
        () => undefined,
      )
      return { ok: true } as const
    }
    const retryDelays = { first: 1, max: 4 }
    const source = createLog([...hangingRooms, 'well'])
    await runPusher(state, { source, send, saveState: async () => true, onEnd: () => undefined, retryDelays }, abortController.signal)
    expect(timedOutLanes).toEqual([])
  })

  it('respects the retry delay of a failed event while an older event is still in flight', async () => {
    const abortController = new AbortController()
    const sentLanes: string[] = []
    const send = async ([item]: readonly DeliveryItem<number>[]) => {
      if (sentLanes.push(item!.lane) > 2) {
        abortController.abort()
      }
      if (item!.lane === 'failing') {
        return { ok: false, why: '500' } as const
      }
      await sleep(1)
      abortController.abort()
      return { ok: true } as const
    }
    const retryDelays = { first: 60_000, max: 60_000 }
    await runPusher(
      createDeliveryState('0'),
      { source: createLog(['slow', 'failing']), send, saveState: async () => true, retryDelays },
      abortController.signal,
    )
    expect(sentLanes).toEqual(['slow', 'failing'])
  })
})
