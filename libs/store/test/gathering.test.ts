import { expect, it } from 'vitest'
import { createGathering } from '../src/turns.js'

/** Work that ends when it is told to, and what it was given. */
const slowWork = () => {
  const given: string[][] = []
  const ends: PromiseWithResolvers<readonly string[]>[] = []
  const ask = createGathering<string, string>((key, items) => {
    given.push([key, ...items])
    ends.push(Promise.withResolvers())
    return ends.at(-1)!.promise
  })
  return { ask, given, ends }
}

it('given work under way for a key, then what comes meanwhile is done together in the next turn, and each gets its own answer', async () => {
  const { ask, given, ends } = slowWork()
  const first = ask('a', '1')
  const others = [ask('a', '2'), ask('a', '3')]
  const ofAnotherKey = ask('b', '4')
  ends[0]!.resolve(['one'])
  ends[1]!.resolve(['four'])
  expect([await first, await ofAnotherKey]).toEqual(['one', 'four'])
  ends[2]!.resolve(['two', 'three'])
  expect(await Promise.all(others)).toEqual(['two', 'three'])
  expect(given).toEqual([
    ['a', '1'],
    ['b', '4'],
    ['a', '2', '3'],
  ])
})

it('given a failure, then it is that of all who were together, and the next turn goes on', async () => {
  const { ask, ends } = slowWork()
  const first = ask('a', '1')
  const both = Promise.allSettled([ask('a', '2'), ask('a', '3')])
  ends[0]!.resolve(['one'])
  await first
  ends[1]!.reject(new Error('disk'))
  expect((await both).map(({ status }) => status)).toEqual(['rejected', 'rejected'])
  const next = ask('a', '4')
  ends[2]!.resolve(['four'])
  expect(await next).toBe('four')
})
