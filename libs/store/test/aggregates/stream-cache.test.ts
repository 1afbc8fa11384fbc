import { describe, expect, it } from 'vitest'
import { CacheInvalidation, StreamCache } from '#store'

const setUp = () => {
  const invalidation = new CacheInvalidation()
  const cache = new StreamCache<string>({ invalidation, maxSize: 10, sizeOf: () => 1 })
  const put = (stream: string | undefined, version = cache.version) => cache.set(stream ?? 'list', 'value', { stream, version })
  const listCached = () => ['a', 'b', 'list'].filter((key) => cache.get(key))
  return { invalidation, put, listCached }
}

describe('a stream cache', () => {
  it.each([
    [['a'], ['b']],
    [['other'], ['a', 'b']],
    ['all', []],
  ])('after an invalidation of %j, still returns %j', (streams, expected) => {
    const { invalidation, put, listCached } = setUp()
    for (const stream of ['a', 'b', undefined]) {
      put(stream)
    }
    invalidation.invalidate(streams)
    expect(listCached()).toEqual(expected)
  })

  it('ignores a value whose own stream was invalidated while it loaded', () => {
    const { invalidation, put, listCached } = setUp()
    const { version } = invalidation
    invalidation.invalidate(['a'])
    put('a', version)
    put('b', version)
    expect(listCached()).toEqual(['b'])
  })

  it('keeps a stream invalidated after more streams were invalidated than it tracks', () => {
    const { invalidation, put, listCached } = setUp()
    put('a')
    invalidation.invalidate(['a'])
    invalidation.invalidate(Array.from({ length: 20_000 }, (_, n) => `room-${n}`))
    put('b')
    expect(listCached()).toEqual(['b'])
  })
})
