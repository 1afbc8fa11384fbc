import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createLiveEngine } from '#live-engine'
import { freePort } from '../../../test/support/free-port.js'
import { startClient, clientSettings } from './support/client.js'
import { fail, ok, type VendorBehavior } from './support/vendor-server.js'

const text =
  (body: string): VendorBehavior =>
  (response) =>
    response.end(body)
const cutShort =
  (headers: Record<string, string | number>): VendorBehavior =>
  (response) => {
    response.writeHead(200, headers)
    response.write('{"ActionStatus":"OK","ErrorCode":0,')
    setTimeout(() => response.destroy(), 20)
  }
const silent: VendorBehavior = () => {}
const headersOnly: VendorBehavior = (response) => void response.writeHead(200, { 'content-length': 500 }).write('{')
/** A vendor that tells the caller's secrets in its refusal. */
const echo: VendorBehavior = (response, request) => {
  const userSig = new URL(request.url ?? '', 'http://localhost').searchParams.get('usersig') ?? ''
  response.end(JSON.stringify(fail(70003, `bad sig ${userSig} of ${clientSettings.secretKey} ${'!'.repeat(5000)}`)))
}

describe('an unknown outcome is reported as such, and a write is never repeated', () => {
  it.each<[string, VendorBehavior, string]>([
    ['502', (response) => response.writeHead(502).end('<html>'), 'http-502'],
    ['503 cut short', (response) => void response.writeHead(503, { 'content-length': 9 }).write('x', () => response.destroy()), 'http-503'],
    ['404', (response) => response.writeHead(404).end('{}'), 'http-404'],
    ['a redirect', (response) => response.writeHead(302, { location: '/' }).end(), 'http-302'],
    ['no JSON', text('<html>maintenance</html>'), 'unreadable-answer'],
    ['nothing', text(''), 'unreadable-answer'],
    ['a list', text('[]'), 'unreadable-answer'],
    ['invalid UTF-8', (response) => response.end(Buffer.from([0x7b, 0xff, 0x7d])), 'unreadable-answer'],
    ['no ErrorCode', text('{"ActionStatus":"OK"}'), 'unreadable-answer'],
    ['no ActionStatus', text('{"ErrorCode":0}'), 'unreadable-answer'],
    ['ErrorCode as words', text('{"ActionStatus":"OK","ErrorCode":"none"}'), 'unreadable-answer'],
    ['ErrorCode as flag', text('{"ActionStatus":"OK","ErrorCode":false}'), 'unreadable-answer'],
    ['ActionStatus as number', text('{"ActionStatus":1,"ErrorCode":0}'), 'unreadable-answer'],
    ['another ActionStatus', text('{"ActionStatus":"PENDING","ErrorCode":0}'), 'contradictory-answer'],
    ['a key twice', text('{"ActionStatus":"OK","ErrorCode":0,"ErrorCode":100004}'), 'unreadable-answer'],
    ['success and failure at once', text('{"ActionStatus":"FAIL","ErrorCode":0,"ErrorInfo":""}'), 'contradictory-answer'],
    ['a body cut short', cutShort({ 'content-length': 500 }), 'truncated-answer'],
    ['a chunked body cut short', cutShort({ 'transfer-encoding': 'chunked' }), 'truncated-answer'],
    ['a huge body', text(`{"ActionStatus":"OK","ErrorCode":0,"x":"${'x'.repeat(1024 * 1024)}"}`), 'oversized-answer'],
    ['a line that breaks', (response) => response.destroy(), 'connection'],
    ['an internal error', fail(100001), 'vendor-100001'],
    ['a time-out inside the vendor', fail(60008), 'vendor-60008'],
    ['a code that is in no table beside OK', text('{"ActionStatus":"OK","ErrorCode":12345}'), 'vendor-12345'],
    ['a code that is in no table beside another ActionStatus', text('{"ActionStatus":"Busy","ErrorCode":12345}'), 'vendor-12345'],
  ])('%s', async (_what, behaviour, cause) => {
    const { live, vendor } = await startClient([behaviour])
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'unknown', cause })
    expect(vendor.calls).toHaveLength(1)
  })

  it('no answer within the deadline', async () => {
    const { live, vendor } = await startClient([silent], { timeoutMs: 1000 })
    const started = performance.now()
    expect(await live.changeRoomOwner({ roomId: 'r', newOwner: 'bob' })).toEqual({ outcome: 'unknown', cause: 'timeout' })
    expect(performance.now() - started).toBeGreaterThanOrEqual(990)
    expect(performance.now() - started).toBeLessThan(10_000)
    expect(vendor.calls).toHaveLength(1)
  })

  it.each<[string, VendorBehavior]>([
    ['nothing', silent],
    ['headers alone', headersOnly],
  ])('cut off when the vendor has sent %s, and from then on', async (_what, behaviour) => {
    const { live, vendor } = await startClient([behaviour], { timeoutMs: 60_000 })
    const waiting = live.destroyRoom({ roomId: 'r' })
    while (vendor.calls.length === 0) {
      await new Promise((resolve) => setTimeout(resolve, 5))
    }
    live.cutOff()
    expect(await waiting).toEqual({ outcome: 'unknown', cause: 'shutdown' })
    expect(await live.getRoomInfo({ roomId: 'r' })).toEqual({ outcome: 'unknown', cause: 'shutdown' })
    expect(vendor.calls).toHaveLength(1)
  })

  it('cut off between two tries', async () => {
    const { live, vendor } = await startClient([fail(100012), fail(100012), ok()], { timeoutMs: 60_000 })
    const waiting = live.createRoom({ roomId: 'r', seatTemplate: 'Karaoke', info: {} })
    while (vendor.calls.length === 0 || live.status().inFlight > 0) {
      await new Promise(setImmediate)
    }
    live.cutOff()
    expect(await waiting).toMatchObject({ outcome: 'throttled', vendor: { errorCode: 100012 } })
    expect(vendor.calls).toHaveLength(1)
  })

  it('headers in time, body never', async () => {
    const { live } = await startClient([headersOnly], { timeoutMs: 200 })
    expect(await live.destroyRoom({ roomId: 'r' })).toEqual({ outcome: 'unknown', cause: 'timeout' })
  })

  it('no server there', async () => {
    const live = createLiveEngine({ baseUrl: `http://127.0.0.1:${await freePort()}`, timeoutMs: 2000, ...clientSettings })
    expect(await live.createRoom({ roomId: 'r', seatTemplate: 'Karaoke', info: {} })).toEqual({ outcome: 'unknown', cause: 'connection' })
    await live.close()
  })
})

describe('the vendor’s words', () => {
  it.each<[string, string, object | undefined]>([
    [
      'of an answer that is not clear',
      '{"ActionStatus":"FAIL","ErrorCode":100001,"ErrorInfo":"internal","RequestId":"r-9"}',
      { errorCode: 100001, errorInfo: 'internal', requestId: 'r-9' },
    ],
    ['of one that contradicts itself', '{"ActionStatus":"FAIL","ErrorCode":0,"RequestId":"r-9"}', { errorCode: 0, requestId: 'r-9' }],
    ['of one without a code', '{"ActionStatus":"FAIL","ErrorInfo":"what?","RequestId":7}', { errorInfo: 'what?', requestId: '7' }],
    ['of one without a status', '{"ErrorCode":"100004","RequestId":"r-9"}', { errorCode: 100004, requestId: 'r-9' }],
    ['of one that says nothing', '{}', undefined],
  ])('%s are kept', async (_what, body, vendor) => {
    const { live } = await startClient([text(body)])
    const result = await live.destroyRoom({ roomId: 'r' })
    expect(result.outcome).toBe('unknown')
    expect(result.vendor).toEqual(vendor)
  })

  it.each<[string, string, object]>([
    [
      'a code as digits',
      '{"ActionStatus":"OK","ErrorCode":"0","ErrorInfo":"","RequestId":"r-9"}',
      { errorCode: 0, errorInfo: '', requestId: 'r-9' },
    ],
    [
      'a RequestId as number',
      '{"ActionStatus":"OK","ErrorCode":0,"RequestId":144115216631667826}',
      { errorCode: 0, requestId: '144115216631667826' },
    ],
    ['an ErrorInfo as object', '{"ActionStatus":"OK","ErrorCode":0,"ErrorInfo":{},"RequestId":["r"]}', { errorCode: 0 }],
    ['an ErrorInfo as number', '{"ActionStatus":"OK","ErrorCode":0,"ErrorInfo":404}', { errorCode: 0, errorInfo: '404' }],
    ['an ErrorInfo that is no Unicode', String.raw`{"ActionStatus":"OK","ErrorCode":0,"ErrorInfo":"\ud800"}`, { errorCode: 0 }],
  ])('%s spoil nothing', async (_what, body, vendor) => {
    const { live } = await startClient([text(body)])
    expect(await live.destroyRoom({ roomId: 'r' })).toEqual({ outcome: 'ok', vendor })
  })

  it.each([
    [400, 'refused'],
    [404, 'refused'],
    [500, 'unknown'],
    [503, 'unknown'],
  ])('are kept of an answer with the HTTP status %i, whose outcome is %s', async (status, outcome) => {
    const body = '{"ActionStatus":"FAIL","ErrorCode":10010,"ErrorInfo":"group not exist","RequestId":"r-7"}'
    const { live } = await startClient([(response) => response.writeHead(status).end(body)])
    const vendor = { errorCode: 10010, errorInfo: 'group not exist', requestId: 'r-7' }
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome, vendor })
  })

  it.each([12345, 10010, -1, 100999])('a code that is in no table (%i) beside FAIL is a refusal', async (code) => {
    const { live, vendor } = await startClient([fail(code, 'group not exist')])
    const words = { errorCode: code, errorInfo: 'group not exist', requestId: 'r-2' }
    expect(await live.destroyRoom({ roomId: 'r' })).toEqual({ outcome: 'refused', vendor: words })
    expect(await live.getRoomInfo({ roomId: 'r' })).toEqual({ outcome: 'refused', vendor: words })
    expect(vendor.calls).toHaveLength(2)
  })
})

describe('a read may be repeated', () => {
  it('when its outcome is not known', async () => {
    const { live, vendor } = await startClient([fail(100001), (response) => response.writeHead(502).end(), ok({ RoomInfo: {} })])
    expect(await live.getRoomInfo({ roomId: 'r' })).toMatchObject({ outcome: 'ok' })
    expect(vendor.calls).toHaveLength(3)
  })

  it('twice at most', async () => {
    const { live, vendor } = await startClient([fail(100001)])
    expect(await live.getRoomInfo({ roomId: 'r' })).toMatchObject({ outcome: 'unknown', cause: 'vendor-100001' })
    expect(vendor.calls).toHaveLength(3)
  })
})

describe('what the vendor turned away undone', () => {
  it('is refused with its word', async () => {
    const { live, vendor } = await startClient([fail(100004, 'room absent')])
    expect(await live.destroyRoom({ roomId: 'r' })).toEqual({
      outcome: 'refused',
      vendor: { errorCode: 100004, errorInfo: 'room absent', requestId: 'r-2' },
    })
    expect(vendor.calls).toHaveLength(1)
  })

  it('is told from success by the code, whatever the status says', async () => {
    const { live } = await startClient([text('{"ActionStatus":"OK","ErrorCode":100006}')])
    expect(await live.destroyRoom({ roomId: 'r' })).toEqual({ outcome: 'refused', vendor: { errorCode: 100006 } })
  })

  it('is a matter of configuration, and not repeated', async () => {
    const { live, vendor } = await startClient([fail(70009)])
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'configuration', vendor: { errorCode: 70009 } })
    expect(vendor.calls).toHaveLength(1)
  })

  it('is sent again after a while when it was throttled', async () => {
    const { live, vendor } = await startClient([fail(60007), fail(60007), ok()])
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'ok' })
    const [first, second, third] = vendor.calls.map(({ at }) => at)
    expect(second! - first!).toBeGreaterThanOrEqual(195)
    expect(third! - second!).toBeGreaterThanOrEqual(395)
  })

  it('waits a second where one room id may be created once a second', async () => {
    const { live, vendor } = await startClient([fail(100012), ok()])
    expect(await live.createRoom({ roomId: 'r', seatTemplate: 'Karaoke', info: {} })).toMatchObject({ outcome: 'ok' })
    expect(vendor.calls[1]!.at - vendor.calls[0]!.at).toBeGreaterThanOrEqual(995)
  })

  it('is throttled in the end when it stays so', async () => {
    const { live, vendor } = await startClient([fail(60011)])
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'throttled', vendor: { errorCode: 60011 } })
    expect(vendor.calls).toHaveLength(4)
  })

  it.each([
    [100012, 990],
    [70050, 4000],
  ])('%i is not waited for beyond the deadline', async (code, timeoutMs) => {
    const { live, vendor } = await startClient([fail(code)], { timeoutMs })
    const started = performance.now()
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'throttled' })
    expect(performance.now() - started).toBeLessThan(timeoutMs)
    expect(vendor.calls).toHaveLength(1)
  })

  it('given little of the deadline is left, when a write is repeated, then its answer is waited for all the same', async () => {
    const clock = vi.spyOn(performance, 'now').mockReturnValue(0)
    onTestFinished(() => clock.mockRestore())
    const late: VendorBehavior = (response) => {
      clock.mockReturnValue(59_700)
      response.end(JSON.stringify(fail(60007)))
    }
    const slow: VendorBehavior = (response) => setTimeout(() => response.end(JSON.stringify(ok())), 400)
    const { live } = await startClient([late, slow], { timeoutMs: 60_000 })
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'ok' })
  })

  it('becomes unknown when the repetition gets no answer', async () => {
    const { live } = await startClient([fail(60007), silent], { timeoutMs: 1500 })
    expect(await live.destroyRoom({ roomId: 'r' })).toEqual({ outcome: 'unknown', cause: 'timeout' })
  })
})

describe('the UserSig', () => {
  it('is one for many calls, and replaced when half of its day is over or the clock was set back', async () => {
    let now = Date.parse('2026-03-26T00:00:00Z')
    const { live, vendor } = await startClient([ok()], { now: () => now })
    const sigAt = async (hours: number): Promise<string | null> => {
      now = Date.parse('2026-03-26T00:00:00Z') + hours * 3_600_000
      await live.destroyRoom({ roomId: 'r' })
      return vendor.calls.at(-1)!.query.get('usersig')
    }
    const first = await sigAt(0)
    expect(await sigAt(11.9)).toBe(first)
    const second = await sigAt(12)
    expect(second).not.toBe(first)
    expect(await sigAt(13)).toBe(second)
    expect(await sigAt(1)).not.toBe(second)
  })

  it('is replaced once when the vendor thinks it expired', async () => {
    let now = 1_700_000_000_000
    const { live, vendor } = await startClient([fail(70001), ok()], { now: () => (now += 1000) })
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'ok' })
    expect(vendor.calls[0]!.query.get('usersig')).not.toBe(vendor.calls[1]!.query.get('usersig'))
  })

  it.each([70001, 60004])('is a matter of configuration when %i comes again', async (code) => {
    const { live, vendor } = await startClient([fail(code)])
    expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'configuration', vendor: { errorCode: code } })
    expect(vendor.calls).toHaveLength(2)
  })

  it('and the key are in nothing that comes out, even if the vendor repeats them', async () => {
    const { live, vendor } = await startClient([echo])
    const result = JSON.stringify(await live.destroyRoom({ roomId: 'r' }))
    expect(result).toContain('bad sig [hidden] of [hidden] !')
    expect(result).not.toContain(vendor.calls[0]!.query.get('usersig'))
    expect(result.length).toBeLessThan(1200)
  })
})
