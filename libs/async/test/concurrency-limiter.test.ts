import { assert, expect, it } from 'vitest'
import { ConcurrencyLimiter, type ConcurrencySlot } from '../src/index.js'

const acquire = (limiter: ConcurrencyLimiter, request?: { key?: string; weight?: number }): ConcurrencySlot => {
  const slot = limiter.tryAcquire(request)
  assert(slot.acquired)
  return slot
}

it('enforces the per-key and total limits, and reports which limit was reached', () => {
  const limiter = new ConcurrencyLimiter({ maxTotal: 3, maxPerKey: 2 })
  const first = acquire(limiter, { key: 'ann' })
  acquire(limiter, { key: 'ann' })
  acquire(limiter, { key: 'ben' })
  expect(limiter.tryAcquire({ key: 'ann' })).toEqual({ acquired: false, limit: 'maxPerKey' })
  expect(limiter.tryAcquire({ key: 'ben' })).toEqual({ acquired: false, limit: 'maxTotal' })
  expect(limiter.inFlight).toBe(3)
  first.release()
  expect(limiter.tryAcquire({ key: 'ann' }).acquired).toBe(true)
})

it('rejects work that would exceed the total weight limit', () => {
  const limiter = new ConcurrencyLimiter({ maxWeight: 10 })
  const first = acquire(limiter, { weight: 6 })
  acquire(limiter, { weight: 4 })
  expect(limiter.tryAcquire({ weight: 1 })).toEqual({ acquired: false, limit: 'maxWeight' })
  first.release()
  expect(limiter.tryAcquire({ weight: 6 }).acquired).toBe(true)
})

it('allows a single task to exceed the weight limit when nothing else is running', () => {
  const limiter = new ConcurrencyLimiter({ maxWeight: 10 })
  expect(limiter.tryAcquire({ weight: 50 }).acquired).toBe(true)
  expect(limiter.tryAcquire().acquired).toBe(false)
})

it('frees a slot only once, even if it is released twice', async () => {
  const limiter = new ConcurrencyLimiter({})
  const slot = acquire(limiter)
  acquire(limiter)
  slot.release()
  slot.release()
  await slot.holdDuring(Promise.resolve())
  expect(limiter.inFlight).toBe(1)
})

it('does not free a slot until its task has finished, even if release() was called earlier', async () => {
  const limiter = new ConcurrencyLimiter({ maxTotal: 1 })
  const slot = acquire(limiter)
  const task = Promise.withResolvers<void>()
  const result = slot.holdDuring(task.promise)
  slot.release()
  expect(limiter.inFlight).toBe(1)
  task.reject(new Error('disk full'))
  await expect(result).rejects.toThrow('disk full')
  expect(limiter.inFlight).toBe(0)
})

it('does not free a slot until it is released, even if its work has finished', async () => {
  const limiter = new ConcurrencyLimiter({ maxTotal: 1 })
  const slot = acquire(limiter)
  expect(await slot.holdDuring(Promise.resolve('done'))).toBe('done')
  expect(limiter.inFlight).toBe(1)
  slot.release()
  expect(limiter.inFlight).toBe(0)
})
