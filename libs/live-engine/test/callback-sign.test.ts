import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { signCallback, verifyCallbackSignature } from '#live-engine'

const token = 'xxxxyyyy'
const requestTime = '1669872112'
const sign = '17773bc39a671d7b9aa835458704d2a6db81360a5940292b587d6d760d484061'
const now = Number(requestTime) * 1000

describe('the callback signature check', () => {
  it("matches the vendor's test vector", () => {
    expect(signCallback(token, 1669872112)).toBe(sign)
    expect(verifyCallbackSignature({ sign, requestTime }, [token], now)).toBe('ok')
  })

  it('accepts a clock difference of at most one minute in either direction', () => {
    expect(verifyCallbackSignature({ sign, requestTime }, [token], now + 60_000)).toBe('ok')
    expect(verifyCallbackSignature({ sign, requestTime }, [token], now - 60_000)).toBe('ok')
    expect(verifyCallbackSignature({ sign, requestTime }, [token], now + 60_001)).toBe('stale')
    expect(verifyCallbackSignature({ sign, requestTime }, [token], now - 60_001)).toBe('stale')
    expect(verifyCallbackSignature({ sign, requestTime }, [token], now + 5000, 4)).toBe('stale')
  })

  it('accepts only signatures made with a configured token', () => {
    expect(verifyCallbackSignature({ sign, requestTime }, ['old', token], now)).toBe('ok')
    expect(verifyCallbackSignature({ sign, requestTime }, ['old', 'new'], now)).toBe('wrong')
    expect(verifyCallbackSignature({ sign, requestTime }, [], now)).toBe('wrong')
  })

  it('rejects a missing or malformed Sign or RequestTime', () => {
    expect(verifyCallbackSignature({ requestTime }, [token], now)).toBe('missing')
    expect(verifyCallbackSignature({ sign, requestTime: undefined }, [token], now)).toBe('missing')
    expect(verifyCallbackSignature({ sign: '', requestTime: '' }, [token], now)).toBe('missing')
    expect(verifyCallbackSignature({ sign: sign.slice(1), requestTime }, [token], now)).toBe('wrong')
    expect(verifyCallbackSignature({ sign: sign.toUpperCase(), requestTime }, [token], now)).toBe('wrong')
    for (const time of ['soon', '1669872112.0', '-1669872112', '16698721120000000', ' 1669872112']) {
      expect(verifyCallbackSignature({ sign, requestTime: time }, [token], now)).toBe('wrong')
    }
  })

  it('verifies a signature only with the token that produced it', async () => {
    const time = fc.integer({ min: 1, max: 4_000_000_000 })
    await fc.assert(
      fc.property(fc.string({ minLength: 1 }), fc.string({ minLength: 1 }), time, (signingToken, otherToken, signedAt) => {
        const query = { sign: signCallback(signingToken, signedAt), requestTime: String(signedAt) }
        expect(verifyCallbackSignature(query, [otherToken], signedAt * 1000)).toBe(signingToken === otherToken ? 'ok' : 'wrong')
        expect(verifyCallbackSignature(query, [otherToken, signingToken], signedAt * 1000)).toBe('ok')
      }),
      { numRuns: 1000 },
    )
  })
})
