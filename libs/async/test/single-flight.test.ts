import { expect, it, vi } from 'vitest'
import { Deadline, Mutex, singleFlight } from '../src/index.js'

it('singleFlight shares a call until it has ended, also if it fails', async () => {
  const load = vi.fn<() => Promise<string>>().mockRejectedValueOnce(new Error('first')).mockResolvedValue('second')
  const run = singleFlight(load)

  expect(await Promise.allSettled([run(), run()])).toMatchObject([{ status: 'rejected' }, { status: 'rejected' }])
  expect([await run(), load.mock.calls.length]).toEqual(['second', 2])
})

it.each([
  [undefined, 1],
  [{ maxSharedMs: 1_000 }, 2],
])('singleFlight with the options %o makes %i calls while the first one hangs', (options, callCount) => {
  using clock = vi.spyOn(performance, 'now').mockReturnValue(0)
  const load = vi.fn<() => Promise<void>>(() => new Promise(() => undefined))
  const run = singleFlight(load, options)

  void run()
  clock.mockReturnValue(1_001)
  void run()

  expect(load).toHaveBeenCalledTimes(callCount)
})

it('a Mutex runs its tasks one after another', async () => {
  const mutex = new Mutex()
  const steps: string[] = []
  const run = (name: string) =>
    mutex.runExclusive(async () => {
      steps.push(`${name} begins`)
      await Promise.resolve()
      steps.push(`${name} ends`)
    })

  await Promise.all([run('a'), run('b')])

  expect(steps).toEqual(['a begins', 'a ends', 'b begins', 'b ends'])
})

it('a Deadline leaves later waits only the remaining time', () => {
  using clock = vi.spyOn(performance, 'now').mockReturnValue(0)
  const deadline = new Deadline(5_000)
  const readAt = (time: number) => {
    clock.mockReturnValue(time)
    return [deadline.remainingMs, deadline.hasPassed]
  }

  expect([readAt(2_000), readAt(6_000)]).toEqual([
    [3_000, false],
    [1, true],
  ])
})
