import { expect, it } from 'vitest'
import { createThrottledReporter } from '../../src/index.js'

it('reports the first occurrence of a problem immediately, and the number of repeats a minute later', () => {
  let now = 0
  const reports: unknown[] = []
  const record = createThrottledReporter(
    (...line) => void reports.push(line),
    () => now,
  )
  for (let i = 0; i < 100; i += 1) {
    record('expired', `192.0.2.${i}`)
  }
  record('malformed', '192.0.2.1')
  now = 60_000
  record('expired', '192.0.2.200')
  expect(reports).toEqual([
    ['expired', '192.0.2.0', 1],
    ['malformed', '192.0.2.1', 1],
    ['expired', '192.0.2.200', 100],
  ])
})
