import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { Sandbox } from '../src/index.js'
import { eventually, startReceiver, type TestReceiver } from './support/receiver.js'
import { startSandbox, type VendorClient } from './support/vendor.js'

describe('simulated client actions', () => {
  let sandbox: Sandbox
  let vendor: VendorClient
  let receiver: TestReceiver
  beforeEach(async () => {
    receiver = await startReceiver()
    ;({ sandbox, vendor } = await startSandbox({ callbackUrl: receiver.url }))
    await vendor.create('r', { Owner_Account: 'alice' })
  })
  afterEach(() => Promise.all([sandbox.close(), receiver.close()]))

  const getRoom = async () => (await vendor.rooms()).find((item) => item['roomId'] === 'r')
  const getLastCallback = async () => {
    await sandbox.idle()
    return receiver.received.at(-1)
  }

  const setTimers = async (body: unknown) => expect((await vendor.control('PUT', 'timers', body)).status).toBe(200)
  const waitForDestroy = () => eventually(async () => (await getRoom())?.['status'] === 'destroyed')
  const staysActive = async () => {
    await new Promise((resolve) => setTimeout(resolve, 150))
    return (await getRoom())?.['status'] === 'active'
  }

  it('includes the acting account and its platform in the callback', async () => {
    expect((await vendor.act('r', 'alice', 'rename', { roomName: 'New', clientIp: '10.1.2.3' })).status).toBe(200)
    expect(await getLastCallback()).toMatchObject({
      query: { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', OptPlatform: 'Android', ClientIP: '10.1.2.3' },
      body: { Operator_Account: 'alice', RoomInfo: { RoomName: 'New' } },
    })
    await vendor.act('r', 'alice', 'update', { coverUrl: 'https://x', platform: 'iOS' })
    expect(await getLastCallback()).toMatchObject({ query: { OptPlatform: 'iOS' }, body: { RoomInfo: { CoverURL: 'https://x' } } })
  })

  it('creates, transfers, and destroys a room', async () => {
    await vendor.act('own', 'bob', 'create', { roomName: 'Mine' })
    expect(await getLastCallback()).toMatchObject({
      body: { Operator_Account: 'bob', RoomInfo: { RoomId: 'own', RoomName: 'Mine', Owner_Account: 'bob' } },
    })
    await vendor.act('own', 'bob', 'transferOwner', { newOwner: 'carol' })
    expect(await getLastCallback()).toMatchObject({
      body: { Operator_Account: 'bob', OriginalOwner_Account: 'bob', CurrentOwner_Account: 'carol' },
    })
    expect((await vendor.act('own', 'bob', 'dissolve')).body).toMatchObject({ ok: false, errorCode: 100006 })
    expect((await vendor.act('own', 'carol', 'dissolve')).status).toBe(200)
    expect(await getLastCallback()).toMatchObject({ body: { Operator_Account: 'carol', EventType: 'DestroyByUser', RoomId: 'own' } })
  })

  it('sends member callbacks when a user enters, goes offline, comes back online, and leaves', async () => {
    await vendor.act('r', 'bob', 'enter')
    for (const action of ['loseHeartbeat', 'loseHeartbeat', 'resumeHeartbeat', 'leave']) {
      await vendor.act('r', 'bob', action)
    }
    await sandbox.idle()
    expect(receiver.received.slice(1).map(({ body }) => body)).toEqual(
      [
        ['Online', 'Enter'],
        ['Offline', 'HeartbeatInterrupt'],
        ['Online', 'HeartbeatRecover'],
        ['Offline', 'Leave'],
      ].map(([EventType, EventCause]) => ({
        CallbackCommand: 'Live.CallbackAfterMemberStateChanged',
        RoomId: 'r',
        EventType,
        EventCause,
        MemberList: [{ Member_Account: 'bob' }],
        EventTime: expect.any(Number),
      })),
    )
    expect(await getRoom()).toMatchObject({ members: [], viewCount: 1 })
    expect((await vendor.act('r', 'bob', 'leave')).body).toMatchObject({ errorCode: 100005 })
  })

  it('rejects entry into a full room', async () => {
    await vendor.code('update_room_info', { RoomInfo: { RoomId: 'r', MaxMemberCount: 1 } })
    await vendor.act('r', 'bob', 'enter')
    expect((await vendor.act('r', 'carol', 'enter')).body).toMatchObject({ errorCode: 100008 })
  })

  it.each<[string, Record<string, unknown>, number]>([
    ['an unknown action', { roomId: 'r', account: 'bob', action: 'dance' }, 400],
    ['an action without an account', { roomId: 'r', action: 'enter' }, 400],
    ['a rename without a name', { roomId: 'r', account: 'alice', action: 'rename' }, 400],
    ['an action in an unknown room', { roomId: 'x', account: 'bob', action: 'enter' }, 409],
    ['a transfer without a new owner', { roomId: 'r', account: 'alice', action: 'transferOwner' }, 409],
  ])('rejects %s', async (_description, body, status) => {
    expect((await vendor.control('POST', 'act', body)).status).toBe(status)
  })

  describe('automatic destruction', () => {
    it("uses the vendor's default delays and rejects invalid timer settings", async () => {
      const defaults = { afterNoUsersMs: 1_800_000, afterOwnerLeaveMs: null, afterOwnerOfflineMs: null }
      expect((await vendor.control('GET', 'timers')).body).toEqual(defaults)
      await setTimers({ afterOwnerLeaveMs: 5 })
      await setTimers({})
      expect((await vendor.control('GET', 'timers')).body).toEqual(defaults)
      expect((await vendor.control('PUT', 'timers', { rule1: 5 })).status).toBe(400)
      expect((await vendor.control('PUT', 'timers', { afterNoUsersMs: -1 })).status).toBe(400)
    })

    it('destroys a room after its last user leaves, and attributes this to the @TIM#SYSTEM account', async () => {
      await setTimers({ afterNoUsersMs: 30 })
      expect(await staysActive()).toBe(true)
      await vendor.act('r', 'bob', 'enter')
      expect(await staysActive()).toBe(true)
      await vendor.act('r', 'bob', 'leave')
      expect(await waitForDestroy()).toBe(true)
      expect(await getLastCallback()).toMatchObject({
        query: { OptPlatform: 'Unknown' },
        body: {
          CallbackCommand: 'Live.CallbackAfterDestroyRoom',
          Operator_Account: '@TIM#SYSTEM',
          EventType: 'DestroyBySystem',
          Statistic: { TotalViewers: 1 },
        },
      })
    })

    it('does not destroy an empty room until its bots are removed', async () => {
      await setTimers({ afterNoUsersMs: 30 })
      await vendor.act('r', 'robo', 'addBot')
      await vendor.act('r', 'bob', 'enter')
      await vendor.act('r', 'bob', 'leave')
      expect(await staysActive()).toBe(true)
      await vendor.act('r', 'alice', 'removeBot', { bot: 'robo' })
      expect(await waitForDestroy()).toBe(true)
    })

    it('destroys a room after its owner leaves, if that timer is enabled', async () => {
      await vendor.act('r', 'alice', 'enter')
      await vendor.act('r', 'bob', 'enter')
      await vendor.act('r', 'alice', 'leave')
      expect(await staysActive()).toBe(true)
      await setTimers({ afterOwnerLeaveMs: 30 })
      expect(await waitForDestroy()).toBe(true)
    })

    it("destroys a room if the offline timer is enabled and the owner's heartbeat does not resume", async () => {
      await setTimers({ afterOwnerOfflineMs: 60_000 })
      await vendor.act('r', 'alice', 'enter')
      await vendor.act('r', 'bob', 'enter')
      await vendor.act('r', 'alice', 'loseHeartbeat')
      await vendor.act('r', 'alice', 'resumeHeartbeat')
      await setTimers({ afterOwnerOfflineMs: 30 })
      expect(await staysActive()).toBe(true)
      await vendor.act('r', 'alice', 'loseHeartbeat')
      expect(await waitForDestroy()).toBe(true)
    })

    it('keeps a room alive after its owner leaves if that owner is a bot or has transferred the room', async () => {
      await setTimers({ afterOwnerLeaveMs: 50, afterOwnerOfflineMs: 50 })
      await vendor.act('r', 'bob', 'enter')
      await vendor.act('r', 'alice', 'enter')
      await vendor.act('r', 'alice', 'addBot')
      await vendor.act('r', 'alice', 'leave')
      expect(await staysActive()).toBe(true)
      await vendor.code('change_room_owner', { RoomId: 'r', NewOwner_Account: 'bob' })
      await vendor.act('r', 'alice', 'removeBot')
      expect(await staysActive()).toBe(true)
    })
  })

  it('removes all rooms on DELETE /_sandbox/rooms', async () => {
    expect((await vendor.control('DELETE', 'rooms')).status).toBe(204)
    expect(await vendor.rooms()).toEqual([])
    expect((await vendor.create('r')).ErrorCode).toBe(0)
  })
})
