import { setTimeout as sleep } from 'node:timers/promises'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { runPusher } from '../../src/deliveries/pusher.js'
import type { DeliveryItem, DeliverySource } from '../../src/deliveries/delivery-source.js'
import { createDeliveryState, type DeliveryState } from '../../src/deliveries/delivery-state.js'

/** Creates a source with one event for each entry in `lanes`. An event's cursor is its number, counting from 1. */
const createLog = (lanes: readonly string[]): DeliverySource<number> => {
  const revisions = new Map<string, number>()
  const items = lanes.map((lane, number): DeliveryItem<number> => {
    const revision = revisions.get(lane) ?? 0
    revisions.set(lane, revision + 1)
    return { lane, revision, cursor: String(number + 1), payload: number }
  })
  return {
    read: async ({ after, lane, limit, waitMs, signal }) => {
      const found = items
        .slice(Number(after))
        .filter((item) => lane === undefined || item.lane === lane)
        .slice(0, limit)
      if (found.length === 0 && waitMs > 0) {
        await sleep(waitMs, undefined, { signal }).catch(() => undefined)
      }
      return { items: found, cursor: found.at(-1)?.cursor ?? after }
    },
  }
}

/** Runs the pusher until its first successful delivery, and returns the payloads that it sent. */
const firstSent = async (source: DeliverySource<number>, state: DeliveryState): Promise<readonly number[]> => {
  const stopping = new AbortController()
  const sent: number[] = []
  const send = async ([item]: readonly DeliveryItem<number>[]) => {
    sent.push(item!.payload)
    stopping.abort()
    return { ok: true } as const
  }
  const signal = AbortSignal.any([stopping.signal, AbortSignal.timeout(5_000)])
  const retryDelays = { first: 1, max: 4 }
  await runPusher(state, { source, send, saveState: async () => true, onEnd: () => undefined, retryDelays }, signal)
  return sent
}

describe('push delivery', () => {
  it('delivers every event at least once and in order per room, despite failures, crashes, and batching', async () => {
    const room = fc.constantFrom(...'abcdefghijklmnop')
    await fc.assert(
      fc.asyncProperty(
        fc.array(room, { minLength: 1, maxLength: 60 }),
        fc.infiniteStream(fc.integer({ min: 0, max: 9 })),
        fc.constantFrom(1, 3, 20),
        fc.array(fc.nat(40), { maxLength: 3 }),
        async (lanes, chances, batch, crashes) => {
          const source = createLog(lanes)
          const arrived: number[] = []
          let savedState: DeliveryState = createDeliveryState('0')
          const isAll = () => new Set(arrived).size === lanes.length
          for (const crashAt of [...crashes, Infinity]) {
            const stopping = new AbortController()
            let sent = 0
            const send = async (items: readonly DeliveryItem<number>[]) => {
              sent += 1
              if (sent >= crashAt) {
                stopping.abort()
                return { ok: false, why: 'crashed' } as const
              }
              // Some deliveries arrive but their responses are lost, and some responses are delayed.
              const chance = chances.next().value
              if (chance % 3 === 0) {
                await sleep(1)
              }
              if (chance < 9) {
                arrived.push(...items.map(({ payload }) => payload))
              }
              return chance < 7 ? ({ ok: true } as const) : ({ ok: false, why: 'no answer' } as const)
            }
            const saveState = async (state: DeliveryState) => {
              if (!stopping.signal.aborted) {
                savedState = state
              }
              return true
            }
            const looking = setInterval(() => isAll() && stopping.abort(), 2)
            await runPusher(
              savedState,
              { source, send, saveState, onEnd: () => undefined, batch, retryDelays: { first: 1, max: 4 } },
              stopping.signal,
            )
            clearInterval(looking)
          }
          expect(isAll()).toBe(true)
          for (const lane of new Set(lanes)) {
            const first = [...new Set(arrived)].filter((number) => lanes[number] === lane)
            expect(first).toEqual(first.toSorted((a, b) => a - b))
          }
        },
      ),
      { numRuns: 200 },
    )
  })

  it('does not lose events when many rooms fail before the first delivery succeeds', async () => {
    const lanes = Array.from({ length: 100 }, (_, number) => `room ${number}`)
    const arrived = new Set<number>()
    const tried = new Set<number>()
    const stopping = new AbortController()
    const send = async ([item]: readonly DeliveryItem<number>[]) => {
      const { payload } = item!
      // The first event succeeds, but only after the others have failed.
      if (payload === 0) {
        await sleep(20)
      }
      const ok = payload === 0 || tried.has(payload)
      tried.add(payload)
      if (ok) {
        arrived.add(payload)
      }
      if (arrived.size === lanes.length) {
        stopping.abort()
      }
      return ok ? ({ ok } as const) : ({ ok, why: '500' } as const)
    }
    const retryDelays = { first: 1, max: 4 }
    const signal = AbortSignal.any([stopping.signal, AbortSignal.timeout(10_000)])
    await runPusher(
      createDeliveryState('0'),
      { source: createLog(lanes), send, saveState: async () => true, onEnd: () => undefined, retryDelays },
      signal,
    )
    expect(arrived.size).toBe(lanes.length)
  })

  it('waits before retrying a failed batch from a single room', async () => {
    const stopping = new AbortController()
    const tried: string[] = []
    const send = async (items: readonly DeliveryItem<number>[]) => {
      tried.push(items.map(({ payload }) => payload).join())
      return { ok: false, why: '500' } as const
    }
    const saveState = async () => {
      stopping.abort()
      return true
    }
    const retryDelays = { first: 3_600_000, max: 3_600_000 }
    const source = createLog(['a', 'a', 'a'])
    await runPusher(createDeliveryState('0'), { source, send, saveState, onEnd: () => undefined, batch: 10, retryDelays }, stopping.signal)
    expect(tried).toEqual(['0,1,2'])
  })

  it('keeps delivering events for other rooms while one request is slow, and does not resend that request', async () => {
    const log = createLog(['slow', 'well'])
    const source = { read: (query: Parameters<typeof log.read>[0]) => log.read({ ...query, limit: 1 }) }
    const stopping = new AbortController()
    const others = Promise.withResolvers<void>()
    const taken: string[] = []
    let savedState: DeliveryState | undefined
    const send = async ([item]: readonly DeliveryItem<number>[]) => {
      const { lane } = item!
      if (lane === 'slow') {
        await Promise.race([others.promise, sleep(9_000)])
      }
      taken.push(lane)
      others.resolve()
      return { ok: true } as const
    }
    const saveState = async (state: DeliveryState) => {
      savedState = state
      if (taken.length === 2 && state.place === '2' && Object.keys(state.lanes).length === 0) {
        stopping.abort()
      }
      return true
    }
    const retryDelays = { first: 1, max: 4 }
    await runPusher(createDeliveryState('0'), { source, send, saveState, onEnd: () => undefined, retryDelays }, stopping.signal)
    expect(taken).toEqual(['well', 'slow'])
    expect(savedState).toMatchObject({ place: '2', lanes: {} })
  })

  const poisoned = Array.from({ length: 20 }, (_, number) => `poisoned ${number}`)
  it.each([1, 500])('does not let permanently failing rooms block another room (page size %d)', async (limit) => {
    const log = createLog([...poisoned, 'well'])
    const source = { read: (query: Parameters<typeof log.read>[0]) => log.read({ ...query, limit }) }
    const stopping = new AbortController()
    const taken: string[] = []
    const send = async ([item]: readonly DeliveryItem<number>[]) => {
      const { lane } = item!
      if (lane !== 'well') {
        return { ok: false, why: '500' } as const
      }
      taken.push(lane)
      stopping.abort()
      return { ok: true } as const
    }
    const retryDelays = { first: 3_600_000, max: 3_600_000 }
    const signal = AbortSignal.any([stopping.signal, AbortSignal.timeout(5_000)])
    await runPusher(createDeliveryState('0'), { source, send, saveState: async () => true, onEnd: () => undefined, retryDelays }, signal)
    expect(taken).toEqual(['well'])
  })
  it('immediately retries each failed room once when the target recovers', async () => {
    const since = new Date(Date.now() - 3_600_000).toISOString()
    const retryAt = new Date(Date.now() + 3_600_000).toISOString()
    const waitingLane = (after: string) => ({ after, upTo: 0, waiting: 1, failures: 9, since, retryAt, why: '500' })
    const state = { ...createDeliveryState('2'), lanes: { a: waitingLane('0'), b: waitingLane('0') } }
    const stopping = new AbortController()
    const tried: string[] = []
    const send = async ([item]: readonly DeliveryItem<number>[]) => {
      const { lane } = item!
      tried.push(lane)
      if (lane === 'b') {
        setTimeout(() => stopping.abort(), 50)
      }
      return lane === 'a' ? ({ ok: false, why: '500' } as const) : ({ ok: true } as const)
    }
    const retryDelays = { first: 10, max: 3_600_000 }
    const signal = AbortSignal.any([stopping.signal, AbortSignal.timeout(5_000)])
    await runPusher(
      state,
      { source: createLog(['a', 'b', 'c', 'd']), send, saveState: async () => true, onEnd: () => undefined, retryDelays },
      signal,
    )
    expect(tried.toSorted()).toEqual(['a', 'b', 'c', 'd'])
  })
  it("does not drop a room's backlog when the first read returns an empty page", async () => {
    const log = createLog(['a', 'b', 'b', 'a'])
    const source: DeliverySource<number> = {
      read: async (query) => (query.lane === 'a' && query.after === '0' ? { items: [], cursor: '2' } : log.read(query)),
    }
    const now = new Date().toISOString()
    const waitingLane = { after: '0', upTo: 1, waiting: 1, failures: 0, since: now, retryAt: now, why: '' }
    expect(await firstSent(source, { ...createDeliveryState('4'), lanes: { a: waitingLane } })).toEqual([3])
  })

  it("does not lose an event that is added to a room's backlog during a read", async () => {
    const log = createLog(['a', 'b', 'a'])
    const looking = Promise.withResolvers<void>()
    const passed = Promise.withResolvers<void>()
    const source: DeliverySource<number> = {
      read: async (query) => {
        if (query.lane !== undefined) {
          looking.resolve()
          await passed.promise
        } else if (query.after === '2') {
          await looking.promise
        } else {
          passed.resolve()
        }
        return log.read(query)
      },
    }
    const now = new Date().toISOString()
    const waitingLane = { after: '2', upTo: 0, waiting: 1, failures: 0, since: now, retryAt: now, why: '' }
    expect(await firstSent(source, { ...createDeliveryState('2'), lanes: { a: waitingLane } })).toEqual([2])
  })

  it('resumes after a crash when the saved state lists many failed rooms', async () => {
    const rooms = Array.from({ length: 100 }, (_, number) => `room ${number}`)
    const log = createLog(['slow', ...rooms])
    const source = { read: (query: Parameters<typeof log.read>[0]) => log.read({ ...query, limit: 1 }) }
    const now = new Date().toISOString()
    const waitingLane = { after: '1', upTo: -1, waiting: 0, failures: 1, since: now, retryAt: now, why: '500' }
    const state = { ...createDeliveryState('0'), lanes: Object.fromEntries(rooms.map((room) => [room, waitingLane])) }
    const stopping = new AbortController()
    const arrived = new Set<number>()
    const send = async ([item]: readonly DeliveryItem<number>[]) => {
      arrived.add(item!.payload)
      if (arrived.size === 101) {
        stopping.abort()
      }
      return { ok: true } as const
    }
    const signal = AbortSignal.any([stopping.signal, AbortSignal.timeout(5_000)])
    const retryDelays = { first: 1, max: 4 }
    await runPusher(state, { source, send, saveState: async () => true, onEnd: () => undefined, retryDelays }, signal)
    expect(arrived.size).toBe(101)
  })
  it("keeps delivering one room's events while retries for many other rooms hang", async () => {
    const hanging = Array.from({ length: 60 }, (_, number) => `hanging ${number}`)
    const now = new Date().toISOString()
    const waitingLane = { after: '0', upTo: 0, waiting: 1, failures: 1, since: now, retryAt: now, why: '500' }
    const state = { ...createDeliveryState('60'), lanes: Object.fromEntries(hanging.map((lane) => [lane, waitingLane])) }
    const stopping = new AbortController()
    const unanswered: string[] = []
    const send = async ([item]: readonly DeliveryItem<number>[]) => {
      const { lane } = item!
      if (lane === 'well') {
        stopping.abort()
      }
      await sleep(10_000, undefined, { signal: stopping.signal }).then(
        () => unanswered.push(lane),
        () => undefined,
      )
      return { ok: true } as const
    }
    const retryDelays = { first: 1, max: 4 }
    const source = createLog([...hanging, 'well'])
    await runPusher(state, { source, send, saveState: async () => true, onEnd: () => undefined, retryDelays }, stopping.signal)
    expect(unanswered).toEqual([])
  })

  it('respects the retry delay of a failed event while an older event is still in flight', async () => {
    const stopping = new AbortController()
    const sent: string[] = []
    const send = async ([item]: readonly DeliveryItem<number>[]) => {
      if (sent.push(item!.lane) > 2) {
        stopping.abort()
      }
      if (item!.lane === 'failing') {
        return { ok: false, why: '500' } as const
      }
      await sleep(1)
      stopping.abort()
      return { ok: true } as const
    }
    const retryDelays = { first: 60_000, max: 60_000 }
    await runPusher(
      createDeliveryState('0'),
      { source: createLog(['slow', 'failing']), send, saveState: async () => true, retryDelays },
      stopping.signal,
    )
    expect(sent).toEqual(['slow', 'failing'])
  })
})
