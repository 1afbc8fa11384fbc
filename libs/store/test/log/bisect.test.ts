import { expect, it } from 'vitest'
import { bisectStream } from '../../src/index.js'
import { createMemoryStore } from '../support/memory-store.js'

it('finds the target revision by binary search, whatever the length of the stream', async () => {
  for (let length = 0; length <= 9; length += 1) {
    const store = createMemoryStore()
    const events = Array.from({ length }, (_, n) => ({ id: `e${n}`, type: 'T', data: {}, metadata: {} }))
    if (length > 0) {
      await store.append('s', events, 'noStream')
    }
    for (let target = 0; target <= length; target += 1) {
      expect(await bisectStream(store, 's', ({ revision }) => revision < target)).toBe(target)
    }
  }
})
