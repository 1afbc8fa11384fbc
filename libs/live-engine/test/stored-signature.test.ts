import { expect, it } from 'vitest'
import { omitSignature, signCallback, signForForwarding } from '#live-engine'
import { renewExpiredSignature } from '../src/callbacks/renew-signature.js'

const buildQuery = (token: string, time: number): string => `SdkAppid=1&SIGN=${signCallback(token, time)}&a=%20+b&requestTime=${time}`
const query = buildQuery('old', 1_000)
const headers = { 'X-Original-URL': `/callbacks/live?${query}`, Accept: '*/*' }
const stored = omitSignature({ query, headers, isVerified: true })

it('stores no verified signature, and forwards the original bytes', () => {
  expect(JSON.stringify(stored)).not.toContain(signCallback('old', 1_000))
  expect(signForForwarding(stored, ['new', 'old'], 1_001_000)).toEqual({ query, headers })
})

it.each([
  ['its own token when it is late', ['new', 'old'], 1_040_000, buildQuery('old', 1_040)],
  ['the current token when its own is gone', ['new'], 1_001_000, buildQuery('new', 1_000)],
])('signs a stored callback with %s', (_, tokens, now, expected) => {
  expect(signForForwarding(stored, tokens, now).query).toBe(expected)
})

it('keeps a signature that the ledger cannot compute, and signs no placeholder that an unverified sender made up', () => {
  const unverified = { query, headers, isVerified: false }
  expect(omitSignature(unverified)).toEqual(unverified)
  expect(signForForwarding({ ...stored, isVerified: false }, ['old'], 1_001_000).query).toBe(stored.query)
})

it('looks expired to a forwarder that knows no placeholder', () => {
  expect(renewExpiredSignature(stored, ['old'], 1_001_000)).toBe(buildQuery('old', 1_001))
})
