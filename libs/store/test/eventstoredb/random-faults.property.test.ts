import { setTimeout as delay } from 'node:timers/promises'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { EventStore, ExpectedRevision, RecordedEvent } from '#store'
import type { Double, Fault } from '../../../../test/double/index.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'
import {
  appendOk,
  collect,
  numberedEvent,
  isCaughtUp,
  createUniqueCategory,
  expectWithin,
  flattenBatches,
} from '../support/store-fixture.js'
import { useEsdbDoubles } from './support.js'

const { start, openStore } = useEsdbDoubles()
/** The retry budget is not under test here, so it is large enough that a busy machine cannot exhaust it. */
const openStoreWithLongRetries = (double: Double) => openStore(double, { retryForMs: 120_000 })

const appendFaults: Fault[] = [
  { on: 'append', kind: 'drop-before' },
  { on: 'append', kind: 'drop-after' },
  { on: 'append', kind: 'late', ms: 5 },
  { on: 'append', kind: 'late-answer', ms: 5 },
  { on: 'append', kind: 'not-leader' },
  { on: 'append', kind: 'unavailable' },
  { on: 'append', kind: 'cancelled' },
  { on: 'append', kind: 'deadline' },
  { on: 'append', kind: 'timeout-after' },
]
const readFaults: Fault[] = [
  { on: 'read', kind: 'break', after: 2 },
  { on: 'read', kind: 'unavailable' },
  { on: 'read', kind: 'slow', ms: 1 },
  { on: 'subscribe', kind: 'break', after: 3 },
  { on: 'subscribe', kind: 'drop-before' },
]

/** Writes one stream with the given kind of expected revision, and returns the acknowledged event IDs. */
const write = async (
  store: EventStore,
  stream: string,
  count: number,
  expectationKind: 'revision' | 'any' | 'exists',
): Promise<string[]> => {
  const acknowledgedIds: string[] = []
  for (let n = 0; n < count; n += 1) {
    const expectedRevision: ExpectedRevision = expectationKind === 'revision' ? n - 1 : expectationKind
    const event = numberedEvent(n)
    const { revision } = await appendOk(store, stream, [event], n === 0 ? 'noStream' : expectedRevision)
    expect(revision).toBe(n)
    acknowledgedIds.push(event.id)
  }
  return acknowledgedIds
}

const follow = async (store: EventStore, prefix: string, count: number): Promise<RecordedEvent[]> => {
  const receivedEvents: RecordedEvent[] = []
  for await (const item of flattenBatches(store.follow({ prefixes: [prefix] }))) {
    if (!isCaughtUp(item)) {
      receivedEvents.push(item)
    }
    if (receivedEvents.length === count) {
      break
    }
  }
  return receivedEvents
}

const expectationKinds = ['revision', 'any', 'exists'] as const

/** Asserts that every acknowledged event is stored exactly once and in order, and that a follower saw the same events. */
const expectExactlyOnce = async (
  store: EventStore,
  category: string,
  streamCount: number,
  count: number,
  disrupt: () => Promise<void>,
): Promise<void> => {
  const streams = Array.from({ length: streamCount }, (_, n) => `${category}-${n}`)
  const following = follow(store, `${category}-`, streamCount * count)
  const writing = Promise.all(streams.map((stream, n) => write(store, stream, count, expectationKinds[n % expectationKinds.length]!)))
  const [acknowledgedIds] = await Promise.all([expectWithin('all appends', writing, 150_000), disrupt()])
  for (const [n, stream] of streams.entries()) {
    expect((await collect(store.readStream(stream))).map(({ id }) => id)).toEqual(acknowledgedIds[n])
  }
  const log = await collect(store.readAll({ prefixes: [`${category}-`] }))
  expect(log).toHaveLength(streamCount * count)
  expect(await expectWithin('all events at the follower', following)).toEqual(log)
}

const faultPlans = fc.record({
  seed: fc.integer(),
  share: fc.double({ min: 0.05, max: 0.4, noNaN: true }),
  faults: fc.subarray([...appendFaults, ...readFaults], { minLength: 1 }),
  actions: fc.array(fc.constantFrom('cut', 'drop', 'restart', 'graceful', 'pause'), { maxLength: 4 }),
})

const perform = async (double: Double, action: string): Promise<void> => {
  if (action === 'cut') {
    double.cutConnections()
  }
  if (action === 'drop') {
    double.dropSubscriptions()
  }
  if (action === 'restart' || action === 'graceful') {
    await double.stop({ graceful: action === 'graceful' })
    await double.start()
  }
  await delay(10)
}

describe('the store, on a server with random faults', () => {
  it('stores every acknowledged event exactly once and in order', async () => {
    const double = await start()
    const store = await openStoreWithLongRetries(double)
    await fc.assert(
      fc.property(faultPlans, async ({ actions, ...plan }) => {
        double.faults.random(plan)
        await expectExactlyOnce(store, createUniqueCategory(), 3, 8, async () => {
          for (const action of actions) {
            await perform(double, action)
          }
        })
        double.faults.clear()
      }),
      { numRuns: scaleCaseCount(60), endOnFailure: true },
    )
    expect(double.faults.injected.length).toBeGreaterThan(50)
  })

  it('does not lose or duplicate events across 500 appends with 50 injected faults', async () => {
    const double = await start()
    const store = await openStoreWithLongRetries(double)
    double.faults.random({ seed: 20_260_326, share: 0.12, faults: appendFaults, atMost: 50 })
    await expectExactlyOnce(store, createUniqueCategory(), 20, 25, async () => {
      for (const action of ['drop', 'cut', 'restart', 'drop', 'graceful']) {
        await delay(150)
        await perform(double, action)
      }
    })
    expect(double.faults.injected).toHaveLength(50)
  })
})
