import { describe, expect, it } from 'vitest'
import { createReplayWindow } from '../src/wire/callback-sign.js'
import { createCallbackVerifier, signCallback } from '../src/index.js'

const now = 1_774_546_156_000
const second = (offset: number): number => now / 1000 + offset

describe('the sender of a callback', () => {
  const verify = createCallbackVerifier({ sdkAppId: 1400000000, callbackTokens: ['token'] })
  const signed = { SdkAppid: '1400000000', RequestTime: String(second(0)), Sign: signCallback('token', second(0)) }

  it('given a query that is signed, in whatever case, then it is believed, and says what the callback is about', () => {
    const upper = Object.fromEntries(Object.entries(signed).map(([name, value]) => [name.toUpperCase(), value]))
    const said = { ClientIP: '127.0.0.1', optplatform: 'RESTAPI' }
    const sender = { command: 'c', clientIp: '127.0.0.1', optPlatform: 'RESTAPI' }
    expect(verify({ ...upper, ...said, CallbackCommand: 'c' }, now)).toEqual(sender)
    expect(verify({ ...signed, ...said, WebhookCommand: 'c' }, now)).toEqual(sender)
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
  ])('given %o, then it is refused: %o', (query, refusal) => {
    expect(verify(query, now)).toEqual(refusal)
  })

  it('given no token, then no signature is needed', () => {
    expect(createCallbackVerifier({ sdkAppId: 1, callbackTokens: [] })({ SdkAppid: '1' }, now).refused).toBeUndefined()
  })
})

describe('how long a Sign is taken', () => {
  it.each([0, 5, 60])('given a clock that is %i s ahead, then it is taken for a minute from when it was first seen', (ahead) => {
    const isAlive = createReplayWindow()
    expect([0, 30_000, 60_000].map((ms) => isAlive(second(ahead), now + ms))).toEqual([true, true, true])
    // Where the clocks agree, the time itself has ended it by then.
    expect(isAlive(second(ahead), now + 60_001)).toBe(ahead === 0)
  })

  it('given a clock that is always ahead, then every new time is taken, for hours', () => {
    const isAlive = createReplayWindow()
    for (let passed = 0; passed < 10_000; passed += 1) {
      expect(isAlive(second(passed + 59), now + passed * 1000)).toBe(true)
    }
  })
})
