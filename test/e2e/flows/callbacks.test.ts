import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { signCallback } from '#live-engine/wire'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { createFlowWorld } from '../../support/service/flow-world.js'
import { token, type World } from '../../support/service/world.js'

const acknowledgment = { ActionStatus: 'OK', ErrorInfo: '', ErrorCode: 0 }
const baseTime = 1_774_546_156_000

describe('the callback endpoint', () => {
  let world: World
  beforeAll(async () => void (world = await createFlowWorld()))
  afterAll(() => world.close())

  const buildCreateCallback = (roomId: string, EventTime = baseTime, owner: unknown = 'anna') => ({
    CallbackCommand: 'Live.CallbackAfterCreateRoom',
    Operator_Account: 'anna',
    RoomInfo: { RoomId: roomId, RoomName: 'Name', RoomType: 'Live', Owner_Account: owner, CreateTime: Math.floor(EventTime / 1000) },
    EventTime,
  })
  const buildOwnerCallback = (RoomId: string, from: string, to: string, EventTime: number) => ({
    CallbackCommand: 'Live.CallbackAfterChangeOwner',
    RoomId,
    EventTime,
    Operator_Account: 'anna',
    CurrentOwner_Account: to,
    OriginalOwner_Account: from,
  })
  const getRoom = async (roomId: string) => (await world.api('get', `/v1/rooms/${encodeURIComponent(roomId)}`)).body

  it('acknowledges every delivery of a duplicate callback but stores it once', async () => {
    const body = buildCreateCallback('cb-1')
    for (let i = 0; i < 3; i += 1) {
      expect((await world.callback(body).expect(200)).body).toEqual(acknowledgment)
    }
    const history = await world.api('get', '/v1/rooms/cb-1/history')
    expect(history.body.items).toHaveLength(1)
    expect(history.body.items[0]).toMatchObject({ occurredAt: '2026-03-26T17:29:16.000Z', actor: { kind: 'account', id: 'anna' } })
  })

  it('builds the correct room state and owner history, and flags late events, when callbacks arrive in reverse order', async () => {
    await world.callback(buildOwnerCallback('cb-2', 'ben', 'carla', baseTime + 2000))
    await world.callback(buildCreateCallback('cb-2', baseTime))
    const gap = await world.api('get', '/v1/rooms/cb-2/owners')
    expect(gap.body).toMatchObject({ continuous: false, gaps: [{ life: 1, expected: 'anna', found: 'ben' }] })
    await world.callback(buildOwnerCallback('cb-2', 'anna', 'ben', baseTime + 1000))
    expect(await getRoom('cb-2')).toMatchObject({ owner: 'carla', life: 1, origin: 'created' })
    const owners = await world.api('get', '/v1/rooms/cb-2/owners')
    expect(owners.body.continuous).toBe(true)
    expect(owners.body.items.map(({ to, link, late }: Record<string, unknown>) => [to, link, late])).toEqual([
      ['anna', 'first', true],
      ['ben', 'continuous', true],
      ['carla', 'continuous', false],
    ])
    const history = await world.api('get', '/v1/rooms/cb-2/history')
    expect(history.body.items[2]).toMatchObject({ late: true, changes: [{ field: 'owner', before: null, after: 'ben', applied: false }] })
  })

  it('does not lose precision when an account ID is sent as a JSON number above 2^53', async () => {
    await world
      .callback(JSON.stringify(buildCreateCallback('cb-3')).replace('"Owner_Account":"anna"', '"Owner_Account":144115216631667826'), {
        command: 'Live.CallbackAfterCreateRoom',
      })
      .expect(200)
    expect((await getRoom('cb-3')).owner).toBe('144115216631667826')
  })

  it.each(['a/b', 'a%2Fb', 'two words', '-', 'quo"te\'s', 'x'.repeat(48)])('finds a room by the ID %j', async (roomId) => {
    await world.callback(buildCreateCallback(roomId)).expect(200)
    expect(await getRoom(roomId)).toMatchObject({ roomId, owner: 'anna' })
    const history = await world.api('get', `/v1/rooms/${encodeURIComponent(roomId)}/history`)
    expect(history.body.items).toHaveLength(1)
  })

  it('acknowledges and quarantines a callback with a 49-byte room ID or an unrecognized body', async () => {
    const unrecognized = [
      buildCreateCallback('y'.repeat(49)),
      { CallbackCommand: 'Live.CallbackAfterSomethingNew', RoomId: 'cb-4' },
      { CallbackCommand: 'Live.CallbackAfterChangeOwner', RoomId: 7, EventTime: 'soon' },
    ]
    for (const body of unrecognized) {
      expect((await world.callback(body).expect(200)).body).toEqual(acknowledgment)
    }
    for (const body of unrecognized) {
      await world.callback(body).expect(200)
    }
    // A real server is shared, so it may contain callbacks from other tests.
    const quarantined = (await world.api('get', '/v1/quarantine')).body.items.slice(-unrecognized.length)
    expect(quarantined.map(({ command }: { command: string }) => command)).toEqual(unrecognized.map((body) => body.CallbackCommand))
    expect(JSON.parse(quarantined[1].callback.body)).toEqual(unrecognized[1])
    const replayed = await world.api('post', `/v1/quarantine/${quarantined[1].eventId}/replay`)
    expect(replayed.body).toMatchObject({ status: 422, type: '/problems/still-not-recognised' })
  })

  it.each([
    'Live.CallbackAfterMemberStateChanged',
    'Live.CallbackMemberStateChanged',
    'Live.CallbackBeforeSendGift',
    'Mic.CallbackAfterSeatInfoChanged',
  ])('acknowledges %s without storing it, because it does not change the room', async (CallbackCommand) => {
    await world
      .callback({ CallbackCommand, RoomId: 'cb-5', EventTime: baseTime, EventType: 'Online', EventCause: 'Enter', MemberList: [] })
      .expect(200, acknowledgment)
    expect((await getRoom('cb-5')).status).toBe(404)
  })

  describe('when a request is invalid', () => {
    const expectRejection = async (
      request: PromiseLike<{ status: number; headers: Record<string, string>; body: { status: number } }>,
      status: number,
    ) => {
      const response = await request
      expect(response.status).toBe(status)
      expect(response.headers['content-type']).toContain('application/problem+json')
      expect(response.body.status).toBe(status)
    }
    const valid = buildCreateCallback('never')

    it.each([
      ['not JSON', '{"CallbackCommand":', 400],
      ['malformed JSON', '[1,2}', 400],
      ['empty', '', 400],
      ['300 KiB', JSON.stringify({ ...buildCreateCallback('never'), Padding: 'x'.repeat(300 * 1024) }), 413],
    ])('stores nothing for a body that is %s', async (_, body, status) => {
      await expectRejection(world.callback(body, { command: 'Live.CallbackAfterCreateRoom' }), status)
    })

    it('responds to invalid UTF-8 with 400', async () => {
      const query = buildSignedQuery({ CallbackCommand: 'Live.CallbackAfterCreateRoom' })
      const body = Buffer.concat([Buffer.from('{"RoomId":"'), Buffer.from([0xc3, 0x28]), Buffer.from('"}')])
      const response = await fetch(`${world.url}/callbacks/live?${query}`, { method: 'POST', body })
      expect(response.status).toBe(400)
    })

    it.each([
      ['a wrong SdkAppid', { SdkAppid: '1400000001' }, 403],
      ['a wrong Sign', { Sign: '0'.repeat(64) }, 401],
      ['an empty Sign', { Sign: '' }, 401],
      ['a non-numeric RequestTime', { RequestTime: 'now' }, 401],
    ])('rejects a callback with %s (%o)', async (_, query, status) => {
      await expectRejection(world.callback(valid, { query }), status)
    })

    it('returns 401 for a two-minute-old signature', async () => {
      const staleTime = String(Math.floor(Date.now() / 1000) - 120)
      await expectRejection(world.callback(valid, { query: { RequestTime: staleTime, Sign: signCallback(token, staleTime) } }), 401)
    })

    it('rejects a missing Sign or SdkAppid, and a parameter that appears twice with different capitalization', async () => {
      const post = (query: string) => world.anonymous.post(`/callbacks/live?${query}`).send(valid)
      await expectRejection(post('SdkAppid=1400000000&CallbackCommand=Live.CallbackAfterCreateRoom'), 401)
      await expectRejection(post('CallbackCommand=Live.CallbackAfterCreateRoom'), 403)
      await expectRejection(post('SdkAppid=1400000000&sdkAppId=1400000000'), 400)
    })

    it('does not store any of the rejected callbacks', async () => {
      expect((await getRoom('never')).status).toBe(404)
      const metrics = await world.anonymous.get('/metrics')
      expect(metrics.text).toMatch(/live_callbacks_total\{[^}]*result="refused"[^}]*\} [1-9]/)
    })
  })

  it('accepts any content type, and treats parameter names as case-insensitive', async () => {
    const requestTime = String(Math.floor(Date.now() / 1000))
    const query = new URLSearchParams({
      SDKAPPID: '1400000000',
      callbackcommand: 'Live.CallbackAfterCreateRoom',
      requesttime: requestTime,
      SIGN: signCallback(token, requestTime),
    })
    const response = await world.anonymous
      .post(`/callbacks/live?${query}`)
      .set('Content-Type', 'text/plain')
      .send(JSON.stringify(buildCreateCallback('cb-6')))
    expect(response.body).toEqual(acknowledgment)
    expect(await getRoom('cb-6')).toMatchObject({ roomId: 'cb-6' })
  })
})
