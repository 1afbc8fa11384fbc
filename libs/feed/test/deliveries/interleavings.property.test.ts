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
  /** Seconds, of each room. */
  failing: fc.array(fc.constantFrom(0, 0, 0, 15, 1_000), { minLength: 1, maxLength: 20 }),
  down: fc.tuple(fc.nat(20), fc.nat(40)),
  chances: fc.infiniteStream(fc.nat(99)),
})
/** What happens to instances, one after another, and what an administrator does in between. */
const restarts = fc.array(
  fc.record({
    afterMs: fc.oneof(fc.nat(3_000), fc.nat(30_000)),
    ending: fc.constantFrom<InstanceFailure>('stopped', 'killed', 'replaced', 'storeless'),
    change: fc.constantFrom('none', 'resume', 'skip'),
    skipped: fc.nat(399),
  }),
  { maxLength: 4 },
)

describe('deliveries in simulated time', () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'], fakeNodeBuiltins: true }))
  afterEach(() => void vi.useRealTimers())
  const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms)

  it('given any trouble, restarts and skips, then all events arrive, those of a room in order, and then there is rest', async () => {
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
            instances.change(resetRetries(instances.standing(), new Date().toISOString()))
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
        expect(instances.standing()).toMatchObject({ place: String(ofLog.rooms.length), lanes: {} })
        expect(instances.sent()).toBe(atRest)
        for (const room of new Set(ofLog.rooms)) {
          const firsts = [...new Set(target.arrived.filter(({ lane }) => lane === room).map(({ payload }) => payload))]
          expect(firsts).toEqual(firsts.toSorted((a, b) => a - b))
        }
      }),
      { numRuns: casesOf(60) },
    )
  })

  it('given 300 rooms that wait, then the place is written neither for each event, nor so seldom that another instance takes over', async () => {
    const rooms = Array.from({ length: 300 }, (_, number) => `room ${number}`)
    const { source } = createGrowingLog({ rooms: [...rooms, ...rooms], every: 0, looksAt: 1_000 })
    const now = new Date().toISOString()
    const waits = { after: '0', upTo: 599, waiting: 2, failures: 0, since: now, retryAt: now, why: '' }
    const standing = { ...createDeliveryState('600'), lanes: Object.fromEntries(rooms.map((room) => [room, waits])) }
    const written = [Date.now()]
    const send = async () => {
      await sleep(1_000)
      return { ok: true } as const
    }
    const keep = async () => written.push(Date.now()) > 0
    const stopping = new AbortController()
    const options = { source, send, saveState: keep, onEnd: () => undefined, retryDelays: { first: 1_000, max: 8_000 } }
    const done = runPusher(standing, options, stopping.signal)
    await pass(18_000)
    stopping.abort()
    await pass(2_000)
    expect(await done).toMatchObject({ lanes: {} })
    const gaps = written.slice(1).map((time, index) => time - written[index]!)
    expect(Math.max(...gaps)).toBeLessThan(5_000)
    expect(gaps.length).toBeLessThan(20)
  })
})
