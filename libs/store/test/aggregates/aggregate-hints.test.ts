import { randomUUID } from 'node:crypto'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { AggregateStore, type VersionedState } from '../../src/index.js'
import { addOne, createSumStore, evolve, withoutDuplicateReports, withReadLog, type Sum } from './aggregate-fixture.js'
import { createMemoryStore } from '../support/memory-store.js'
import { appendOk, collect, numberedEvent, numberedEvents } from '../support/store-fixture.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

describe('the isNew hint', () => {
  it('creates the stream without reading it', async () => {
    const { store, readRevisions } = withReadLog(createMemoryStore())
    let readCount = 0
    const handler = createSumStore(
      withRawView({
        ...store,
        readStream: (...args) => {
          readCount += 1
          return store.readStream(...args)
        },
      }),
    )
    const outcome = await handler.handle('sum-1', addOne(), { isNew: true })
    expect(outcome).toMatchObject({ result: 0, revision: 0, state: { total: 1 } })
    expect([readCount, readRevisions]).toEqual([0, []])
  })

  it('falls back to the stored state if the stream already exists', async () => {
    const store = createMemoryStore()
    await appendOk(store, 'sum-1', numberedEvents(3))
    const outcome = await createSumStore(store).handle('sum-1', addOne(), { isNew: true })
    expect(outcome).toMatchObject({ result: 3, revision: 3, state: { total: 4 } })
  })

  it('appends nothing if the stream already starts with the same event', async () => {
    const store = createMemoryStore()
    const id = randomUUID()
    const addFirstEvent = ({ ids }: Sum) => ({
      events: ids.includes(id) ? [] : [numberedEvent(1, { id, metadata: { salt: randomUUID() } })],
      result: '',
    })
    await createSumStore(store).handle('sum-1', addFirstEvent, { isNew: true })
    await appendOk(store, 'sum-1', [numberedEvent(10)])
    const outcome = await createSumStore(store).handle('sum-1', addFirstEvent, { isNew: true })
    expect(outcome).toMatchObject({ appended: [], revision: 1, state: { total: 11 } })
  })
})

describe('a command that starts from a guessed state', () => {
  it('stores each event once and loads the correct state, even if the guessed state is outdated', async () => {
    const steps = fc.array(fc.record({ event: fc.nat(7), guess: fc.nat() }), { minLength: 1, maxLength: 20 })
    const property = fc.property(steps, async (commands) => {
      const store = withoutDuplicateReports(createMemoryStore())
      const ids = Array.from({ length: 8 }, () => randomUUID())
      const pastStates: (VersionedState<Sum> | 'empty')[] = ['empty']
      for (const { event, guess } of commands) {
        const guessState = () => pastStates[guess % pastStates.length]
        const uncachedStore = new AggregateStore<Sum>({ store, initialState: () => ({ total: 0, ids: [] }), evolve, guessState })
        await uncachedStore.handle('sum', addOne(ids[event]), { mayGuess: true, verifyAuthor: false })
        pastStates.push(await uncachedStore.load('sum'))
      }
      const expectedIds = [...new Set(commands.map(({ event }) => ids[event]))]
      expect((await collect(store.readStream('sum'))).map(({ id }) => id)).toEqual(expectedIds)
      expect(pastStates.at(-1)).toEqual(expect.objectContaining({ state: { total: expectedIds.length, ids: expectedIds } }))
    })
    await fc.assert(property, { numRuns: scaleCaseCount(500) })
  })
})
