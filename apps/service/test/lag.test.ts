import { describe, expect, it } from 'vitest'
import { calculateLag } from '../src/common/lag.js'
import { ReadConsistencyService } from '../src/infrastructure/read-consistency.service.js'

describe('calculateLag', () => {
  it.each([
    [{ position: 7n, head: 7n, caughtUp: true }, 0],
    [{ position: 3n, head: 7n, caughtUp: false }, 4],
    [{ position: -1n, head: 7n, caughtUp: false }, 8],
    // The last events in the log may be irrelevant to this reader.
    [{ position: 3n, head: 7n, caughtUp: true }, 0],
    [{ position: 9n, head: 7n, caughtUp: false }, 0],
  ])('converts the progress %o to a lag of %i', (state, lag) => expect(calculateLag(state)).toBe(lag))
})

describe('the indexLag field of list responses', () => {
  it.each([
    ['is up to date', { position: 7n, caughtUp: true }, {}],
    ["is missing this instance's writes", { position: 5n, caughtUp: true }, { indexLag: 4 }],
    ['is being rebuilt', { position: -1n, caughtUp: false }, { indexLag: 10 }],
  ])('has the correct value when the room index %s (status %o, expected %o)', async (_, status, expected) => {
    const [store, ledger, roomIndex] = [{ head: async () => 9n }, { lastWrittenPosition: () => 7n }, { status: () => status }] as never[]
    expect(await new ReadConsistencyService(store!, ledger!, roomIndex!, {} as never).indexLag()).toEqual(expected)
  })
})
