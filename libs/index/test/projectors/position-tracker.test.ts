import { expect, it, vi } from 'vitest'
import { createPositionTracker } from '../../src/projectors/position-tracker.js'

it('asks for another read after progress that falls short of a waiting caller, and at no other time', async () => {
  const wake = vi.fn<() => void>()
  const tracker = createPositionTracker(0n, wake)
  const reached = tracker.waitFor(9n)

  const wakeCounts = [0n, 5n, 5n, 9n, 12n].map((position) => {
    tracker.set(position)
    return wake.mock.calls.length
  })

  expect(wakeCounts).toEqual([1, 2, 2, 2, 2])
  expect(await reached).toBe(true)
})
