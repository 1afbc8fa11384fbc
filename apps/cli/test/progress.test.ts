import { Writable } from 'node:stream'
import { describe, expect, it } from 'vitest'
import { createProgressReporter } from '../src/progress.js'

/** Standard error, with or without a terminal behind it. */
const output = (isTTY: boolean) => {
  let text = ''
  const stream = new Writable({
    write: (chunk: Buffer, _, done) => {
      text += chunk.toString()
      done()
    },
  })
  const terminal = { isTTY, columns: 120, cursorTo: () => true, clearLine: () => true, moveCursor: () => true }
  return { stream: Object.assign(stream, terminal) as unknown as NodeJS.WriteStream, text: () => text }
}

describe('progress', () => {
  it('given a terminal, then it shows a bar that ends full', async () => {
    const { stream, text } = output(true)
    await createProgressReporter(stream)('Copying', 2_000, async (advance) => {
      for (let n = 0; n < 2_000; n += 500) {
        advance(500)
      }
    })
    expect(text()).toMatch(/Copying\s+\[.*\] 0% \| 0 of 2000 events/)
    expect(text()).toMatch(/Copying\s+\[[^-\]]+\] 100% \| 2000 of 2000 events/)
  })

  it('given a terminal and no known total, then it counts', async () => {
    const { stream, text } = output(true)
    await createProgressReporter(stream)('Counting', undefined, async (advance) => advance(3))
    expect(text()).toMatch(/Counting\s+3 events/)
    expect(text()).not.toMatch(/NaN|%/)
  })

  it('given no terminal, then each step ends in one plain line', async () => {
    const { stream, text } = output(false)
    const inStep = createProgressReporter(stream)
    await inStep('Counting', undefined, async (advance) => advance())
    await inStep('Copying', 3, async (advance) => advance(2))
    expect(text()).toMatch(/^Counting: 1 events, \d+\/s\nCopying: 2 of 3 events, \d+\/s\n$/)
  })
})
