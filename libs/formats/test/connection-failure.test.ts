import { expect, it } from 'vitest'
import { describeConnectionFailure } from '#formats'

it.each([
  ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'certificate lacks its intermediate'],
  ['CERT_HAS_EXPIRED', 'certificate has expired'],
  ['CERT_REVOKED', 'certificate was not accepted'],
  ['ERR_SSL_WRONG_VERSION_NUMBER', 'does not use TLS'],
  ['ENOTFOUND', 'could not be resolved'],
  ['ECONNREFUSED', 'was refused'],
])('explains %s, and keeps the code', (code, words) => {
  expect(describeConnectionFailure(code)).toMatch(new RegExp(`${words}.*: ${code}$`))
})

it('invents no cause for an unknown code', () => {
  expect(describeConnectionFailure('TimeoutError')).toBe('TimeoutError')
})
