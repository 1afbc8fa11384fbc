import { createHash } from 'node:crypto'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { createCallbackSender } from '../src/callback-sender.js'
import { createFaultInjector } from '../src/faults.js'
import { defaultSandboxSettings, type Sandbox } from '../src/index.js'
import { eventually, startReceiver, type TestReceiver } from './support/receiver.js'
import { startSandbox, type VendorClient } from './support/vendor.js'

const respondOk = () => 200

describe('the sandbox, when sending callbacks', () => {
  let sandbox: Sandbox
  let vendor: VendorClient
  let receiver: TestReceiver
  let respond: () => number | Promise<number>
  beforeEach(async () => {
    respond = respondOk
    receiver = await startReceiver(() => respond())
    ;({ sandbox, vendor } = await startSandbox({ callbackUrl: `${receiver.url}/callbacks/live`, callbackTimeoutMs: 60_000 }))
  })
  afterEach(() => Promise.all([sandbox.close(), receiver.close()]))

  const waitForCallback = (count: number) => eventually(() => receiver.received.length >= count && receiver.received[count - 1])
  const waitForBodies = async () => {
    await sandbox.idle()
    return receiver.received.map((callback) => callback.body)
  }

  it('sends every documented field when a room is created', async () => {
    const before = Date.now()
    await vendor.create('r', { Owner_Account: 'alice', RoomName: 'Evening', Category: [1, 2], CoverURL: 'https://x/y.png' })
    const { path, query, headers, body } = await waitForCallback(1)
    expect(path).toBe('/callbacks/live')
    expect(query).toEqual({
      SdkAppid: '1400000000',
      CallbackCommand: 'Live.CallbackAfterCreateRoom',
      contenttype: 'json',
      ClientIP: '127.0.0.1',
      OptPlatform: 'RESTAPI',
    })
    expect(headers['content-type']).toBe('application/json')
    const { EventTime, RoomInfo, ...rest } = body as { EventTime: number; RoomInfo: { CreateTime: number } }
    expect(rest).toEqual({ CallbackCommand: 'Live.CallbackAfterCreateRoom', Operator_Account: 'administrator' })
    expect(EventTime).toBeGreaterThanOrEqual(before)
    expect(RoomInfo).toEqual({
      RoomId: 'r',
      RoomName: 'Evening',
      RoomType: 'Live',
      Owner_Account: 'alice',
      MaxMemberCount: 300,
      IsMessageDisabled: false,
      CustomInfo: '',
      IsSeatEnabled: true,
      TakeSeatMode: 'FreeToTake',
      MaxSeatCount: 9,
      CreateTime: Math.floor(EventTime / 1000),
      IsPublicVisible: true,
      CoverURL: 'https://x/y.png',
      Category: [1, 2],
    })
  })

  it('sends every field except Notice after an update, and sends no callback if the update changed nothing', async () => {
    await vendor.create('r', { RoomName: 'Before' })
    const update = (info: Record<string, unknown>) => vendor.code('update_room_info', { RoomInfo: { RoomId: 'r', ...info } })
    expect(await update({ RoomName: 'Before', Category: [] })).toBe(0)
    await update({ RoomName: 'After', Notice: 'Welcome' })
    await update({ Notice: 'Bye' })
    const [, first, second, ...extraCallbacks] = await waitForBodies()
    expect(first).toMatchObject({ CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', Operator_Account: 'administrator' })
    expect(first?.['RoomInfo']).toEqual({
      RoomId: 'r',
      RoomName: 'After',
      MaxMemberCount: 300,
      IsMessageDisabled: false,
      CoverURL: '',
      Category: [],
      ActivityStatus: 0,
      IsPublicVisible: true,
      TakeSeatMode: 'FreeToTake',
      CustomInfo: '',
    })
    expect(second?.['RoomInfo']).toEqual(first?.['RoomInfo'])
    expect(extraCallbacks).toEqual([])
  })

  it('omits ClientIP and OptPlatform for an owner change, and sends no callback if the owner is unchanged', async () => {
    await vendor.create('r', { Owner_Account: 'alice' })
    await vendor.code('change_room_owner', { RoomId: 'r', NewOwner_Account: 'alice' })
    await vendor.code('change_room_owner', { RoomId: 'r', NewOwner_Account: 'bob' })
    const { query, body } = await waitForCallback(2)
    expect(query).toEqual({ SdkAppid: '1400000000', CallbackCommand: 'Live.CallbackAfterChangeOwner', contenttype: 'json' })
    expect(body).toEqual({
      CallbackCommand: 'Live.CallbackAfterChangeOwner',
      RoomId: 'r',
      EventTime: expect.any(Number),
      Operator_Account: 'administrator',
      CurrentOwner_Account: 'bob',
      OriginalOwner_Account: 'alice',
    })
  })

  it('sends the final state and statistics when a room is destroyed', async () => {
    await vendor.create('r', { Owner_Account: 'alice', CustomInfo: 'c' })
    await vendor.code('destroy_room', { RoomId: 'r' })
    const { query, body } = await waitForCallback(2)
    expect(query).toMatchObject({ ClientIP: '127.0.0.1', OptPlatform: 'RESTAPI' })
    expect(body).toEqual({
      CallbackCommand: 'Live.CallbackAfterDestroyRoom',
      Operator_Account: 'administrator',
      RoomId: 'r',
      EventType: 'DestroyByUser',
      EventTime: expect.any(Number),
      RoomInfo: {
        RoomName: 'r',
        RoomType: 'Live',
        Owner_Account: 'alice',
        IsSeatEnabled: true,
        TakeSeatMode: 'FreeToTake',
        MaxMemberCount: 300,
        MaxSeatCount: 9,
        Category: [],
        CustomInfo: 'c',
        IsMessageDisabled: false,
        CoverURL: '',
        ActivityStatus: 0,
        IsPublicVisible: true,
        ViewCount: 0,
        BackgroundURL: '',
        IsUnlimitedRoomEnabled: false,
      },
      Statistic: { TotalViewers: 0, TotalGiftsSent: 0, TotalGiftCoins: 0, TotalUniqueGiftSenders: 0, TotalLikesReceived: 0 },
    })
  })

  it('reports only the metadata and admins that changed', async () => {
    await vendor.create('r')
    const setMetadata = () => vendor.code('set_room_metadata', { RoomId: 'r', Metadata: [{ Key: 'k', Value: 'v' }] })
    await setMetadata()
    await setMetadata()
    await vendor.code('del_room_metadata', { RoomId: 'r', Keys: ['k', 'other'] })
    await vendor.code('modify_admin', { RoomId: 'r', OpType: 'add', Admin_Account: ['a', 'b'] })
    await vendor.code('modify_admin', { RoomId: 'r', OpType: 'delete', Admin_Account: ['b', 'zz'] })
    const commonFields = { Operator_Account: 'administrator', RoomId: 'r', EventTime: expect.any(Number) }
    expect((await waitForBodies()).slice(1)).toEqual([
      { ...commonFields, CallbackCommand: 'Live.CallbackAfterSetMetadata', Metadata: [{ Key: 'k', Value: 'v' }] },
      { ...commonFields, CallbackCommand: 'Live.CallbackAfterDelMetadata', Keys: ['k'] },
      { ...commonFields, CallbackCommand: 'Live.CallbackAfterModifyAdmin', Admin_Account: ['a', 'b'], opType: 'add' },
      { ...commonFields, CallbackCommand: 'Live.CallbackAfterModifyAdmin', Admin_Account: ['b'], opType: 'delete' },
    ])
    expect(receiver.received.at(-1)?.query).not.toHaveProperty('OptPlatform')
  })

  it('signs callbacks if a token is set', async () => {
    sandbox.setCallback(receiver.url, 'xxxxyyyy')
    const startSecond = Math.floor(Date.now() / 1000)
    await vendor.create('r')
    const { query } = await waitForCallback(1)
    expect(Number(query['RequestTime'])).toBeGreaterThanOrEqual(startSecond)
    expect(Number(query['RequestTime'])).toBeLessThanOrEqual(Date.now() / 1000)
    expect(query['Sign']).toBe(createHash('sha256').update(`xxxxyyyy${query['RequestTime']}`).digest('hex'))
  })

  it("appends its parameters to the callback URL's existing query string", async () => {
    sandbox.setCallback(`${receiver.url}/hooks/a%20b?tenant=7#top`)
    await vendor.create('r')
    const { path, query } = await waitForCallback(1)
    expect(path).toBe('/hooks/a%20b')
    expect(Object.keys(query).slice(0, 2)).toEqual(['tenant', 'SdkAppid'])
    expect(query['tenant']).toBe('7')
  })

  it("sends a room's callbacks in order, one at a time, over keep-alive connections", async () => {
    let inFlight = 0
    let maxInFlight = 0
    respond = async () => {
      maxInFlight = Math.max(maxInFlight, (inFlight += 1))
      await new Promise((resolve) => setTimeout(resolve, 5))
      inFlight -= 1
      return 200
    }
    await vendor.create('r')
    const statuses = Array.from({ length: 30 }, (_, index) => index + 1)
    for (const ActivityStatus of statuses) {
      await vendor.code('update_room_info', { RoomInfo: { RoomId: 'r', ActivityStatus } })
    }
    const receivedStatuses = (await waitForBodies()).slice(1).map((body) => (body['RoomInfo'] as Record<string, unknown>)['ActivityStatus'])
    expect(receivedStatuses).toEqual(statuses)
    expect(maxInFlight).toBe(1)
    expect(new Set(receiver.received.map((callback) => callback.connection)).size).toBeLessThan(5)
  })

  it('never repeats an EventTime within a room, even if the clock does not advance', async () => {
    const at = Date.now()
    const { sandbox: frozenClockSandbox, vendor: client } = await startSandbox({ callbackUrl: receiver.url, now: () => at })
    await client.create('r')
    await client.code('change_room_owner', { RoomId: 'r', NewOwner_Account: 'bob' })
    await client.code('destroy_room', { RoomId: 'r' })
    await client.create('r')
    await frozenClockSandbox.idle()
    expect(receiver.received.map((callback) => callback.body['EventTime'])).toEqual([at, at + 1, at + 2, at + 3])
    await frozenClockSandbox.close()
  })

  it('does not let pending callbacks for one room delay callbacks for another', async () => {
    const allReceived = Promise.withResolvers<number>()
    respond = () => {
      if (receiver.received.length === 20) {
        allReceived.resolve(200)
      }
      return allReceived.promise
    }
    await Promise.all(Array.from({ length: 20 }, (_, index) => vendor.create(`room-${index}`)))
    await sandbox.idle()
    expect(new Set(sandbox.deliveries().map(({ status }) => status))).toEqual(new Set(['delivered']))
  })

  it('responds to the REST call without waiting for the callback to be delivered', async () => {
    const { promise, resolve } = Promise.withResolvers<number>()
    respond = () => promise
    expect((await vendor.create('r')).ErrorCode).toBe(0)
    await waitForCallback(1)
    expect(sandbox.deliveries()).toMatchObject([{ status: 'pending' }])
    resolve(200)
    await sandbox.idle()
    expect(sandbox.deliveries()).toMatchObject([{ status: 'delivered', attempts: 1, httpStatus: 200 }])
  })

  it('sends a callback only after the REST response', async () => {
    const target = { url: receiver.url, commands: ['x'], tokenEnabled: false }
    const sender = createCallbackSender({ ...defaultSandboxSettings, callbackTimeoutMs: 60_000 }, target, createFaultInjector(), Date.now)
    const { promise, resolve } = Promise.withResolvers<void>()
    sender.send({ CallbackCommand: 'x', EventTime: 1 }, 'r', {
      account: 'a',
      platform: 'RESTAPI',
      clientIp: '127.0.0.1',
      responseSent: promise,
    })
    await new Promise((onTimeout) => setTimeout(onTimeout, 100))
    expect(receiver.received).toHaveLength(0)
    resolve()
    await sender.idle()
    expect(receiver.received).toHaveLength(1)
    await sender.close()
  })

  it.each([
    ['returns an error', () => 503, { httpStatus: 503 }],
    ['does not respond', () => new Promise<number>(() => undefined), {}],
  ])('moves on to the next callback without retrying if the receiver %s', async (_description, failingResponse, expectedFields) => {
    const { sandbox: shortTimeoutSandbox, vendor: client } = await startSandbox({ callbackUrl: receiver.url })
    respond = failingResponse
    await client.create('r')
    await shortTimeoutSandbox.idle()
    respond = () => 200
    await client.code('destroy_room', { RoomId: 'r' })
    await shortTimeoutSandbox.idle()
    expect(receiver.commands()).toEqual(['Live.CallbackAfterCreateRoom', 'Live.CallbackAfterDestroyRoom'])
    expect(shortTimeoutSandbox.deliveries()).toMatchObject([{ status: 'failed', attempts: 1, ...expectedFields }, { status: 'delivered' }])
    await shortTimeoutSandbox.close()
  })

  it('resends the same body when retries are enabled', async () => {
    await vendor.control('PUT', 'faults', { retry: 2 })
    const statusCodes = [503, 500, 200]
    respond = () => statusCodes.shift() ?? 200
    await vendor.create('r')
    await sandbox.idle()
    expect(sandbox.deliveries()).toMatchObject([{ status: 'delivered', attempts: 3 }])
    expect(new Set(receiver.received.map((callback) => JSON.stringify(callback.body))).size).toBe(1)
  })
})
