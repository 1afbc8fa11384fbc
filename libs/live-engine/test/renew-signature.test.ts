import { expect, it } from 'vitest'
import { signCallback } from '#live-engine'
import { renewExpiredSignature } from '../src/callbacks/renew-signature.js'

const buildQuery = (token: string, time: number) => `a=b+c%20&%73IGN=${signCallback(token, time)}&&requesttime=${time}&DeSign=1&flag`
const query = buildQuery('old', 1_000)

it.each([
  ['the token of the original during a rotation', true, ['new', 'old'], 'old'],
  ['the current token once the original one is gone', true, ['newest', 'new'], 'newest'],
  ['the matching token if an older release stored the callback', undefined, ['new', 'old'], 'old'],
])('signs with %s, and keeps the other bytes', (_, isVerified, tokens, token) => {
  expect(renewExpiredSignature({ query, isVerified }, tokens, 1_030_001)).toBe(buildQuery(token, 1_030))
})

it.each([
  ['is exactly 30 s old', { query, isVerified: true }, ['old'], 1_030_000],
  ['was accepted without a check', { query, isVerified: false }, ['old'], 2_000_000],
  ['is from an older release and matches no token', { query }, ['new'], 2_000_000],
  ['has a time but no signature', { query: 'RequestTime=1000' }, ['old'], 2_000_000],
  ['has neither', { query: 'a=b' }, ['old'], 2_000_000],
  ['has outlived all tokens', { query, isVerified: true }, [], 2_000_000],
])('does not sign a callback that %s', (_, request, tokens, now) => {
  expect(renewExpiredSignature(request, tokens, now)).toBeUndefined()
})
