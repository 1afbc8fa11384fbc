import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { StoreUnavailableError, type EventStore } from '#store'
import { createMemoryStore } from '../../../libs/store/test/support/memory-store.js'
import { migrateLog } from '../src/migrate/migrate-log.js'
import { readLogContent, withoutProgress } from './migrate-fixture.js'
import { scaleCaseCount } from '../../../test/support/runner/random-cases.js'

/** Generates logs with appends of one or more events, interleaved across several kinds of streams. */
const logs = fc.array(
  fc.record({
    stream: fc.constantFrom('room-a', 'room-b', 'room-a-b', 'callbackQuarantine-x', 'erasures', 'idempotency-1', 'other'),
    events: fc.array(
      fc.record({
        id: fc.uuid(),
        type: fc.constantFrom('RoomCreated', 'OwnerChanged'),
        data: fc.dictionary(fc.string({ unit: 'binary' }), fc.jsonValue() as fc.Arbitrary<string>),
        metadata: fc.record({ recordedAt: fc.string(), salt: fc.string() }),
      }),
      { minLength: 1, maxLength: 4 },
    ),
  }),
  { maxLength: 25 },
)

/** Simulates a crash during an append, either before it reaches the store or after it is written but not acknowledged. */
const createCrashingStore = (store: EventStore, appends: number, isWritten: boolean): EventStore => {
  let remainingAppends = appends
  return {
    ...store,
    append: async (...args) => {
      remainingAppends -= 1
      if (remainingAppends >= 0) {
        return store.append(...args)
      }
      if (isWritten) {
        await store.append(...args)
      }
      throw new StoreUnavailableError('killed')
    },
  }
}

const kills = fc.array(fc.record({ appends: fc.nat(12), written: fc.boolean() }), { maxLength: 4 })

it('copies any log exactly, even if the migration crashes repeatedly and the target contains unrelated streams', async () => {
  await fc.assert(
    fc.property(logs, kills, async (log, kills) => {
      const [source, target] = [createMemoryStore(), createMemoryStore()]
      const ids = new Set<string>()
      for (const { stream, events } of log) {
        const newEvents = events.filter(({ id }) => !ids.has(id) && ids.add(id))
        if (newEvents.length > 0) {
          await source.append(stream, newEvents, 'any')
        }
      }
      const unrelatedEvent = { id: crypto.randomUUID(), type: 'Noted', data: {}, metadata: {} }
      await target.append('unrelated-stream', [unrelatedEvent], 'noStream')

      for (const { appends, written } of kills) {
        await migrateLog(source, createCrashingStore(target, appends, written), withoutProgress).catch((error: Error) => {
          if (error.message !== 'killed') {
            throw error
          }
        })
        await target.append('unrelated-stream', [{ ...unrelatedEvent, id: crypto.randomUUID() }], 'any')
      }
      const result = await migrateLog(source, target, withoutProgress)

      const expected = await readLogContent(source)
      expect((await readLogContent(target)).filter(({ stream }) => stream !== 'unrelated-stream')).toEqual(expected)
      expect(result).toMatchObject({ difference: undefined, source: { count: expected.length }, target: result.source })
      expect(result.found + result.copied).toBe(expected.length)
    }),
    { numRuns: scaleCaseCount(1_000) },
  )
})
