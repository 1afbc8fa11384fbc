import { request as rawRequest } from 'node:http'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { createWorld, type World } from '../../support/service/world.js'

const buildUpdateCallback = (RoomId: string, EventTime: number) => ({
  CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
  Operator_Account: 'anna',
  RoomInfo: { RoomId, RoomName: `at ${EventTime}` },
  EventTime,
})

describe('the callback endpoint, given an unusual request', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld()))
  afterAll(() => world.close())

  const countRejections = async (): Promise<number> =>
    Number(/live_callbacks_total\{[^}]*result="refused"[^}]*\} (\d+)/.exec((await world.anonymous.get('/metrics')).text)?.[1] ?? 0)

  /** Uses Node's raw client, because other HTTP clients normalize or reject an invalid Content-Type. */
  const post = (contentType: string | undefined, body: object): Promise<number> =>
    new Promise((resolve, reject) => {
      const url = `${world.url}/callbacks/live?${buildSignedQuery()}`
      const request = rawRequest(url, { method: 'POST', headers: contentType === undefined ? {} : { 'Content-Type': contentType } })
      request.on('response', (response) => resolve((response.resume(), response.statusCode ?? 0))).on('error', reject)
      request.end(JSON.stringify(body))
    })

  it('accepts a callback URL with a trailing slash', async () => {
    await world.callback(buildUpdateCallback('trailing-slash', 1_774_546_156_000), { path: '/callbacks/live/' }).expect(200)
    expect((await world.api('get', '/v1/rooms/trailing-slash')).status).toBe(200)
  })

  it.each([
    undefined,
    '',
    'text/plain',
    'json',
    ';charset=utf-8',
    'application/x-www-form-urlencoded',
    'application/json;',
    'application/json; charset',
    'application/json, text/plain',
    'application/json\tx',
  ])('accepts a callback with the Content-Type %j', async (contentType) => {
    const roomId = `type ${contentType ?? 'none'}`.replace('\t', ' ').slice(0, 48)
    expect(await post(contentType, buildUpdateCallback(roomId, 1_774_546_156_000))).toBe(200)
    expect((await world.api('get', `/v1/rooms/${encodeURIComponent(roomId)}`)).body.info.roomName).toBe('at 1774546156000')
  })

  it.each([
    ['that is not JSON', '{', 400],
    ['that is empty', '', 400],
    ['of 300 KiB', JSON.stringify({ ...buildUpdateCallback('edge', 1), pad: 'x'.repeat(300 * 1024) }), 413],
  ])('rejects a signed body %s and counts the rejection', async (_description, body, status) => {
    const before = await countRejections()
    await world
      .callback(body)
      .expect(status)
      .expect('Content-Type', /problem\+json/)
    expect(await countRejections()).toBe(before + 1)
  })

  it('counts a callback with an invalid signature as one rejection', async () => {
    const before = await countRejections()
    await world.callback(buildUpdateCallback('edge', 2), { query: { Sign: '0'.repeat(64) } }).expect(401)
    expect(await countRejections()).toBe(before + 1)
  })
})
