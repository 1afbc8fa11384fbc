import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Sandbox } from '../src/index.js'
import { startSandbox, createUserSig, type VendorClient } from './support/vendor.js'

const signAs = (identifier: string) => ({ query: { identifier, usersig: createUserSig({ identifier }) } })

describe("the sandbox's REST API", () => {
  let sandbox: Sandbox
  let vendor: VendorClient
  beforeAll(async () => void ({ sandbox, vendor } = await startSandbox({ adminAccounts: ['administrator', 'ledger'] })))
  afterAll(() => sandbox.close())
  const listRequest = { Next: '', Count: 20 }

  it('responds to a correctly signed call with OK and a unique request ID', async () => {
    const [first, second] = [await vendor.call('get_room_list', listRequest), await vendor.call('get_room_list', listRequest)]
    expect(first).toMatchObject({ ActionStatus: 'OK', ErrorCode: 0, ErrorInfo: '' })
    expect(first.RequestId).not.toBe('')
    expect(second.RequestId).not.toBe(first.RequestId)
  })

  it('accepts only the configured admin accounts', async () => {
    expect(await vendor.code('get_room_list', listRequest, signAs('ledger'))).toBe(0)
    expect(await vendor.code('get_room_list', listRequest, signAs('alice'))).toBe(60010)
  })

  const hourAgo = Math.floor(Date.now() / 1000) - 3600
  it.each<[string, Record<string, string | null>, number]>([
    ['no sdkappid', { sdkappid: null }, 60012],
    ['a non-numeric sdkappid', { sdkappid: 'x' }, 60006],
    ['the sdkappid of another application', { sdkappid: '1400000001' }, 60006],
    ['no identifier', { identifier: null }, 60004],
    ['no signature', { usersig: null }, 60005],
    ['no random parameter', { random: null }, 60002],
    ['a random parameter larger than 32 bits', { random: '4294967296' }, 60002],
    ['a contenttype other than json', { contenttype: 'xml' }, 60025],
    ['a malformed signature', { usersig: 'rubbish' }, 70003],
    ['a signature made with another key', { usersig: createUserSig({ key: 'f'.repeat(64) }) }, 70009],
    ['a signature that has expired', { usersig: createUserSig({ issuedAt: hourAgo, lifetime: 3599 }) }, 70001],
    ["another account's signature", { usersig: createUserSig({ identifier: 'ledger' }) }, 70013],
    ['a signature for another application', { usersig: createUserSig({ sdkAppId: 1400000001 }) }, 70014],
    ['parameter names in the wrong case', { SdkAppId: '1400000000', sdkappid: null }, 60012],
  ])('rejects a call with %s', async (_description, query, code) => {
    const response = await vendor.call('get_room_info', { RoomId: 'r' }, { query })
    expect(response).toMatchObject({ ActionStatus: 'FAIL', ErrorCode: code })
    expect(response.ErrorInfo).not.toBe('')
  })

  it.each([
    ['empty', ''],
    ['plain text', 'hello'],
    ['an array', '[]'],
    ['null', 'null'],
    ['truncated JSON', '{"RoomId":'],
    ['larger than 2 MiB', `{"RoomId":"${'x'.repeat(2 ** 21)}"}`],
  ])('rejects a body that is %s', async (_description, raw) => {
    expect(await vendor.code('get_room_info', undefined, { raw })).toBe(60003)
  })

  it('parses the body as JSON regardless of its content type', async () => {
    const usersig = encodeURIComponent(createUserSig())
    const url = `${sandbox.url}/v4/live_engine_http_srv/get_room_list?sdkappid=1400000000&identifier=administrator&usersig=${usersig}&random=1&contenttype=json`
    const response = await fetch(url, {
      method: 'POST',
      body: JSON.stringify(listRequest),
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
    })
    expect(await response.json()).toMatchObject({ ErrorCode: 0 })
  })

  it.each([
    ['an unknown command', 'no_such_command', {}],
    ['an unknown service', 'create_room', { service: 'room_engine_http_srv' }],
    ['a GET request', 'create_room', { method: 'GET' }],
  ])('rejects %s with error code 60009', async (_description, command, options) => {
    expect(await vendor.code(command, {}, options)).toBe(60009)
  })

  it('listens only on loopback by default', () => {
    expect(sandbox.url).toMatch(/^http:\/\/127\.0\.0\.1:\d+$/)
  })
})

describe("the sandbox's rate limiter", () => {
  it('limits get_room_list to 10 calls per second and every other API to 200 calls per second', async () => {
    let nowMs = 1_700_000_000_000
    const { sandbox, vendor } = await startSandbox({ now: () => nowMs })
    const query = { usersig: createUserSig({ issuedAt: nowMs / 1000 }) }
    const countThrottledCalls = async (command: string, body: unknown, count: number) => {
      const codes = await Promise.all(Array.from({ length: count }, () => vendor.code(command, body, { query })))
      return codes.filter((code) => code === 60007).length
    }

    expect(await countThrottledCalls('get_room_list', { Next: '', Count: 20 }, 12)).toBe(2)
    expect(await countThrottledCalls('get_room_info', { RoomId: 'r' }, 203)).toBe(3)
    nowMs += 999
    expect(await countThrottledCalls('get_room_list', { Next: '', Count: 20 }, 1)).toBe(1)
    nowMs += 1
    expect(await countThrottledCalls('get_room_list', { Next: '', Count: 20 }, 1)).toBe(0)
    await sandbox.close()
  })
})
