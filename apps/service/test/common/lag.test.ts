import { describe, expect, it, vi } from 'vitest'
import { calculateLag } from '../../src/common/lag.js'
import { ReadConsistencyService } from '../../src/infrastructure/read-consistency.service.js'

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

describe("a list whose index does not reach this instance's writes", () => {
  it.each([
    [500, undefined],
    [3000, 3000],
  ])('waits %i ms and then reports its lag, if ownWritesWaitMs is %s', async (expectedMs, ownWritesWaitMs) => {
    using _clock = vi.spyOn(performance, 'now').mockReturnValue(0)
    const waitFor = vi.fn<() => Promise<boolean>>(async () => false)
    const service = new ReadConsistencyService(
      { head: async () => 9n },
      { lastWrittenPosition: () => 7n },
      { status: () => ({ position: 5n, caughtUp: true }), position: () => 5n, waitFor },
      {},
      { backlog: { waiting: 0 } },
      ownWritesWaitMs,
    )

    const read = await service.beginRead({ readsIndex: true, content: 'records' })

    expect(waitFor).toHaveBeenCalledExactlyOnceWith(7n, expectedMs)
    expect(read.getLag()).toBe(4)
  })
})
