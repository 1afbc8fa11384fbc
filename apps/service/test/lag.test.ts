import { describe, expect, it } from 'vitest'
import { calculateLag } from '../src/common/lag.js'
import { ReadConsistencyService } from '../src/infrastructure/read-consistency.service.js'

describe('lag', () => {
  it.each([
    [{ position: 7n, head: 7n, caughtUp: true }, 0],
    [{ position: 3n, head: 7n, caughtUp: false }, 4],
    [{ position: -1n, head: 7n, caughtUp: false }, 8],
    // What is last in the log may be none of its business.
    [{ position: 3n, head: 7n, caughtUp: true }, 0],
    [{ position: 9n, head: 7n, caughtUp: false }, 0],
  ])('of %o is %i', (state, lag) => expect(calculateLag(state)).toBe(lag))
})

describe('the lag that answers out of the search index tell of', () => {
  it.each([
    ['is up to date', { position: 7n, caughtUp: true }, {}],
    ['lacks what this instance wrote', { position: 5n, caughtUp: true }, { indexLag: 4 }],
    ['is rebuilt', { position: -1n, caughtUp: false }, { indexLag: 10 }],
  ])('given an index that %s, then it is %o → %o', async (_, status, told) => {
    const [store, ledger, roomIndex] = [{ head: async () => 9n }, { newest: () => 7n }, { status: () => status }] as never[]
    expect(await new ReadConsistencyService(store!, ledger!, roomIndex!).indexLag()).toEqual(told)
  })
})
