import { Writable } from 'node:stream'
import { describe, expect, it } from 'vitest'
import { createProgressReporter } from '../src/common/progress.js'

/** Creates a fake standard error stream that may or may not be a terminal. */
const createOutput = (isTTY: boolean) => {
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

describe('the progress indicator', () => {
  it('shows a bar that reaches 100% on a terminal', async () => {
    const { stream, text } = createOutput(true)
    await createProgressReporter(stream)('Copying', 2_000, async (advance) => {
      for (let n = 0; n < 2_000; n += 500) {
        advance(500)
      }
    })
    expect(text()).toMatch(/Copying\s+\[.*\] 0% \| 0 of 2000 events/)
    expect(text()).toMatch(/Copying\s+\[[^-\]]+\] 100% \| 2000 of 2000 events/)
  })

  it('shows a counter on a terminal if the total is unknown', async () => {
    const { stream, text } = createOutput(true)
    await createProgressReporter(stream)('Counting', undefined, async (advance) => advance(3))
    expect(text()).toMatch(/Counting\s+3 events/)
    expect(text()).not.toMatch(/NaN|%/)
  })

  it('prints one plain line per step if the output is not a terminal', async () => {
    const { stream, text } = createOutput(false)
    const runWithProgress = createProgressReporter(stream)
    await runWithProgress('Counting', undefined, async (advance) => advance())
    await runWithProgress('Copying', 3, async (advance) => advance(2))
    expect(text()).toMatch(/^Counting: 1 events, [\d.]+\/s\nCopying: 2 of 3 events, [\d.]+\/s\n$/)
  })
})
