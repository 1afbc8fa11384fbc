import { setTimeout as sleep } from 'node:timers/promises'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { runPusher } from '../../src/deliveries/pusher.js'
import type { DeliveryItem, DeliverySource } from '../../src/deliveries/delivery-source.js'
import { createDeliveryState, type DeliveryState } from '../../src/deliveries/delivery-state.js'

/** A log of events of several rooms; the cursor is the number of the event. */
const logOf = (lanes: readonly string[]): DeliverySource<number> => {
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

/** What is sent until the first delivery is taken. */
const firstSent = async (source: DeliverySource<number>, standing: DeliveryState): Promise<readonly number[]> => {
  const stopping = new AbortController()
  const sent: number[] = []
  const send = async ([item]: readonly DeliveryItem<number>[]) => {
    sent.push(item!.payload)
    stopping.abort()
    return { ok: true } as const
  }
  const signal = AbortSignal.any([stopping.signal, AbortSignal.timeout(5_000)])
  const retryDelays = { first: 1, max: 4 }
  await runPusher(standing, { source, send, saveState: async () => true, onEnd: () => undefined, retryDelays }, signal)
  return sent
}

describe('deliveries to a target', () => {
  it('given any failures, crashes and batches, then all arrive, and the first arrivals of each room in their order', async () => {
    const room = fc.constantFrom(...'abcdefghijklmnop')
    await fc.assert(
      fc.asyncProperty(
        fc.array(room, { minLength: 1, maxLength: 60 }),
        fc.infiniteStream(fc.integer({ min: 0, max: 9 })),
        fc.constantFrom(1, 3, 20),
        fc.array(fc.nat(40), { maxLength: 3 }),
        async (lanes, chances, batch, crashes) => {
          const source = logOf(lanes)
          const arrived: number[] = []
          let kept: DeliveryState = createDeliveryState('0')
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
              // Some arrive although the answer is lost; some answers are late.
              const chance = chances.next().value
              if (chance % 3 === 0) {
                await sleep(1)
              }
              if (chance < 9) {
                arrived.push(...items.map(({ payload }) => payload))
              }
              return chance < 7 ? ({ ok: true } as const) : ({ ok: false, why: 'no answer' } as const)
            }
            const keep = async (standing: DeliveryState) => {
              if (!stopping.signal.aborted) {
                kept = standing
              }
              return true
            }
            const looking = setInterval(() => isAll() && stopping.abort(), 2)
            await runPusher(
              kept,
              { source, send, saveState: keep, onEnd: () => undefined, batch, retryDelays: { first: 1, max: 4 } },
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

  it('given many rooms that fail before the first is taken, then none of them is passed over', async () => {
    const lanes = Array.from({ length: 100 }, (_, number) => `room ${number}`)
    const arrived = new Set<number>()
    const tried = new Set<number>()
    const stopping = new AbortController()
    const send = async ([item]: readonly DeliveryItem<number>[]) => {
      const { payload } = item!
      // The first is taken, but after the others have failed.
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
      { source: logOf(lanes), send, saveState: async () => true, onEnd: () => undefined, retryDelays },
      signal,
    )
    expect(arrived.size).toBe(lanes.length)
  })

  it('given a batch of one room that is not taken, then it is tried again after a while, not at once', async () => {
    const stopping = new AbortController()
    const tried: string[] = []
    const send = async (items: readonly DeliveryItem<number>[]) => {
      tried.push(items.map(({ payload }) => payload).join())
      return { ok: false, why: '500' } as const
    }
    const keep = async () => {
      stopping.abort()
      return true
    }
    const retryDelays = { first: 3_600_000, max: 3_600_000 }
    const source = logOf(['a', 'a', 'a'])
    await runPusher(
      createDeliveryState('0'),
      { source, send, saveState: keep, onEnd: () => undefined, batch: 10, retryDelays },
      stopping.signal,
    )
    expect(tried).toEqual(['0,1,2'])
  })

  it('given a room whose event is answered late, then others do not wait for it, and it is not sent again', async () => {
    const log = logOf(['slow', 'well'])
    const source = { read: (query: Parameters<typeof log.read>[0]) => log.read({ ...query, limit: 1 }) }
    const stopping = new AbortController()
    const others = Promise.withResolvers<void>()
    const taken: string[] = []
    let kept: DeliveryState | undefined
    const send = async ([item]: readonly DeliveryItem<number>[]) => {
      const { lane } = item!
      if (lane === 'slow') {
        await Promise.race([others.promise, sleep(9_000)])
      }
      taken.push(lane)
      others.resolve()
      return { ok: true } as const
    }
    const keep = async (standing: DeliveryState) => {
      kept = standing
      if (taken.length === 2 && standing.place === '2' && Object.keys(standing.lanes).length === 0) {
        stopping.abort()
      }
      return true
    }
    const retryDelays = { first: 1, max: 4 }
    await runPusher(createDeliveryState('0'), { source, send, saveState: keep, onEnd: () => undefined, retryDelays }, stopping.signal)
    expect(taken).toEqual(['well', 'slow'])
    expect(kept).toMatchObject({ place: '2', lanes: {} })
  })

  const poisoned = Array.from({ length: 20 }, (_, number) => `poisoned ${number}`)
  it.each([1, 500])(
    'given rooms whose events are never taken, read by %d, then the next event of another room does not wait',
    async (limit) => {
      const log = logOf([...poisoned, 'well'])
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
    },
  )
  it('given rooms that wait since the target was down, when it takes something again, then they are tried at once, and once', async () => {
    const since = new Date(Date.now() - 3_600_000).toISOString()
    const retryAt = new Date(Date.now() + 3_600_000).toISOString()
    const waits = (after: string) => ({ after, upTo: 0, waiting: 1, failures: 9, since, retryAt, why: '500' })
    const standing = { ...createDeliveryState('2'), lanes: { a: waits('0'), b: waits('0') } }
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
      standing,
      { source: logOf(['a', 'b', 'c', 'd']), send, saveState: async () => true, onEnd: () => undefined, retryDelays },
      signal,
    )
    expect(tried.toSorted()).toEqual(['a', 'b', 'c', 'd'])
  })
  it('given a source that finds nothing of a room at the first look, then what the room waits for is not lost', async () => {
    const log = logOf(['a', 'b', 'b', 'a'])
    const source: DeliverySource<number> = {
      read: async (query) => (query.lane === 'a' && query.after === '0' ? { items: [], cursor: '2' } : log.read(query)),
    }
    const now = new Date().toISOString()
    const waits = { after: '0', upTo: 1, waiting: 1, failures: 0, since: now, retryAt: now, why: '' }
    expect(await firstSent(source, { ...createDeliveryState('4'), lanes: { a: waits } })).toEqual([3])
  })

  it('given an event that is passed while its room looks for earlier ones and finds none, then it is not lost', async () => {
    const log = logOf(['a', 'b', 'a'])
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
    const waits = { after: '2', upTo: 0, waiting: 1, failures: 0, since: now, retryAt: now, why: '' }
    expect(await firstSent(source, { ...createDeliveryState('2'), lanes: { a: waits } })).toEqual([2])
  })

  it('given an instance that was killed when many rooms ahead of its place had failed, then the next one goes on', async () => {
    const rooms = Array.from({ length: 100 }, (_, number) => `room ${number}`)
    const log = logOf(['slow', ...rooms])
    const source = { read: (query: Parameters<typeof log.read>[0]) => log.read({ ...query, limit: 1 }) }
    const now = new Date().toISOString()
    const waits = { after: '1', upTo: -1, waiting: 0, failures: 1, since: now, retryAt: now, why: '500' }
    const standing = { ...createDeliveryState('0'), lanes: Object.fromEntries(rooms.map((room) => [room, waits])) }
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
    await runPusher(standing, { source, send, saveState: async () => true, onEnd: () => undefined, retryDelays }, signal)
    expect(arrived.size).toBe(101)
  })
  it('given many rooms that wait, and a target that hangs for them, then the event of another room does not wait', async () => {
    const hanging = Array.from({ length: 60 }, (_, number) => `hanging ${number}`)
    const now = new Date().toISOString()
    const waits = { after: '0', upTo: 0, waiting: 1, failures: 1, since: now, retryAt: now, why: '500' }
    const standing = { ...createDeliveryState('60'), lanes: Object.fromEntries(hanging.map((lane) => [lane, waits])) }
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
    const source = logOf([...hanging, 'well'])
    await runPusher(standing, { source, send, saveState: async () => true, onEnd: () => undefined, retryDelays }, stopping.signal)
    expect(unanswered).toEqual([])
  })

  it('given an event that fails while an older one is still under way, then it is not sent again before its time', async () => {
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
      { source: logOf(['slow', 'failing']), send, saveState: async () => true, retryDelays },
      stopping.signal,
    )
    expect(sent).toEqual(['slow', 'failing'])
  })
})
