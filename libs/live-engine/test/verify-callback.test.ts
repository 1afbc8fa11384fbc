import { describe, expect, it } from 'vitest'
import { createReplayWindow } from '../src/wire/callback-sign.js'
import { createCallbackVerifier, signCallback } from '../src/index.js'

const now = 1_774_546_156_000
const second = (offset: number): number => now / 1000 + offset

describe('createCallbackVerifier', () => {
  const verify = createCallbackVerifier({ sdkAppId: 1400000000, callbackTokens: ['token'] })
  const signed = { SdkAppid: '1400000000', RequestTime: String(second(0)), Sign: signCallback('token', second(0)) }

  it("accepts a signed query string with case-insensitive parameter names and returns the sender's details", () => {
    const upper = Object.fromEntries(Object.entries(signed).map(([name, value]) => [name.toUpperCase(), value]))
    const originParams = { ClientIP: '127.0.0.1', optplatform: 'RESTAPI' }
    const sender = { command: 'c', clientIp: '127.0.0.1', optPlatform: 'RESTAPI' }
    expect(verify({ ...upper, ...originParams, CallbackCommand: 'c' }, now)).toEqual(sender)
    expect(verify({ ...signed, ...originParams, WebhookCommand: 'c' }, now)).toEqual(sender)
  })

  it.each([
    [
      { ...signed, ClientIP: ['a', 'b'] },
      { refused: 'doubled', parameter: 'ClientIP' },
    ],
    [
      { ...signed, sdkappid: '1400000000' },
      { refused: 'doubled', parameter: 'sdkappid' },
    ],
    [{ ...signed, SdkAppid: '1' }, { refused: 'other-application' }],
    [{ ...signed, Sign: '' }, { refused: 'sign-missing' }],
    [{ ...signed, Sign: signCallback('another', second(0)) }, { refused: 'sign-wrong' }],
    [{ ...signed, RequestTime: String(second(-61)) }, { refused: 'sign-stale' }],
  ])('rejects the query parameters %o with the reason %o', (query, refusal) => {
    expect(verify(query, now)).toEqual(refusal)
  })

  it('requires no signature if no token is configured', () => {
    expect(createCallbackVerifier({ sdkAppId: 1, callbackTokens: [] })({ SdkAppid: '1' }, now).refused).toBeUndefined()
  })
})

describe('createReplayWindow', () => {
  it.each([0, 5, 60])("accepts a signature for one minute after its first use, even if the sender's clock is %i s ahead", (ahead) => {
    const isWithinWindow = createReplayWindow()
    expect([0, 30_000, 60_000].map((ms) => isWithinWindow(second(ahead), now + ms))).toEqual([true, true, true])
    // If the clocks agree, the RequestTime check has already rejected the signature by now.
    expect(isWithinWindow(second(ahead), now + 60_001)).toBe(ahead === 0)
  })

  it('keeps accepting new signatures for hours from a sender whose clock is always ahead', () => {
    const isWithinWindow = createReplayWindow()
    for (let passed = 0; passed < 10_000; passed += 1) {
      expect(isWithinWindow(second(passed + 59), now + passed * 1000)).toBe(true)
    }
  })
})
