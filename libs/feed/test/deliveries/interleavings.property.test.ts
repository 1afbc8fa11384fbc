import { setTimeout as sleep } from 'node:timers/promises'
import fc from 'fast-check'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { runPusher } from '../../src/deliveries/pusher.js'
import { createDeliveryState, resetRetries } from '../../src/deliveries/delivery-state.js'
import { createInstances, type InstanceFailure } from './instances.js'
import { createGrowingLog, createFlakyTarget } from './simulation.js'
import { casesOf } from '../../../../test/support/random-cases.js'

const aLog = fc.constantFrom(2, 12, 300).chain((rooms) =>
  fc.record({
    rooms: fc.array(fc.option(fc.nat(rooms - 1).map(String), { freq: 5 }), { minLength: 1, maxLength: 400, size: 'max' }),
    every: fc.constantFrom(0, 10, 100),
    looksAt: fc.constantFrom(1, 7, 1_000),
  }),
)
const aTarget = fc.record({
  /** For each room, how many seconds the target rejects its events. */
  failing: fc.array(fc.constantFrom(0, 0, 0, 15, 1_000), { minLength: 1, maxLength: 20 }),
  down: fc.tuple(fc.nat(20), fc.nat(40)),
  chances: fc.infiniteStream(fc.nat(99)),
})
/** How each successive instance ends, and what an administrator does before the next one starts. */
const restarts = fc.array(
  fc.record({
    afterMs: fc.oneof(fc.nat(3_000), fc.nat(30_000)),
    ending: fc.constantFrom<InstanceFailure>('stopped', 'killed', 'replaced', 'storeless'),
    change: fc.constantFrom('none', 'resume', 'skip'),
    skipped: fc.nat(399),
  }),
  { maxLength: 4 },
)

describe('the delivery loop, in simulated time', () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'], fakeNodeBuiltins: true }))
  afterEach(() => void vi.useRealTimers())
  const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms)

  it("delivers each room's events in order despite failures, restarts, and skips", async () => {
    const batches = fc.integer({ min: 1, max: 20 })
    await fc.assert(
      fc.asyncProperty(aLog, aTarget, batches, restarts, async (ofLog, { failing, ...trouble }, batch, before) => {
        const log = createGrowingLog(ofLog)
        const target = createFlakyTarget({ ...trouble, failing: (lane) => failing[Number(lane) % failing.length]! })
        const instances = createInstances({ log, target, batch, pass })

        for (const { afterMs, ending, change, skipped } of before) {
          const end = instances.start()
          await pass(afterMs)
          await end(ending)
          const event = log.events.find(({ payload }) => payload > skipped)
          if (change === 'resume') {
            instances.change(resetRetries(instances.state(), new Date().toISOString()))
          }
          if (change === 'skip' && event && event.payload <= log.length()) {
            await instances.skip(event)
          }
        }
        target.repair()
        const end = instances.start()
        await pass(60_000)
        const atRest = instances.sent()
        await pass(30_000)
        await end('stopped')

        expect([...instances.broken]).toEqual([])
        expect(instances.state()).toMatchObject({ place: String(ofLog.rooms.length), lanes: {} })
        expect(instances.sent()).toBe(atRest)
        for (const room of new Set(ofLog.rooms)) {
          const firsts = [...new Set(target.arrived.filter(({ lane }) => lane === room).map(({ payload }) => payload))]
          expect(firsts).toEqual(firsts.toSorted((a, b) => a - b))
        }
      }),
      { numRuns: casesOf(60) },
    )
  })

  it('saves its state less often when 300 rooms are awaiting retries, but often enough to prevent a failover', async () => {
    const rooms = Array.from({ length: 300 }, (_, number) => `room ${number}`)
    const { source } = createGrowingLog({ rooms: [...rooms, ...rooms], every: 0, looksAt: 1_000 })
    const now = new Date().toISOString()
    const waitingLane = { after: '0', upTo: 599, waiting: 2, failures: 0, since: now, retryAt: now, why: '' }
    const state = { ...createDeliveryState('600'), lanes: Object.fromEntries(rooms.map((room) => [room, waitingLane])) }
    const written = [Date.now()]
    const send = async () => {
      await sleep(1_000)
      return { ok: true } as const
    }
    const saveState = async () => written.push(Date.now()) > 0
    const stopping = new AbortController()
    const options = { source, send, saveState, onEnd: () => undefined, retryDelays: { first: 1_000, max: 8_000 } }
    const done = runPusher(state, options, stopping.signal)
    await pass(18_000)
    stopping.abort()
    await pass(2_000)
    expect(await done).toMatchObject({ lanes: {} })
    const gaps = written.slice(1).map((time, index) => time - written[index]!)
    expect(Math.max(...gaps)).toBeLessThan(5_000)
    expect(gaps.length).toBeLessThan(20)
  })
})
