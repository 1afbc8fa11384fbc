import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { isRoomNotFound } from '#live-engine'
import { foldRoom, readRoomEvents } from '#room'
import type { RecordedEvent } from '#store'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'
import { foldRoomWithoutBlocking } from '../../src/erasure/fold-without-blocking.js'
import { assignNewIds } from '../../src/erasure/rules/event-ids.js'
import { analyzeOwnership } from '../../src/erasure/rules/ownership.js'
import { arbitraryDisturbedRooms } from '../rooms/disturbed-rooms.js'
import { createStepCounter } from './step-counter.js'

const at = (second: number): string => new Date(Date.UTC(2026, 2, 26) + second * 1_000).toISOString()

const createEvent = (revision: number, type: string, data: RecordedEvent['data']): RecordedEvent => ({
  id: `00000000-0000-5000-8000-${String(revision).padStart(12, '0')}`,
  stream: 'room-r1',
  revision,
  position: BigInt(revision),
  type,
  data,
  metadata: { schema: 1, occurredAt: at(revision), recordedAt: at(revision), source: 'callback', timeSource: 'eventTime' },
})

describe('foldRoomWithoutBlocking', () => {
  it('returns the same life and operations as a full fold, including for late and duplicate facts', async () => {
    await fc.assert(
      fc.property(arbitraryDisturbedRooms, async (events) => {
        const stored = events.map((event) => ({ ...event, stream: 'room-r', position: 0n }) as unknown as RecordedEvent)
        const { life, operations } = foldRoom(readRoomEvents(stored, isRoomNotFound))
        expect(await foldRoomWithoutBlocking(stored)).toEqual({ life, operations })
      }),
      { numRuns: scaleCaseCount(500) },
    )
  })

  it('counts the broadcasts that retention has removed', async () => {
    const stored = [createEvent(0, 'Emptied', { lives: 2, until: at(0) }), createEvent(1, 'RoomCreated', { roomId: 'r1', owner: 'ann' })]
    expect((await foldRoomWithoutBlocking(stored)).life).toMatchObject({ life: 3, status: 'active', owner: 'ann' })
  })
})

describe('planning an erasure in a room with 3,000 events', () => {
  const eventCount = 3_000

  it('folds only a few facts in each turn of the event loop', async () => {
    const { countStep, stepsPerTurn } = createStepCounter()
    const events = Array.from({ length: eventCount }, (_, revision) =>
      createEvent(revision, 'RoomMetadataSet', {
        roomId: 'r1',
        get entries() {
          countStep()
          return { score: String(revision) }
        },
      }),
    )

    const { life } = await foldRoomWithoutBlocking(events)

    expect(life?.metadata).toEqual({ score: '2999' })
    expect(Math.max(...stepsPerTurn)).toBeLessThan(eventCount / 2)
  })

  it('checks the owners of only a few facts in each turn of the event loop', async () => {
    const { countStep, stepsPerTurn } = createStepCounter()
    const events = Array.from({ length: eventCount }, (_, revision) => createEvent(revision, 'OwnerChanged', { roomId: 'r1', to: 'ann' }))

    const { soleOwnerEventIds } = await analyzeOwnership(events, (owner) => {
      countStep()
      return owner === 'ann'
    })

    expect(soleOwnerEventIds.size).toBe(eventCount)
    expect(Math.max(...stepsPerTurn)).toBeLessThan(100)
  })

  it('replaces only a few event IDs in each turn of the event loop', async () => {
    const { countStep, stepsPerTurn } = createStepCounter()
    const events = Array.from({ length: eventCount }, (_, revision) => createEvent(revision, 'OwnerChanged', { roomId: 'r1', to: 'ann' }))
    const redactedEvents = new Set(events)
    redactedEvents.has = () => {
      countStep()
      return true
    }

    const newIds = await assignNewIds(events, redactedEvents)

    expect(newIds.size).toBe(eventCount)
    expect(Math.max(...stepsPerTurn)).toBeLessThan(100)
  })
})
