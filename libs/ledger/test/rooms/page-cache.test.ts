import { describe, expect, it } from 'vitest'
import type { SerializedJson } from '#formats'
import { CacheInvalidation } from '#store'
import { createPageCache } from '../../src/rooms/page-cache.js'

describe('the page cache', () => {
  const setUp = (revision = 3) => {
    const room = { revision, read: 0 }
    const cache = createPageCache()
    const getPage = (query: object = {}) =>
      cache.getOrLoad(['history', query], room.revision, async () => {
        room.read += 1
        return { items: [room.revision, query] }
      })
    return { room, getPage }
  }

  it('serves the same query from the cache until the room changes', async () => {
    const { room, getPage } = setUp()
    expect([await getPage(), await getPage(), room.read]).toEqual([{ text: '{"items":[3,{}]}' }, { text: '{"items":[3,{}]}' }, 1])
    await getPage({ limit: 1 })
    expect(room.read).toBe(2)
    room.revision = 4
    expect(await getPage()).toEqual({ text: '{"items":[4,{}]}' })
  })

  it.each([3, 50_000])('loads a page only once for concurrent requests when the room has %i events', async (revision) => {
    const { room, getPage } = setUp(revision)
    await Promise.all(Array.from({ length: 9 }, () => getPage()))
    expect(room.read).toBe(1)
  })

  it('produces the same output as JSON.stringify for a very long list', async () => {
    const page = { items: Array.from({ length: 1_200 }, (_, index) => ({ to: `主播-${index}` })), gaps: [], nextCursor: null }
    const serialized = await createPageCache().getOrLoad([], 1, async () => page)
    expect(Buffer.from((serialized as SerializedJson<unknown>).text).toString()).toBe(JSON.stringify(page))
  })

  it('does not cache an error result', async () => {
    const cache = createPageCache()
    expect(await cache.getOrLoad([], 1, async () => ({ refused: 'not-caught-up' }))).toEqual({ refused: 'not-caught-up' })
    expect(await cache.getOrLoad([], 1, async () => ({ items: [1] }))).toEqual({ text: '{"items":[1]}' })
  })
})

describe('clearing the page cache', () => {
  it('forces a page to be reloaded even if its source data has the same version', async () => {
    const invalidation = new CacheInvalidation()
    const cache = createPageCache(invalidation)
    await cache.getOrLoad([], 1, async () => ({ owner: 'ann' }))
    invalidation.invalidate(['room-a'])
    expect(await cache.getOrLoad([], 1, async () => ({ owner: 'carla' }))).toEqual({ text: '{"owner":"carla"}' })
  })

  it('discards a page that was still loading when the cache was cleared', async () => {
    const invalidation = new CacheInvalidation()
    const cache = createPageCache(invalidation)
    const slowRead = Promise.withResolvers<{ owner: string }>()
    const reads = [slowRead.promise]
    const read = async () => reads.pop() ?? { owner: 'carla' }
    const before = cache.getOrLoad([], 1, read)
    invalidation.invalidate(['room-a'])
    const after = cache.getOrLoad([], 1, read)
    slowRead.resolve({ owner: 'ann' })
    const page = { text: '{"owner":"carla"}' }
    expect([await before, await after, await cache.getOrLoad([], 1, read)]).toEqual([page, page, page])
  })
})

describe('the page cache after the server has removed events', () => {
  it("reloads a page even though the room's revision is unchanged", async () => {
    const invalidation = new CacheInvalidation()
    const cache = createPageCache(invalidation)
    await cache.getOrLoad(['history'], 1, async () => ({ items: ['old', 'new'] }), 'room-a')

    invalidation.invalidate(['room-a'])

    const page = await cache.getOrLoad(['history'], 1, async () => ({ items: ['new'] }), 'room-a')
    expect('text' in page && String(page.text)).toBe('{"items":["new"]}')
  })
})
