import { expect, it } from 'vitest'
import { waitForEndOfIteration } from '../src/index.js'

it('runs each step for all waiting callers before the next step, in every iteration', async () => {
  for (let iteration = 0; iteration < 2; iteration += 1) {
    const steps: string[] = []
    const run = async (name: string): Promise<void> => {
      await waitForEndOfIteration()
      steps.push(`parse ${name}`)
      await Promise.resolve()
      steps.push(`append ${name}`)
    }
    setImmediate(() => steps.push('earlier work'))

    await Promise.all([run('a'), run('b')])

    expect(steps).toEqual(['earlier work', 'parse a', 'parse b', 'append a', 'append b'])
  }
})
