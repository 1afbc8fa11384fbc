import { setTimeout as sleep } from 'node:timers/promises'
import * as fc from 'fast-check'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { runPusher } from '../../../src/deliveries/engine/pusher.js'
import { createDeliveryState, resetRetries } from '../../../src/deliveries/engine/delivery-state.js'
import { createInstances, type InstanceFailure } from '../support/instances.js'
import { createGrowingLog, createFlakyTarget } from '../support/simulation.js'
import { scaleCaseCount } from '../../../../../test/support/runner/random-cases.js'

const logArbitrary = fc.constantFrom(2, 12, 300).chain((rooms) =>
  fc.record({
    rooms: fc.array(fc.option(fc.nat(rooms - 1).map(String), { freq: 5 }), { minLength: 1, maxLength: 400, size: 'max' }),
    intervalMs: fc.constantFrom(0, 10, 100),
    scanLimit: fc.constantFrom(1, 7, 1_000),
  }),
)
const targetArbitrary = fc.record({
  /** For each room, how many seconds the target rejects its events. */
  failing: fc.array(fc.constantFrom(0, 0, 0, 15, 1_000), { minLength: 1, maxLength: 20 }),
  down: fc.tuple(fc.nat(20), fc.nat(40)),
  chances: fc.iterator(fc.nat(99), { minLength: Infinity }),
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
  const advanceClock = (ms: number) => vi.advanceTimersByTimeAsync(ms)

  it("delivers each room's events in order despite failures, restarts, and skips", async () => {
    const batchSizes = fc.integer({ min: 1, max: 20 })
    await fc.assert(
      fc.property(
        logArbitrary,
        targetArbitrary,
        batchSizes,
        restarts,
        async (logOptions, { failing, ...targetOptions }, batch, restartPlan) => {
          const log = createGrowingLog(logOptions)
          const target = createFlakyTarget({ ...targetOptions, failing: (lane) => failing[Number(lane) % failing.length]! })
          const instances = createInstances({ log, target, batch, advanceClock })

          for (const { afterMs, ending, change, skipped } of restartPlan) {
            const endInstance = instances.start()
            await advanceClock(afterMs)
            await endInstance(ending)
            const event = log.events.find(({ payload }) => payload > skipped)
            if (change === 'resume') {
              instances.setState(resetRetries(instances.state(), new Date().toISOString()))
            }
            if (change === 'skip' && event && event.payload <= log.length()) {
              await instances.skip(event)
            }
          }
          target.repair()
          const endInstance = instances.start()
          await advanceClock(60_000)
          const requestCountWhenIdle = instances.getRequestCount()
          await advanceClock(30_000)
          await endInstance('stopped')

          expect([...instances.broken]).toEqual([])
          expect(instances.state()).toMatchObject({ place: String(logOptions.rooms.length), lanes: {} })
          expect(instances.getRequestCount()).toBe(requestCountWhenIdle)
          for (const room of new Set(logOptions.rooms)) {
            const firstArrivals = [...new Set(target.receivedEvents.filter(({ lane }) => lane === room).map(({ payload }) => payload))]
            expect(firstArrivals).toEqual(firstArrivals.toSorted((a, b) => a - b))
          }
        },
      ),
      { numRuns: scaleCaseCount(60) },
    )
  })

  it('saves its state less often when 300 rooms are awaiting retries, but often enough to prevent a failover', async () => {
    const rooms = Array.from({ length: 300 }, (_, number) => `room ${number}`)
    const { source } = createGrowingLog({ rooms: [...rooms, ...rooms], intervalMs: 0, scanLimit: 1_000 })
    const now = new Date().toISOString()
    const waitingLane = { after: '0', upTo: 599, waiting: 2, failures: 0, since: now, retryAt: now, why: '' }
    const state = { ...createDeliveryState('600'), lanes: Object.fromEntries(rooms.map((room) => [room, waitingLane])) }
    const saveTimes = [Date.now()]
    const send = async () => {
      await sleep(1_000)
      return { ok: true } as const
    }
    const saveState = async () => saveTimes.push(Date.now()) > 0
    const abortController = new AbortController()
    const options = { source, send, saveState, onEnd: () => undefined, retryDelays: { first: 1_000, max: 8_000 } }
    const pusherResult = runPusher(state, options, abortController.signal)
    await advanceClock(18_000)
    abortController.abort()
    await advanceClock(2_000)
    expect(await pusherResult).toMatchObject({ lanes: {} })
    const gaps = saveTimes.slice(1).map((time, index) => time - saveTimes[index]!)
    expect(Math.max(...gaps)).toBeLessThan(5_000)
    expect(gaps.length).toBeLessThan(20)
  })
})
