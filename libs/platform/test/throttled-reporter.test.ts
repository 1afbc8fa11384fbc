import { expect, it } from 'vitest'
import { createThrottledReporter } from '../src/index.js'

it('given many of one reason, then it is told at once, and a minute later how many there were', () => {
  let now = 0
  const told: unknown[] = []
  const tell = createThrottledReporter(
    (...line) => void told.push(line),
    () => now,
  )
  for (let i = 0; i < 100; i += 1) {
    tell('expired', `192.0.2.${i}`)
  }
  tell('malformed', '192.0.2.1')
  now = 60_000
  tell('expired', '192.0.2.200')
  expect(told).toEqual([
    ['expired', '192.0.2.0', 1],
    ['malformed', '192.0.2.1', 1],
    ['expired', '192.0.2.200', 100],
  ])
})
