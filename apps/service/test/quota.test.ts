import { expect, it } from 'vitest'
import { createQuota } from '../src/http/quota.js'

it('given a credential that has its share, then 429, and others go on until all places are taken', () => {
  const quota = createQuota({ what: 'streams open', max: 3, maxEach: 2, retryAfter: 10 })
  const [ann, ben] = (['ann', 'ben'] as const).map((id) => ({ kind: 'apiKey' as const, id }))
  const leave = quota.take(ann)
  quota.take({ ...ann!, onBehalfOf: 'eve' })
  expect(() => quota.take(ann)).toThrow(expect.objectContaining({ status: 429, message: 'One credential may have 2 streams open.' }))
  quota.take(ben)
  expect(() => quota.take(ben)).toThrow(expect.objectContaining({ status: 503 }))
  leave()
  expect(quota.open()).toBe(2)
  quota.take(ann)
  expect(quota.open()).toBe(3)
})
