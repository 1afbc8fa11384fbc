import { expect, it } from 'vitest'
import { findLossOutage, isCallbackOutage } from '../../../src/callbacks/monitoring/callback-outage.js'

it.each([
  ['an idle application', 0, 0, false, false],
  ['one loss among many callbacks', 1, 155, false, false],
  ['one loss that was found a moment ago', 1, 155, true, false],
  ['one loss that another callback followed', 1, 2, false, false],
  ['a few losses in a busy hour', 10, 5_000, false, false],
  ['a steady share of losses', 20, 155, false, true],
  ['the first losses after callbacks stop', 3, 5_000, true, true],
  ['silence since a loss more than an hour ago', 0, 0, true, true],
])('classifies %s', (_, lost, received, isSilent, isOutage) => {
  expect(isCallbackOutage({ lost, received, isSilent })).toBe(isOutage)
})

it.each([
  ['one loss in a quiet night', { lost: 1, received: 0, seenAt: 90, lastCallbackAt: 50, now: 100 }, undefined],
  ['losses in silence', { lost: 3, received: 500, seenAt: 90, lastCallbackAt: 50, now: 100 }, 50],
  ['losses that were found just after callbacks resumed', { lost: 3, received: 500, seenAt: 70, lastCallbackAt: 99, now: 100 }, 70],
  ['a large share of losses among callbacks', { lost: 30, received: 500, seenAt: 90, lastCallbackAt: 101, now: 101 }, 90],
  ['old losses after the traffic has fallen', { lost: 3, received: 10, seenAt: 90, lastCallbackAt: 101, now: 150 }, undefined],
])('finds the start of an outage, if any, for %s', (_, { lost, received, seenAt, lastCallbackAt, now }, from) => {
  const minute = 60_000
  const losses = Array.from({ length: lost }, () => ({ from: seenAt * minute, to: 100 * minute }))
  expect(findLossOutage({ losses, received, lastCallbackAt: lastCallbackAt * minute, now: now * minute })?.from).toBe(from && from * minute)
})
