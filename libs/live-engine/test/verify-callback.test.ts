import { describe, expect, it } from 'vitest'
import { createReplayWindow } from '../src/wire/callback-sign.js'
import { createCallbackVerifier, signCallback } from '../src/index.js'

const now = 1_774_546_156_000
const unixTimeAfter = (offset: number): number => now / 1000 + offset

describe('createCallbackVerifier', () => {
  const verify = createCallbackVerifier({ sdkAppId: 1400000000, callbackTokens: ['token'] })
  const signedQuery = { SdkAppid: '1400000000', RequestTime: String(unixTimeAfter(0)), Sign: signCallback('token', unixTimeAfter(0)) }

  it("accepts a signed query string with case-insensitive parameter names and returns the sender's details", () => {
    const uppercaseQuery = Object.fromEntries(Object.entries(signedQuery).map(([name, value]) => [name.toUpperCase(), value]))
    const originParams = { ClientIP: '127.0.0.1', optplatform: 'RESTAPI' }
    const sender = { command: 'c', clientIp: '127.0.0.1', optPlatform: 'RESTAPI' }
    expect(verify({ ...uppercaseQuery, ...originParams, CallbackCommand: 'c' }, now)).toEqual(sender)
    expect(verify({ ...signedQuery, ...originParams, WebhookCommand: 'c' }, now)).toEqual(sender)
  })

  it.each([
    [
      { ...signedQuery, ClientIP: ['a', 'b'] },
      { refused: 'doubled', parameter: 'ClientIP' },
    ],
    [
      { ...signedQuery, sdkappid: '1400000000' },
      { refused: 'doubled', parameter: 'sdkappid' },
    ],
    [{ ...signedQuery, SdkAppid: '1' }, { refused: 'other-application' }],
    [{ ...signedQuery, Sign: '' }, { refused: 'sign-missing' }],
    [{ ...signedQuery, Sign: signCallback('another', unixTimeAfter(0)) }, { refused: 'sign-wrong' }],
    [{ ...signedQuery, RequestTime: String(unixTimeAfter(-61)) }, { refused: 'sign-stale' }],
  ])('rejects the query parameters %o with the reason %o', (query, rejection) => {
    expect(verify(query, now)).toEqual(rejection)
  })

  it('requires no signature if no token is configured', () => {
    expect(createCallbackVerifier({ sdkAppId: 1, callbackTokens: [] })({ SdkAppid: '1' }, now).refused).toBeUndefined()
  })
})

describe('createReplayWindow', () => {
  it.each([0, 5, 60])(
    "accepts a signature for one minute after its first use, even if the sender's clock is %i s ahead",
    (secondsAhead) => {
      const isWithinWindow = createReplayWindow()
      expect([0, 30_000, 60_000].map((ms) => isWithinWindow(unixTimeAfter(secondsAhead), now + ms))).toEqual([true, true, true])
      // If the clocks agree, the RequestTime check has already rejected the signature by now.
      expect(isWithinWindow(unixTimeAfter(secondsAhead), now + 60_001)).toBe(secondsAhead === 0)
    },
  )

  it('keeps accepting new signatures for hours from a sender whose clock is always ahead', () => {
    const isWithinWindow = createReplayWindow()
    for (let elapsedSeconds = 0; elapsedSeconds < 10_000; elapsedSeconds += 1) {
      expect(isWithinWindow(unixTimeAfter(elapsedSeconds + 59), now + elapsedSeconds * 1000)).toBe(true)
    }
  })
})
