import { expect, it } from 'vitest'
import { createKeyedBatcher } from '../src/index.js'

/** Creates a batcher that records its batches. Each batch stays pending until the test resolves or rejects its entry in `outcomes`. */
const createManualBatcher = () => {
  const batches: string[][] = []
  const outcomes: PromiseWithResolvers<readonly string[]>[] = []
  const submit = createKeyedBatcher<string, string>((key, items) => {
    batches.push([key, ...items])
    outcomes.push(Promise.withResolvers())
    return outcomes.at(-1)!.promise
  })
  return { submit, batches, outcomes }
}

it('batches items that arrive while a batch with the same key is running, and gives each caller its own result', async () => {
  const { submit, batches, outcomes } = createManualBatcher()
  const first = submit('a', '1')
  const queuedResults = [submit('a', '2'), submit('a', '3')]
  const otherKeyResult = submit('b', '4')
  outcomes[0]!.resolve(['one'])
  outcomes[1]!.resolve(['four'])
  expect([await first, await otherKeyResult]).toEqual(['one', 'four'])
  outcomes[2]!.resolve(['two', 'three'])
  expect(await Promise.all(queuedResults)).toEqual(['two', 'three'])
  expect(batches).toEqual([
    ['a', '1'],
    ['b', '4'],
    ['a', '2', '3'],
  ])
})

it('rejects every call in a failed batch, and still runs the next batch', async () => {
  const { submit, outcomes } = createManualBatcher()
  const first = submit('a', '1')
  const batchResults = Promise.allSettled([submit('a', '2'), submit('a', '3')])
  outcomes[0]!.resolve(['one'])
  await first
  outcomes[1]!.reject(new Error('disk'))
  expect((await batchResults).map(({ status }) => status)).toEqual(['rejected', 'rejected'])
  const next = submit('a', '4')
  outcomes[2]!.resolve(['four'])
  expect(await next).toBe('four')
})
