import { gzipSync } from 'node:zlib'
import { describe, expect, it, vi } from 'vitest'
import { InboxUnavailableError } from '#ledger/inbox'
import { CallbackForwarding } from '../../src/callbacks/forwarding/callback-forwarding.js'
import { RecordCallbackCommand, RecordCallbackHandler } from '../../src/callbacks/record-callback.handler.js'

const command = 'Live.CallbackAfterDestroyRoom'
const body = Buffer.from(JSON.stringify({ CallbackCommand: command, RoomId: 'live-42' }))
const rawBody = gzipSync(body)
const original = { query: 'Sign=abc', headers: { 'Content-Encoding': 'gzip' } }
const forwardedCallback = { ...original, isVerified: true, body: rawBody }

/** Sends a compressed callback to a handler whose intake responds with `accept`. */
const sendCallback = (accept, { targetCount = 2, queryAndHeaders = original } = {}) => {
  const intake = { accept: vi.fn<typeof accept>(accept) }
  const forwarded = []
  const forwarders = Array.from({ length: targetCount }, () => ({ forwardUnrecorded: (callback) => forwarded.push(callback) }))
  const clock = { vendor: { getOffset: () => ({ earliestMs: -250, latestMs: 750 }) } }
  const monitor = { recordReceived: () => undefined }
  const handler = new RecordCallbackHandler(intake, clock, new CallbackForwarding(forwarders, true), undefined, undefined, monitor)
  const readQueryAndHeaders = vi.fn<() => object>(() => queryAndHeaders)
  const callback = { sender: { command }, clientIp: '::1', rawBody, contentEncoding: 'gzip', readQueryAndHeaders }
  return { response: handler.execute(new RecordCallbackCommand(callback)), intake, forwarded, readQueryAndHeaders }
}

describe('the handler of a callback', () => {
  it("stores the clock's offset and the original request with the callback", async () => {
    const { response, intake } = sendCallback(async () => ({ kind: 'recorded', position: '7' }))
    await response

    const request = { ...original, isVerified: true, packed: rawBody.toString('base64') }
    expect(intake.accept).toHaveBeenCalledExactlyOnceWith({ command, receivedFrom: '::1', clockOffsetMs: -250, body, request })
  })

  it('forwards a callback at once if the store and the inbox both fail', async () => {
    const { response, forwarded } = sendCallback(() => Promise.reject(new InboxUnavailableError('the inbox is full')))

    await expect(response).rejects.toMatchObject({ status: 503 })
    expect(forwarded).toEqual([forwardedCallback, forwardedCallback])
  })

  it.each([
    ['it is ignored', { kind: 'ignored' }],
    ['the store omits its body', { kind: 'recorded', position: '7', isBodyOmitted: true }],
    ['the inbox omits its body', { kind: 'inbox', isBodyOmitted: true }],
  ])('forwards a callback at once if %s', async (_, receipt) => {
    const { response, forwarded } = sendCallback(async () => receipt)

    expect(await response).toMatchObject({ status: 200 })
    expect(forwarded).toEqual([forwardedCallback, forwardedCallback])
  })

  it.each(['recorded', 'duplicate', 'kept', 'quarantined', 'inbox'])('leaves a stored callback to be forwarded later: %s', async (kind) => {
    const { response, forwarded } = sendCallback(async () => ({ kind }))
    await response

    expect(forwarded).toEqual([])
  })

  it("does not forward a mirror's copy that cannot be stored", async () => {
    const queryAndHeaders = { query: '', headers: { 'Room-Ledger-Mirror': 'no-forward' } }
    const { response, forwarded } = sendCallback(() => Promise.reject(new InboxUnavailableError('the inbox is full')), { queryAndHeaders })

    await expect(response).rejects.toMatchObject({ status: 503 })
    expect(forwarded).toEqual([])
  })

  it('neither reads nor stores the headers if there is no target', async () => {
    const { response, intake, readQueryAndHeaders } = sendCallback(async () => ({ kind: 'ignored' }), { targetCount: 0 })
    await response

    expect(readQueryAndHeaders).not.toHaveBeenCalled()
    expect(intake.accept.mock.calls[0][0].request).toBeUndefined()
  })
})
