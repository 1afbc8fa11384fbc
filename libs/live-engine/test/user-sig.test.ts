import { deflateSync, inflateSync } from 'node:zlib'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { readUserSig, signUserSig, verifyUserSig } from '#live-engine/wire'
import { scaleCaseCount } from '../../../test/support/runner/random-cases.js'

const secretKey = '00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff'
const claims = { sdkAppId: 1400000000, identifier: 'administrator', time: 1700000000, expire: 86400 }
const signedAtMs = claims.time * 1000

const inflate = (userSig: string): string =>
  inflateSync(Buffer.from(userSig.replaceAll('*', '+').replaceAll('-', '/').replaceAll('_', '='), 'base64')).toString()
const pack = (content: unknown): string =>
  deflateSync(JSON.stringify(content)).toString('base64').replaceAll('+', '*').replaceAll('/', '-').replaceAll('=', '_')

describe('UserSig', () => {
  it('matches the test vector', () => {
    expect(inflate(signUserSig({ ...claims, secretKey }))).toBe(
      '{"TLS.ver":"2.0","TLS.identifier":"administrator","TLS.sdkappid":1400000000,"TLS.time":1700000000,"TLS.expire":86400,"TLS.sig":"sEqjWEkzp0t7WTGIE8g72iscx5VuMd/rATLUWA6RWjo="}',
    )
  })

  it('is URL-safe and decodes to the signed claims', async () => {
    const account = fc.stringMatching(/^[A-Za-z0-9_-]{1,32}$/)
    const integer = fc.integer({ min: 0, max: 4_000_000_000 })
    await fc.assert(
      fc.property(account, integer, integer, integer, (identifier, sdkAppId, time, expire) => {
        const userSig = signUserSig({ identifier, sdkAppId, time, expire, secretKey })
        expect(encodeURIComponent(userSig)).toBe(userSig)
        expect(readUserSig(userSig)).toMatchObject({ identifier, sdkAppId, time, expire })
        expect(verifyUserSig(userSig, { secretKey, sdkAppId, identifier, now: (time + expire) * 1000 - 1 })).toBe('ok')
        expect(verifyUserSig(userSig, { secretKey, sdkAppId, identifier, now: (time + expire) * 1000 })).toBe('expired')
      }),
      { numRuns: scaleCaseCount(1000) },
    )
  })

  it('is rejected for a wrong key, application, or identifier, or for tampered content', () => {
    const userSig = signUserSig({ ...claims, secretKey })
    const expected = { secretKey, sdkAppId: claims.sdkAppId, identifier: claims.identifier, now: signedAtMs }
    expect(verifyUserSig(userSig, expected)).toBe('ok')
    expect(verifyUserSig(userSig, { ...expected, secretKey: 'another' })).toBe('bad-signature')
    expect(verifyUserSig(userSig, { ...expected, sdkAppId: 1 })).toBe('sdkappid-mismatch')
    expect(verifyUserSig(userSig, { ...expected, identifier: 'someone' })).toBe('identifier-mismatch')
    const signedContent = JSON.parse(inflate(userSig)) as object
    expect(verifyUserSig(pack({ ...signedContent, 'TLS.expire': 86401 }), expected)).toBe('bad-signature')
    expect(verifyUserSig(pack({ ...signedContent, 'TLS.sig': 'short' }), expected)).toBe('bad-signature')
    expect(verifyUserSig(pack({ ...signedContent, 'TLS.userbuf': 'AAAA' }), expected)).toBe('bad-signature')
  })

  it.each([
    ['empty', ''],
    ['a string with invalid characters', 'abc def'],
    ['not compressed', 'abcdefgh'],
    ['a compressed JSON string', pack('a text')],
    ['a compressed null', pack(null)],
    ['from another version', pack({ 'TLS.ver': '1.0' })],
    [
      'an object with a number encoded as a string',
      pack({ 'TLS.ver': '2.0', 'TLS.identifier': 'a', 'TLS.sig': '', 'TLS.sdkappid': '1', 'TLS.time': 1, 'TLS.expire': 1 }),
    ],
    [
      'an object with a numeric userbuf',
      pack({ 'TLS.ver': '2.0', 'TLS.identifier': 'a', 'TLS.sig': '', 'TLS.sdkappid': 1, 'TLS.time': 1, 'TLS.expire': 1, 'TLS.userbuf': 1 }),
    ],
    [
      'a decompression bomb',
      pack({ 'TLS.ver': '2.0', 'TLS.identifier': 'x'.repeat(1_000_000), 'TLS.sig': '', 'TLS.sdkappid': 1, 'TLS.time': 1, 'TLS.expire': 1 }),
    ],
  ])('is reported as malformed if it is %s', (_description, userSig) => {
    expect(verifyUserSig(userSig, { secretKey, sdkAppId: 1, identifier: 'a', now: 0 })).toBe('malformed')
  })

  it('cannot be created with an expiry of NaN', () => {
    expect(() => signUserSig({ ...claims, expire: Number.NaN, secretKey })).toThrow(/expire/)
  })
})
