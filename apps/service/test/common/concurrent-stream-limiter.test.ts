import { expect, it } from 'vitest'
import { ConcurrentStreamLimiter } from '../../src/common/streaming/concurrent-stream-limiter.js'

it('rejects with 429 when a credential reaches its limit, and with 503 when all slots are in use', () => {
  const limiter = new ConcurrentStreamLimiter({ subject: 'open streams', maxTotal: 3, maxPerCredential: 2, retryAfterSeconds: 10 })
  const [ann, ben] = (['ann', 'ben'] as const).map((id) => ({ kind: 'apiKey' as const, id }))
  const release = limiter.acquire(ann)
  limiter.acquire({ ...ann!, onBehalfOf: 'eve' })
  expect(() => limiter.acquire(ann)).toThrow(
    expect.objectContaining({ status: 429, message: 'Too many open streams for this credential (limit: 2).' }),
  )
  limiter.acquire(ben)
  expect(() => limiter.acquire(ben)).toThrow(expect.objectContaining({ status: 503 }))
  release()
  expect(limiter.inFlight).toBe(2)
  limiter.acquire(ann)
  expect(limiter.inFlight).toBe(3)
})
