import { describe, expect, it } from 'vitest'
import { createPageCache } from '../../src/reading/page-cache.js'

describe('pages of a room that were read', () => {
  const open = (revision = 3) => {
    const room = { revision, read: 0 }
    const pages = createPageCache()
    const ask = (query: object = {}) =>
      pages.getOrLoad(['history', query], room.revision, async () => {
        room.read += 1
        return { items: [room.revision, query] }
      })
    return { room, ask }
  }

  it('given the same question, then it is answered again until something is recorded of the room', async () => {
    const { room, ask } = open()
    expect([await ask(), await ask(), room.read]).toEqual([{ text: '{"items":[3,{}]}' }, { text: '{"items":[3,{}]}' }, 1])
    await ask({ limit: 1 })
    expect(room.read).toBe(2)
    room.revision = 4
    expect(await ask()).toEqual({ text: '{"items":[4,{}]}' })
  })

  it.each([3, 50_000])('given a room of %i events, when several ask at once, then the page is worked out once', async (revision) => {
    const { room, ask } = open(revision)
    await Promise.all(Array.from({ length: 9 }, () => ask()))
    expect(room.read).toBe(1)
  })

  it('given a refusal, then the next one who asks may get an answer', async () => {
    const pages = createPageCache()
    expect(await pages.getOrLoad([], 1, async () => ({ refused: 'not-caught-up' }))).toEqual({ refused: 'not-caught-up' })
    expect(await pages.getOrLoad([], 1, async () => ({ items: [1] }))).toEqual({ text: '{"items":[1]}' })
  })
})

describe('clearing the page cache', () => {
  it('reloads a page whose version has not changed', async () => {
    const pages = createPageCache()
    await pages.getOrLoad([], 1, async () => ({ owner: 'ann' }))
    pages.clear()
    expect(await pages.getOrLoad([], 1, async () => ({ owner: 'carla' }))).toEqual({ text: '{"owner":"carla"}' })
  })

  it('does not return, share, or cache the result of a load that was in flight', async () => {
    const pages = createPageCache()
    const slowRead = Promise.withResolvers<{ owner: string }>()
    const reads = [slowRead.promise]
    const read = async () => reads.pop() ?? { owner: 'carla' }
    const before = pages.getOrLoad([], 1, read)
    pages.clear()
    const after = pages.getOrLoad([], 1, read)
    slowRead.resolve({ owner: 'ann' })
    const page = { text: '{"owner":"carla"}' }
    expect([await before, await after, await pages.getOrLoad([], 1, read)]).toEqual([page, page, page])
  })
})
