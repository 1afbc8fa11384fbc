import { describe, expect, it } from 'vitest'
import { CallbackError, createCallbackReceiver, signCallback } from '../../src/sdk/index.js'

const sdkAppId = 1400000000
const token = 'token-of-callback-authentication'
const command = 'Live.CallbackAfterChangeOwner'
const body = JSON.stringify({ CallbackCommand: command, RoomId: 'live-42', CurrentOwner_Account: 'ben', EventTime: 1774546156000 })

const signed = (time = Math.floor(Date.now() / 1000), by = token) => ({
  SdkAppid: String(sdkAppId),
  CallbackCommand: command,
  Sign: signCallback(by, time),
  RequestTime: String(time),
})
const catchError = (work: () => unknown): unknown => {
  try {
    return work()
  } catch (error) {
    return error
  }
}

describe('createCallbackReceiver', () => {
  const receive = createCallbackReceiver({ sdkAppId, token })

  it('returns a typed room event for every supported body and query string format', () => {
    const query = signed()
    const text = `/callbacks?${new URLSearchParams(query)}`
    const received = [
      receive(body, query),
      receive(Buffer.from(body), text),
      receive(new TextEncoder().encode(body), new URL(text, 'http://a').searchParams),
    ]
    for (const { fact } of received) {
      expect(fact).toMatchObject({
        type: 'OwnerChanged',
        data: { roomId: 'live-42', to: 'ben' },
        occurredAt: '2026-03-26T17:29:16.000Z',
        id: received[0]!.fact!.id,
      })
    }
  })

  it.each([
    ['other-application', 403, { ...signed(), SdkAppid: '1' }],
    ['sign-missing', 401, { SdkAppid: String(sdkAppId) }],
    ['sign-wrong', 401, signed(undefined, 'another-token')],
    ['sign-stale', 401, signed(1774546156)],
    ['doubled', 400, `?${new URLSearchParams(signed())}&sign=0`],
  ] as const)('rejects a callback with the reason %s and status %i', (reason, status, query) => {
    const error = catchError(() => receive(body, query))
    expect(error).toBeInstanceOf(CallbackError)
    expect(error).toMatchObject({ reason, status })
  })

  it('explains the error if the body is not JSON or was already parsed', () => {
    expect(catchError(() => receive('{', signed()))).toMatchObject({ reason: 'unreadable', status: 400 })
    expect(catchError(() => receive(JSON.parse(body), signed()))).toMatchObject({ message: expect.stringContaining('express.raw') })
  })

  it('returns the callback type and any validation error when a callback cannot be converted to a room event', () => {
    const about = (text: object) => receive(JSON.stringify(text), { ...signed(), CallbackCommand: '' })
    expect(about({ CallbackCommand: 'Live.CallbackAfterStartBattle' })).toEqual({ command: 'Live.CallbackAfterStartBattle' })
    expect(about({ CallbackCommand: command, RoomId: 'live-42' })).toEqual({ command, problem: 'CurrentOwner_Account is required' })
  })

  it('requires the token option, which may be null to accept unsigned callbacks, or two tokens during a rotation', () => {
    for (const missing of [undefined, '', [], ['']]) {
      expect(() => createCallbackReceiver({ sdkAppId, token: missing as string })).toThrow(TypeError)
    }
    expect(createCallbackReceiver({ sdkAppId, token: null })(body, { SdkAppid: String(sdkAppId) }).fact).toBeDefined()
    expect(createCallbackReceiver({ sdkAppId, token: ['new-token', token] })(body, signed()).fact).toBeDefined()
  })
})
