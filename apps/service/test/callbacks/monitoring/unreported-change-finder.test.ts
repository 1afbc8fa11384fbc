import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { UnreportedChangeFinder } from '../../../src/callbacks/monitoring/unreported-change-finder.js'

const toTime = (minute) => new Date(minute * 60_000).toISOString()

/** Reconciliation found one change of each type, a minute apart. The ID of each change is its minute, and also its room. */
const createDetector = (
  types,
  { caughtUp = true, gaps = [], since = toTime(0), metadata = {}, offset = { earliestMs: 0, latestMs: 0 } } = {},
) => {
  const changes = types.map((_, index) => ({ roomId: `${index + 1}`, eventId: `${index + 1}`, foundAt: toTime(index + 1) }))
  const roomIndex = {
    listUnreported: (_, limit) => changes.toReversed().slice(0, limit),
    status: () => ({ caughtUp }),
    catchUp: async () => caughtUp,
  }
  const load = async (id) => ({ facts: [{ id, type: types[id - 1], metadata: { occurredAfter: toTime(id - 1), ...metadata } }] })
  const coverage = { since, evidence: {}, findGaps: () => gaps }
  return new UnreportedChangeFinder(
    roomIndex,
    { load },
    coverage,
    { arrival: { noteLoss: () => undefined } },
    { report: () => ({ minutes: [] }) },
    { vendor: { getOffset: () => offset } },
    { confirmationTimeoutMs: 30_000 },
  )
}

describe('the search for a loss during an outage', () => {
  const attributes = Array.from({ length: 300 }, () => 'RoomUpdated')
  const outage = { from: 0, to: 120_000 }

  it('finds a lost owner change, however many attributes have differed since', async () => {
    expect(await createDetector(['OwnerChanged', ...attributes]).hasLossIn(outage)).toBe(true)
  })

  it('gives no result while the index is behind', async () => {
    await expect(createDetector([], { caughtUp: false }).hasLossIn(outage)).rejects.toThrow('has not caught up')
  })

  it('ignores attributes, and changes after the outage', async () => {
    expect(await createDetector([...attributes, 'OwnerChanged']).hasLossIn(outage)).toBe(false)
  })
})

it.each([
  ['the index is rebuilding', { caughtUp: false }],
  ['another gap explains them', { gaps: [{ cause: 'not-running' }] }],
  ['they may be older than the coverage', { since: toTime(2.5) }],
])('takes several lost owner changes for an outage, unless %s', async (_, options) => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse(toTime(4)) })
  onTestFinished(() => vi.useRealTimers())
  const losses = ['OwnerChanged', 'OwnerChanged', 'OwnerChanged']

  expect(await createDetector(losses).findOutages()).toMatchObject([{ problem: 'callbacks-missing' }])
  expect(await createDetector(losses, options).findOutages()).toEqual([])
})

it('gives the callback of a change 10 s to arrive before it counts towards an outage', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse(toTime(2)) + 9_999 })
  onTestFinished(() => vi.useRealTimers())
  const detector = createDetector(['OwnerChanged', 'OwnerChanged'])

  expect(await detector.findOutages()).toEqual([])
  vi.setSystemTime(Date.now() + 1)
  expect(await detector.findOutages()).toMatchObject([{ problem: 'callbacks-missing' }])
})

it('lists a single overdue change as a recent loss, but not an attribute', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse(toTime(3)) + 9_999 })
  onTestFinished(() => vi.useRealTimers())

  const losses = await createDetector(['RoomUpdated', 'OwnerChanged', 'OwnerChanged']).listRecentLosses()

  expect(losses).toMatchObject([{ from: 60_000, to: 120_000 }])
})

describe('the start of an outage that lost creates', () => {
  const toSecond = (second) => new Date(second * 1000).toISOString()
  const findStartMs = async (times, offset?) => {
    vi.useFakeTimers({ toFake: ['Date'], now: Date.parse(toTime(4)) })
    onTestFinished(() => vi.useRealTimers())
    const metadata = { occurredAfter: toSecond(10.5), occurredAt: toSecond(59), ...times }
    const [outage] = await createDetector(['RoomObserved', 'RoomObserved'], { metadata, offset }).findOutages()
    return outage.from
  }

  it.each([
    ['the creation of a reopened room', { roomCreatedAt: toSecond(50) }, 50_000],
    ['the creation of a new room', { roomCreatedAt: toSecond(50), occurredAfter: undefined }, 50_000],
    ['the previous end, if the room was reopened in that second', { roomCreatedAt: toSecond(10) }, 10_500],
    ['the previous end, if the creation time is in the future', { roomCreatedAt: toSecond(3_600) }, 10_500],
    ['the previous end, if the vendor gave no creation time', {}, 10_500],
  ])('is %s', async (_, times, startMs) => {
    expect(await findStartMs(times)).toBe(startMs)
  })

  it.each([
    ['ahead', { earliestMs: 19_400, latestMs: 20_300 }, 29_700],
    ['behind', { earliestMs: -5_600, latestMs: -4_700 }, 54_700],
  ])("is the earliest time at which our clock can have shown the creation, if the vendor's is %s", async (_, offset, startMs) => {
    expect(await findStartMs({ roomCreatedAt: toSecond(50) }, offset)).toBe(startMs)
  })
})
