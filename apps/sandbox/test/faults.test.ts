import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { Sandbox } from '../src/index.js'
import { startReceiver, type TestReceiver } from './support/receiver.js'
import { startSandbox, type VendorClient } from './support/vendor.js'

describe('fault injection', () => {
  let sandbox: Sandbox
  let vendor: VendorClient
  let receiver: TestReceiver
  beforeEach(async () => {
    receiver = await startReceiver()
    ;({ sandbox, vendor } = await startSandbox({ callbackUrl: receiver.url, hangMs: 150, rateLimit: 10_000 }))
  })
  afterEach(() => Promise.all([sandbox.close(), receiver.close()]))

  const setFaults = async (body: unknown) => expect((await vendor.control('PUT', 'faults', body)).status).toBe(200)
  const sendUpdates = async (count: number, roomId = 'r') => {
    for (let status = 1; status <= count; status += 1) {
      await vendor.code('update_room_info', { RoomInfo: { RoomId: roomId, ActivityStatus: status } })
    }
    await sandbox.idle()
  }
  const getReceivedStatuses = () =>
    receiver.received
      .map((item) => (item.body['RoomInfo'] as { ActivityStatus?: number }).ActivityStatus)
      .filter((item) => item !== undefined)

  const runWithSeed = async (seed: number, otherRooms: number) => {
    await vendor.control('DELETE', 'rooms')
    receiver.received.length = 0
    await setFaults({ seed, drop: 0.5 })
    await Promise.all(['r', ...Array.from({ length: otherRooms }, (_, index) => `n${index}`)].map((roomId) => vendor.create(roomId)))
    await Promise.all([sendUpdates(30), ...Array.from({ length: otherRooms }, (_, index) => sendUpdates(5, `n${index}`))])
    return receiver.received
      .map((item) => item.body['RoomInfo'] as { RoomId: string; ActivityStatus?: number })
      .filter((info) => info.RoomId === 'r')
      .map((info) => info.ActivityStatus ?? 0)
  }

  it('shifts the times of callbacks, signatures, and responses by the clock offset', async () => {
    const hourMs = 3_600_000
    sandbox.setCallback(receiver.url, 'xxxxyyyy')
    await setFaults({ clockOffsetMs: -hourMs })
    const [startedAt, , , { headers }, endedAt] = [
      Date.now(),
      await vendor.create('r'),
      await sandbox.idle(),
      await fetch(sandbox.url),
      Date.now(),
    ]

    const [{ body, query }] = receiver.received
    for (const time of [body['RoomInfo'].CreateTime * 1000, Number(query['RequestTime']) * 1000, Date.parse(headers.get('date'))]) {
      expect(time).toBeGreaterThan(startedAt - hourMs - 1000)
      expect(time).toBeLessThanOrEqual(endedAt - hourMs)
    }
  })

  it('shows reads the rooms as they were before the lag, while writes see the present', async () => {
    await vendor.create('old')
    await setFaults({ readLagMs: 600_000 })
    await vendor.create('new')
    expect(await vendor.code('destroy_room', { RoomId: 'old' })).toBe(0)
    const readCodes = () => Promise.all(['old', 'new'].map((RoomId) => vendor.code('get_room_info', { RoomId })))

    expect(await readCodes()).toEqual([0, 100004])
    await setFaults({})
    expect(await readCodes()).toEqual([100004, 0])
  })

  it('starts with no faults and replaces all settings on each PUT', async () => {
    const noFaults = {
      seed: 1,
      clockOffsetMs: 0,
      callbacks: { drop: 0, duplicate: 0, delayMs: 0, shuffle: 0, retry: 0 },
      rest: { failWith: null, timeout: 0, acceptThenTimeout: 0, acceptWithoutEffect: 0, http502: 0, readLagMs: 0, commands: null },
    }
    expect((await vendor.control('GET', 'faults')).body).toEqual(noFaults)
    await setFaults({ seed: 7, callbacks: { drop: 0.5 }, rest: { failWith: 60007 } })
    await setFaults({ duplicate: 1, failWith: { code: 100001, probability: 0.25 } })
    expect((await vendor.control('GET', 'faults')).body).toEqual({
      ...noFaults,
      callbacks: { ...noFaults.callbacks, duplicate: 1 },
      rest: { ...noFaults.rest, failWith: { code: 100001, probability: 0.25 } },
    })
    await setFaults({})
    expect((await vendor.control('GET', 'faults')).body).toEqual(noFaults)
  })

  it('accepts booleans as probabilities, and "callback" as an alias for "callbacks"', async () => {
    await setFaults({ callback: { drop: true, duplicate: false }, rest: { http502: true } })
    const { callbacks, rest } = (await vendor.control('GET', 'faults')).body as Record<string, object>
    expect(callbacks).toMatchObject({ drop: 1, duplicate: 0 })
    expect(rest).toMatchObject({ http502: 1, timeout: 0 })
  })

  it.each<[string, unknown, string]>([
    ['an unknown name', { dorp: 1 }, 'dorp'],
    ['an unknown name in a group', { callbacks: { timeout: 1 } }, 'callbacks.timeout'],
    ['a probability above 1', { drop: 2 }, 'drop'],
    ['a non-numeric delay', { delayMs: 'long' }, 'delayMs'],
    ['a non-numeric error code', { failWith: 'x' }, 'failWith'],
    ['a fractional seed', { seed: 1.5 }, 'seed'],
    ['a name from Object.prototype', { constructor: 1 }, 'constructor'],
    ['an array as the body', [], 'body'],
  ])('rejects %s and keeps the previous settings', async (_description, body, name) => {
    const response = await vendor.control('PUT', 'faults', body)
    expect(response.status).toBe(400)
    expect(Object.keys(response.body['errors'] as object)).toEqual([name])
    expect((await vendor.control('GET', 'faults')).body).toMatchObject({ callbacks: { drop: 0 } })
  })

  it('drops callbacks', async () => {
    await vendor.create('r')
    await sandbox.idle()
    await setFaults({ drop: 1 })
    await sendUpdates(3)
    expect(receiver.received).toHaveLength(1)
    expect(sandbox.deliveries().slice(1)).toMatchObject([{ status: 'dropped' }, { status: 'dropped' }, { status: 'dropped' }])
  })

  it('duplicates callbacks with an identical body', async () => {
    await setFaults({ duplicate: 1 })
    await vendor.create('r')
    await sandbox.idle()
    expect(receiver.received).toHaveLength(2)
    expect(receiver.received[0]?.body).toEqual(receiver.received[1]?.body)
  })

  it('delays callbacks without changing their order', async () => {
    await setFaults({ delayMs: 300 })
    await vendor.create('r')
    const startedAt = Date.now()
    await sendUpdates(3)
    expect(Date.now() - startedAt).toBeGreaterThanOrEqual(290)
    expect(getReceivedStatuses()).toEqual([1, 2, 3])
  })

  it('shuffles callbacks without losing any', async () => {
    await vendor.create('r')
    await setFaults({ shuffle: 1 })
    await sendUpdates(5)
    expect(getReceivedStatuses()).not.toEqual([1, 2, 3, 4, 5])
    expect(getReceivedStatuses().toSorted()).toEqual([1, 2, 3, 4, 5])
  })

  it('injects the same faults for the same seed, regardless of activity in other rooms', async () => {
    const first = await runWithSeed(7, 0)
    expect(first.length).toBeGreaterThan(5)
    expect(first.length).toBeLessThan(26)
    expect(await runWithSeed(7, 3)).toEqual(first)
    expect(await runWithSeed(8, 0)).not.toEqual(first)
  })

  it('returns the configured error code without executing the call', async () => {
    await setFaults({ rest: { failWith: 100001 } })
    expect((await vendor.create('r')).ErrorCode).toBe(100001)
    expect(await vendor.rooms()).toEqual([])
  })

  it('returns a gateway 502 without executing the call', async () => {
    await setFaults({ http502: 1 })
    const response = await vendor.raw('create_room', { RoomInfo: { RoomId: 'r', RoomType: 'Live', SeatTemplate: 'Karaoke' } })
    expect(response.status).toBe(502)
    expect(await response.text()).toContain('<html>')
    expect(await vendor.rooms()).toEqual([])
  })

  it('leaves a call hanging without executing it', async () => {
    await setFaults({ timeout: 1 })
    await expect(vendor.create('r')).rejects.toThrow()
    expect(await vendor.rooms()).toEqual([])
  })

  it('executes a write but withholds its response, and leaves reads unaffected', async () => {
    await setFaults({ acceptThenTimeout: 1 })
    await expect(vendor.create('r')).rejects.toThrow()
    await sandbox.idle()
    expect(receiver.commands()).toEqual(['Live.CallbackAfterCreateRoom'])
    expect(await vendor.info('r')).toMatchObject({ RoomId: 'r' })
  })

  describe('acceptWithoutEffect', () => {
    const writes: [string, object, object][] = [
      ['create_room', { RoomInfo: { RoomId: 'new', RoomType: 'Live', SeatTemplate: 'Karaoke', Owner_Account: 'anna' } }, {}],
      ['update_room_info', { RoomInfo: { RoomId: 'r', RoomName: 'Other' } }, {}],
      ['change_room_owner', { RoomId: 'r', NewOwner_Account: 'ben' }, {}],
      ['set_room_metadata', { RoomId: 'r', Metadata: [{ Key: 'k', Value: 'v' }] }, {}],
      ['modify_admin', { RoomId: 'r', OpType: 'add', Admin_Account: ['ben'] }, {}],
      ['destroy_room', { RoomId: 'r' }, { Response: { Statistic: { TotalViewers: 0, TotalGiftsSent: 0 } } }],
    ]

    it.each(writes)('reports success for %s without changing a room or sending a callback', async (command, body, expectedFields) => {
      await vendor.create('r')
      await sandbox.idle()
      const before = [await vendor.rooms(), receiver.received.length]
      await setFaults({ acceptWithoutEffect: 1 })
      expect(await vendor.call(command, body)).toMatchObject({ ActionStatus: 'OK', ErrorCode: 0, ...expectedFields })
      await sandbox.idle()
      expect([await vendor.rooms(), receiver.received.length]).toEqual(before)
      // Without the fault the same command works.
      await setFaults({})
      expect(await vendor.call(command, body)).toMatchObject({ ActionStatus: 'OK', ErrorCode: 0, ...expectedFields })
      await sandbox.idle()
      expect(await vendor.rooms()).not.toEqual(before[0])
      expect(receiver.received.length).toBe(Number(before[1]) + 1)
    })

    it('does not affect reads, and still rejects invalid calls', async () => {
      await vendor.create('r')
      await setFaults({ acceptWithoutEffect: true })
      expect(await vendor.info('r')).toMatchObject({ RoomId: 'r' })
      expect(await vendor.code('destroy_room', { RoomId: 'nobody' })).toBe(100004)
      expect((await vendor.create('r')).ErrorCode).not.toBe(0)
    })

    it('can be limited to specific commands, and occurs at about the configured probability', async () => {
      await vendor.create('r')
      await setFaults({ acceptWithoutEffect: 1, commands: ['destroy_room'] })
      await sendUpdates(1)
      expect(await vendor.info('r')).toMatchObject({ ActivityStatus: 1 })
      await setFaults({ seed: 3, acceptWithoutEffect: 0.3 })
      receiver.received.length = 0
      await sendUpdates(200)
      expect(receiver.received.length).toBeGreaterThan(110)
      expect(receiver.received.length).toBeLessThan(170)
    })

    it('does not change which calls are affected by other faults', async () => {
      const collectErrorCodes = async (extraFaults: object) => {
        await setFaults({ seed: 5, failWith: { code: 100001, probability: 0.5 }, ...extraFaults })
        const errorCodes: number[] = []
        for (let i = 0; i < 20; i += 1) {
          errorCodes.push(await vendor.code('update_room_info', { RoomInfo: { RoomId: 'r', ActivityStatus: i } }))
        }
        return errorCodes
      }
      await vendor.create('r')
      expect(await collectErrorCodes({ acceptWithoutEffect: 0.5 })).toEqual(await collectErrorCodes({}))
    })
  })

  it('can be limited to specific REST commands', async () => {
    await vendor.create('r')
    await setFaults({ failWith: 100001, rest: { commands: ['destroy_room'] } })
    expect(await vendor.code('destroy_room', { RoomId: 'r' })).toBe(100001)
    expect(await vendor.info('r')).toMatchObject({ RoomId: 'r' })
  })

  it('injects a fault at about the configured probability', async () => {
    await vendor.create('r')
    await setFaults({ failWith: { code: 100001, probability: 0.3 } })
    // The calls are sequential, because macOS queues at most 128 new connections.
    const codes = await Array.fromAsync({ length: 400 }, () => vendor.code('get_room_info', { RoomId: 'r' }))
    const failureCount = codes.filter((code) => code === 100001).length
    expect(failureCount).toBeGreaterThan(80)
    expect(failureCount).toBeLessThan(160)
  })

  it('shuts down without waiting for a hanging call', async () => {
    const { sandbox: hangingSandbox, vendor: client } = await startSandbox({ hangMs: 60_000 })
    await client.control('PUT', 'faults', { timeout: 1 })
    const call = client.create('r').catch(() => 'cut')
    await client.control('GET', 'faults')
    await hangingSandbox.close()
    expect(await call).toBe('cut')
  })
})
