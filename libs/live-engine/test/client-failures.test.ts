import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createLiveEngine } from '#live-engine'
import { findFreePort } from '../../../test/support/runner/free-port.js'
import { startClient, clientSettings } from './support/client.js'
import { fail, ok, type VendorBehavior } from './support/vendor-server.js'

const respondWith =
  (body: string): VendorBehavior =>
  (response) =>
    response.end(body)
const truncatedResponse =
  (headers: Record<string, string | number>): VendorBehavior =>
  (response) => {
    response.writeHead(200, headers)
    response.write('{"ActionStatus":"OK","ErrorCode":0,')
    setTimeout(() => response.destroy(), 20)
  }
const neverRespond: VendorBehavior = () => {}
const headersOnly: VendorBehavior = (response) => void response.writeHead(200, { 'content-length': 500 }).write('{')
/** A vendor that echoes the caller's secrets in its error message. */
const echoSecrets: VendorBehavior = (response, request) => {
  const userSig = new URL(request.url ?? '', 'http://localhost').searchParams.get('usersig') ?? ''
  response.end(JSON.stringify(fail(70003, `bad sig ${userSig} of ${clientSettings.secretKey} ${'!'.repeat(5000)}`)))
}

/** Lets calls time out only when the test says so. A short real timeout could pass before the request has reached the vendor. */
const controlTimeouts = () => {
  const controller = new AbortController()
  const createTimeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(controller.signal)
  onTestFinished(() => createTimeout.mockRestore())
  return { createTimeout, expire: () => controller.abort() }
}

describe('the client, when the outcome of a write is unknown', () => {
  it.each<[string, VendorBehavior, string]>([
    ['HTTP 502', (response) => response.writeHead(502).end('<html>'), 'http-502'],
    [
      'a truncated HTTP 503',
      (response) => void response.writeHead(503, { 'content-length': 9 }).write('x', () => response.destroy()),
      'http-503',
    ],
    ['HTTP 404', (response) => response.writeHead(404).end('{}'), 'http-404'],
    ['a redirect', (response) => response.writeHead(302, { location: '/' }).end(), 'http-302'],
    ['a body that is not JSON', respondWith('<html>maintenance</html>'), 'unreadable-answer'],
    ['an empty body', respondWith(''), 'unreadable-answer'],
    ['a JSON array', respondWith('[]'), 'unreadable-answer'],
    ['invalid UTF-8', (response) => response.end(Buffer.from([0x7b, 0xff, 0x7d])), 'unreadable-answer'],
    ['a missing ErrorCode', respondWith('{"ActionStatus":"OK"}'), 'unreadable-answer'],
    ['a missing ActionStatus', respondWith('{"ErrorCode":0}'), 'unreadable-answer'],
    ['a non-numeric ErrorCode', respondWith('{"ActionStatus":"OK","ErrorCode":"none"}'), 'unreadable-answer'],
    ['a boolean ErrorCode', respondWith('{"ActionStatus":"OK","ErrorCode":false}'), 'unreadable-answer'],
    ['a numeric ActionStatus', respondWith('{"ActionStatus":1,"ErrorCode":0}'), 'unreadable-answer'],
    ['an unknown ActionStatus', respondWith('{"ActionStatus":"PENDING","ErrorCode":0}'), 'contradictory-answer'],
    ['a duplicate key', respondWith('{"ActionStatus":"OK","ErrorCode":0,"ErrorCode":100004}'), 'unreadable-answer'],
    ['ErrorCode 0 with FAIL', respondWith('{"ActionStatus":"FAIL","ErrorCode":0,"ErrorInfo":""}'), 'contradictory-answer'],
    ['a truncated body', truncatedResponse({ 'content-length': 500 }), 'truncated-answer'],
    ['a truncated chunked body', truncatedResponse({ 'transfer-encoding': 'chunked' }), 'truncated-answer'],
    ['a huge body', respondWith(`{"ActionStatus":"OK","ErrorCode":0,"x":"${'x'.repeat(1024 * 1024)}"}`), 'oversized-answer'],
    ['a dropped connection', (response) => response.destroy(), 'connection'],
    ['an internal error', fail(100001), 'vendor-100001'],
    ['a timeout inside the vendor', fail(60008), 'vendor-60008'],
    ['an undocumented code with OK', respondWith('{"ActionStatus":"OK","ErrorCode":12345}'), 'vendor-12345'],
    ['an undocumented code with an unknown ActionStatus', respondWith('{"ActionStatus":"Busy","ErrorCode":12345}'), 'vendor-12345'],
  ])('reports an unknown outcome without retrying after %s', async (_description, behavior, cause) => {
    const { live, vendor } = await startClient([behavior])
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'unknown', cause })
    expect(vendor.calls).toHaveLength(1)
  })

  it('reports a timeout if no response arrives by the deadline', async () => {
    const { createTimeout, expire } = controlTimeouts()
    const { live, vendor } = await startClient([expire], { timeoutMs: 45_000 })
    expect(await live.changeRoomOwner({ roomId: 'r', newOwner: 'bob' })).toEqual({ outcome: 'unknown', cause: 'timeout' })
    expect(createTimeout).toHaveBeenCalledWith(45_000)
    expect(vendor.calls).toHaveLength(1)
  })

  it.each<[string, VendorBehavior]>([
    ['nothing', neverRespond],
    ['only headers', headersOnly],
  ])('aborts in-flight and later calls on shutdown when the vendor has sent %s so far', async (_description, behavior) => {
    const { live, vendor } = await startClient([behavior], { timeoutMs: 60_000 })
    const pendingCall = live.destroyRoom({ roomId: 'r' })
    while (vendor.calls.length === 0) {
      await new Promise((resolve) => setTimeout(resolve, 5))
    }
    live.cutOff()
    expect(await pendingCall).toEqual({ outcome: 'unknown', cause: 'shutdown' })
    expect(await live.getRoomInfo({ roomId: 'r' })).toEqual({ outcome: 'unknown', cause: 'shutdown' })
    expect(vendor.calls).toHaveLength(1)
  })

  it('stops retrying on shutdown', async () => {
    const { live, vendor } = await startClient([fail(100012), fail(100012), ok()], { timeoutMs: 60_000 })
    const pendingCall = live.createRoom({ roomId: 'r', seatTemplate: 'Karaoke', info: {} })
    while (vendor.calls.length === 0 || live.status().inFlight > 0) {
      await new Promise(setImmediate)
    }
    live.cutOff()
    expect(await pendingCall).toMatchObject({ outcome: 'throttled', vendor: { errorCode: 100012 } })
    expect(vendor.calls).toHaveLength(1)
  })

  it('reports a timeout if the body never arrives', async () => {
    const { live } = await startClient([headersOnly], { timeoutMs: 200 })
    expect(await live.destroyRoom({ roomId: 'r' })).toEqual({ outcome: 'unknown', cause: 'timeout' })
  })

  it('reports a connection failure if no server is listening', async () => {
    const live = createLiveEngine({ baseUrl: `http://127.0.0.1:${await findFreePort()}`, timeoutMs: 50_000, ...clientSettings })
    expect(await live.createRoom({ roomId: 'r', seatTemplate: 'Karaoke', info: {} })).toEqual({ outcome: 'unknown', cause: 'connection' })
    await live.close()
  })
})

describe('the client, when parsing a vendor response', () => {
  it.each<[string, string, object | undefined]>([
    [
      'an internal error',
      '{"ActionStatus":"FAIL","ErrorCode":100001,"ErrorInfo":"internal","RequestId":"r-9"}',
      { errorCode: 100001, errorInfo: 'internal', requestId: 'r-9' },
    ],
    ['a contradictory response', '{"ActionStatus":"FAIL","ErrorCode":0,"RequestId":"r-9"}', { errorCode: 0, requestId: 'r-9' }],
    ['a response without a code', '{"ActionStatus":"FAIL","ErrorInfo":"what?","RequestId":7}', { errorInfo: 'what?', requestId: '7' }],
    ['a response without a status', '{"ErrorCode":"100004","RequestId":"r-9"}', { errorCode: 100004, requestId: 'r-9' }],
    ['an empty response', '{}', undefined],
  ])('preserves the available error details for %s', async (_description, body, vendor) => {
    const { live } = await startClient([respondWith(body)])
    const result = await live.destroyRoom({ roomId: 'r' })
    expect(result.outcome).toBe('unknown')
    expect(result.vendor).toEqual(vendor)
  })

  it.each<[string, string, object]>([
    [
      'a code sent as a string',
      '{"ActionStatus":"OK","ErrorCode":"0","ErrorInfo":"","RequestId":"r-9"}',
      { errorCode: 0, errorInfo: '', requestId: 'r-9' },
    ],
    [
      'a numeric RequestId',
      '{"ActionStatus":"OK","ErrorCode":0,"RequestId":144115216631667826}',
      { errorCode: 0, requestId: '144115216631667826' },
    ],
    ['an object as ErrorInfo', '{"ActionStatus":"OK","ErrorCode":0,"ErrorInfo":{},"RequestId":["r"]}', { errorCode: 0 }],
    ['a numeric ErrorInfo', '{"ActionStatus":"OK","ErrorCode":0,"ErrorInfo":404}', { errorCode: 0, errorInfo: '404' }],
    ['an ErrorInfo with invalid Unicode', String.raw`{"ActionStatus":"OK","ErrorCode":0,"ErrorInfo":"\ud800"}`, { errorCode: 0 }],
  ])('reports success even if the response contains %s', async (_description, body, vendor) => {
    const { live } = await startClient([respondWith(body)])
    expect(await live.destroyRoom({ roomId: 'r' })).toEqual({ outcome: 'ok', vendor })
  })

  it.each([
    [400, 'refused'],
    [404, 'refused'],
    [500, 'unknown'],
    [503, 'unknown'],
  ])('preserves the error details of an HTTP %i response and reports it as %s', async (status, outcome) => {
    const body = '{"ActionStatus":"FAIL","ErrorCode":10010,"ErrorInfo":"group not exist","RequestId":"r-7"}'
    const { live } = await startClient([(response) => response.writeHead(status).end(body)])
    const vendor = { errorCode: 10010, errorInfo: 'group not exist', requestId: 'r-7' }
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome, vendor })
  })

  it.each([12345, 10010, -1, 100999])('treats the undocumented error code %i as a rejection when ActionStatus is FAIL', async (code) => {
    const { live, vendor } = await startClient([fail(code, 'group not exist')])
    const details = { errorCode: code, errorInfo: 'group not exist', requestId: 'r-2' }
    expect(await live.destroyRoom({ roomId: 'r' })).toEqual({ outcome: 'refused', vendor: details })
    expect(await live.getRoomInfo({ roomId: 'r' })).toEqual({ outcome: 'refused', vendor: details })
    expect(vendor.calls).toHaveLength(2)
  })
})

describe('the client, when a read fails', () => {
  it('retries a read with an unknown outcome', async () => {
    const { live, vendor } = await startClient([fail(100001), (response) => response.writeHead(502).end(), ok({ RoomInfo: {} })])
    expect(await live.getRoomInfo({ roomId: 'r' })).toMatchObject({ outcome: 'ok' })
    expect(vendor.calls).toHaveLength(3)
  })

  it('retries a read at most twice', async () => {
    const { live, vendor } = await startClient([fail(100001)])
    expect(await live.getRoomInfo({ roomId: 'r' })).toMatchObject({ outcome: 'unknown', cause: 'vendor-100001' })
    expect(vendor.calls).toHaveLength(3)
  })
})

describe('the client, when the vendor does not execute a call', () => {
  it("reports a rejection with the vendor's message", async () => {
    const { live, vendor } = await startClient([fail(100004, 'room absent')])
    expect(await live.destroyRoom({ roomId: 'r' })).toEqual({
      outcome: 'refused',
      vendor: { errorCode: 100004, errorInfo: 'room absent', requestId: 'r-2' },
    })
    expect(vendor.calls).toHaveLength(1)
  })

  it('treats an error code as a rejection even if ActionStatus is OK', async () => {
    const { live } = await startClient([respondWith('{"ActionStatus":"OK","ErrorCode":100006}')])
    expect(await live.destroyRoom({ roomId: 'r' })).toEqual({ outcome: 'refused', vendor: { errorCode: 100006 } })
  })

  it('does not retry a configuration error', async () => {
    const { live, vendor } = await startClient([fail(70009)])
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'configuration', vendor: { errorCode: 70009 } })
    expect(vendor.calls).toHaveLength(1)
  })

  it('retries a throttled call with backoff', async () => {
    const { live, vendor } = await startClient([fail(60007), fail(60007), ok()])
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'ok' })
    const [first, second, third] = vendor.calls.map(({ at }) => at)
    expect(second! - first!).toBeGreaterThanOrEqual(195)
    expect(third! - second!).toBeGreaterThanOrEqual(395)
  })

  it('waits one second before retrying a rate-limited room creation', async () => {
    const { live, vendor } = await startClient([fail(100012), ok()])
    expect(await live.createRoom({ roomId: 'r', seatTemplate: 'Karaoke', info: {} })).toMatchObject({ outcome: 'ok' })
    expect(vendor.calls[1]!.at - vendor.calls[0]!.at).toBeGreaterThanOrEqual(995)
  })

  it('reports throttling after the last retry', async () => {
    const { live, vendor } = await startClient([fail(60011)])
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'throttled', vendor: { errorCode: 60011 } })
    expect(vendor.calls).toHaveLength(4)
  })

  it.each([
    [100012, 990],
    [70050, 50_000],
  ])('does not retry after error %i if the retry delay would exceed the deadline', async (code, timeoutMs) => {
    controlTimeouts()
    const { live, vendor } = await startClient([fail(code)], { timeoutMs })
    const startedAt = performance.now()
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'throttled' })
    // The retry delay after error 70050 is a minute.
    expect(performance.now() - startedAt).toBeLessThan(50_000)
    expect(vendor.calls).toHaveLength(1)
  })

  it('gives a retried write its full timeout, even if the overall deadline is near', async () => {
    const clock = vi.spyOn(performance, 'now').mockReturnValue(0)
    onTestFinished(() => clock.mockRestore())
    const throttleNearDeadline: VendorBehavior = (response) => {
      clock.mockReturnValue(59_700)
      response.end(JSON.stringify(fail(60007)))
    }
    const respondSlowly: VendorBehavior = (response) => setTimeout(() => response.end(JSON.stringify(ok())), 400)
    const { live } = await startClient([throttleNearDeadline, respondSlowly], { timeoutMs: 60_000 })
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'ok' })
  })

  it('reports an unknown outcome if the retry of a throttled write gets no response', async () => {
    const { live } = await startClient([fail(60007), controlTimeouts().expire])
    expect(await live.destroyRoom({ roomId: 'r' })).toEqual({ outcome: 'unknown', cause: 'timeout' })
  })
})

describe('the UserSig', () => {
  it('is reused until half of its lifetime has passed or the clock is set back', async () => {
    let now = Date.parse('2026-03-26T00:00:00Z')
    const { live, vendor } = await startClient([ok()], { now: () => now })
    const getUserSigAt = async (hours: number): Promise<string | null> => {
      now = Date.parse('2026-03-26T00:00:00Z') + hours * 3_600_000
      await live.destroyRoom({ roomId: 'r' })
      return vendor.calls.at(-1)!.query.get('usersig')
    }
    const first = await getUserSigAt(0)
    expect(await getUserSigAt(11.9)).toBe(first)
    const second = await getUserSigAt(12)
    expect(second).not.toBe(first)
    expect(await getUserSigAt(13)).toBe(second)
    expect(await getUserSigAt(1)).not.toBe(second)
  })

  it('is renewed once if the vendor reports it as expired', async () => {
    let now = 1_700_000_000_000
    const { live, vendor } = await startClient([fail(70001), ok()], { now: () => (now += 1000) })
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'ok' })
    expect(vendor.calls[0]!.query.get('usersig')).not.toBe(vendor.calls[1]!.query.get('usersig'))
  })

  it.each([70001, 60004])('causes a configuration error if the vendor still returns error %i after it is renewed', async (code) => {
    const { live, vendor } = await startClient([fail(code)])
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'configuration', vendor: { errorCode: code } })
    expect(vendor.calls).toHaveLength(2)
  })

  it('is redacted, along with the secret key, if the vendor echoes it', async () => {
    const { live, vendor } = await startClient([echoSecrets])
    const result = JSON.stringify(await live.destroyRoom({ roomId: 'r' }))
    expect(result).toContain('bad sig [hidden] of [hidden] !')
    expect(result).not.toContain(vendor.calls[0]!.query.get('usersig'))
    expect(result.length).toBeLessThan(1200)
  })
})
