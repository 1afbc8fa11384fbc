import { expect, it } from 'vitest'
import { isCallbackOutage } from '../src/callbacks/callback-outage.js'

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
