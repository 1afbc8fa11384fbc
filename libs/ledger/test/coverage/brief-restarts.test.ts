import { expect, it } from 'vitest'
import { isBriefRestart } from '#room'
import { simulate } from './simulate-instances.js'

it.each([
  ['the same socket', '41', '41', true],
  ['a proxy', undefined, undefined, true],
  ['a socket that was closed in between', '41', '57', false],
  ['a socket that only the second run had', undefined, '41', false],
  ['a socket that only the first run had', '41', undefined, false],
])('knows whether %s held the callbacks of a restart', async (_, before, after, isBrief) => {
  const { start, pass } = simulate()
  const first = await start('a', false, 0, before)
  await pass(100)
  await first.stop()
  await pass(5)

  const { coverage } = await start('a', false, 0, after)

  expect((await coverage.read()).gaps.map(isBriefRestart)).toEqual([isBrief])
})
