import { expect, it } from 'vitest'
import { mayBeReplay } from '../../src/coverage/signatures.js'

const signedAt = Date.parse('2026-03-26T12:00:00Z')
const minute = 60_000
const refusal = { from: signedAt + 5 * minute, to: signedAt + 6 * minute, runId: 'current', signedAt }
const runs = [{ id: 'current', instance: 'a', host: 'a', startedAt: signedAt + 4 * minute, until: refusal.to, signedRange: [] }]

it.each([
  ['restored', 0, true],
  ['instance-silent', 0, true],
  ['restored', 3 * minute, false],
  ['not-running', 0, false],
])('takes a signature for a possible replay only if its record may be lost: %s, %i ms later', (cause, offsetMs, expected) => {
  const gap = { from: signedAt - minute + offsetMs, to: signedAt + minute + offsetMs, cause }
  expect(mayBeReplay(refusal, runs, [gap])).toBe(expected)
})
