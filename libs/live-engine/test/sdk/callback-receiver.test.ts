import { describe, expect, it } from 'vitest'
import { CallbackError, createCallbackReceiver, signCallback } from '../../src/sdk/index.js'

const sdkAppId = 1400000000
const token = 'token-of-callback-authentication'
const command = 'Live.CallbackAfterChangeOwner'
const body = JSON.stringify({ CallbackCommand: command, RoomId: 'live-42', CurrentOwner_Account: 'ben', EventTime: 1774546156000 })

const buildSignedQuery = (time = Math.floor(Date.now() / 1000), signingToken = token) => ({
  SdkAppid: String(sdkAppId),
  CallbackCommand: command,
  Sign: signCallback(signingToken, time),
  RequestTime: String(time),
})
const catchError = (action: () => unknown): unknown => {
  try {
    return action()
  } catch (error) {
    return error
  }
}

describe('createCallbackReceiver', () => {
  const receive = createCallbackReceiver({ sdkAppId, token })

  it('returns a typed room event for every supported body and query string format', () => {
    const query = buildSignedQuery()
    const path = `/callbacks?${new URLSearchParams(query)}`
    const received = [
      receive(body, query),
      receive(Buffer.from(body), path),
      receive(new TextEncoder().encode(body), new URL(path, 'http://a').searchParams),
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
    ['other-application', 403, { ...buildSignedQuery(), SdkAppid: '1' }],
    ['sign-missing', 401, { SdkAppid: String(sdkAppId) }],
    ['sign-wrong', 401, buildSignedQuery(undefined, 'another-token')],
    ['sign-stale', 401, buildSignedQuery(1774546156)],
    ['doubled', 400, `?${new URLSearchParams(buildSignedQuery())}&sign=0`],
  ] as const)('rejects a callback with the reason %s and status %i', (reason, status, query) => {
    const error = catchError(() => receive(body, query))
    expect(error).toBeInstanceOf(CallbackError)
    expect(error).toMatchObject({ reason, status })
  })

  it('explains the error if the body is not JSON or was already parsed', () => {
    expect(catchError(() => receive('{', buildSignedQuery()))).toMatchObject({ reason: 'unreadable', status: 400 })
    expect(catchError(() => receive(JSON.parse(body), buildSignedQuery()))).toMatchObject({
      message: expect.stringContaining('express.raw'),
    })
  })

  it('returns the callback type and any validation error when a callback cannot be converted to a room event', () => {
    const receivePayload = (payload: object) => receive(JSON.stringify(payload), { ...buildSignedQuery(), CallbackCommand: '' })
    expect(receivePayload({ CallbackCommand: 'Live.CallbackAfterStartBattle' })).toEqual({ command: 'Live.CallbackAfterStartBattle' })
    expect(receivePayload({ CallbackCommand: command, RoomId: 'live-42' })).toEqual({
      command,
      problem: 'CurrentOwner_Account is required',
    })
  })

  it('requires the token option, which may be null to accept unsigned callbacks, or two tokens during a rotation', () => {
    for (const emptyToken of [undefined, '', [], ['']]) {
      expect(() => createCallbackReceiver({ sdkAppId, token: emptyToken as string })).toThrow(TypeError)
    }
    expect(createCallbackReceiver({ sdkAppId, token: null })(body, { SdkAppid: String(sdkAppId) }).fact).toBeDefined()
    expect(createCallbackReceiver({ sdkAppId, token: ['new-token', token] })(body, buildSignedQuery()).fact).toBeDefined()
  })
})
