import { expect, it } from 'vitest'
import { callbackCommands } from '#live-engine'
import { findCurrentOutage } from '../../src/coverage/arrival/current-outage.js'

const now = 1_000_000
const period = { from: now - 20_000, to: now - 10_000 }
const outage = { ...period, part: `command:${callbackCommands.destroyed}`, problem: 'commands-missing', detectedAt: now, status: 'open' }
const rejection = { ...period, cause: 'rejecting' }

it.each([
  ['has ended', { status: 'ended' }],
  ['was withdrawn', { status: 'withdrawn' }],
  ['concerns a command that is not essential', { part: `command:${callbackCommands.metadataDeleted}` }],
])('reports an outage unless it %s', (_, change) => {
  expect(findCurrentOutage([outage], [], {}, now)?.problem).toBe('commands-missing')
  expect(findCurrentOutage([{ ...outage, ...change }], [], {}, now)).toBeUndefined()
})

it.each([
  ['it has another cause', { cause: 'declared' }, {}],
  ['it is dated in the future', { from: now + 1, to: now + 2 }, {}],
  ['it ended five minutes ago', { from: 0, to: now - 300_000 }, {}],
  ['a callback was accepted since', {}, { delivery: period.to }],
])('reports a gap as a current rejection unless %s', (_, change, evidence) => {
  expect(findCurrentOutage([], [rejection], {}, now)?.problem).toBe('rejecting')
  expect(findCurrentOutage([], [{ ...rejection, ...change }], evidence, now)).toBeUndefined()
})
