import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { Sandbox } from '../src/index.js'
import { startReceiver, type TestReceiver } from './support/receiver.js'
import { startSandbox, type VendorClient } from './support/vendor.js'

describe('the seat simulation', () => {
  let sandbox: Sandbox
  let vendor: VendorClient
  let receiver: TestReceiver
  beforeEach(async () => {
    receiver = await startReceiver()
    ;({ sandbox, vendor } = await startSandbox({ callbackUrl: receiver.url }))
    await vendor.create('r', { Owner_Account: 'alice', SeatTemplate: 'VideoLandscape4Seat' })
    await vendor.act('r', 'alice', 'enter')
    await vendor.act('r', 'bob', 'enter')
    await vendor.act('r', 'alice', 'takeSeat')
  })
  afterEach(() => Promise.all([sandbox.close(), receiver.close()]))

  const callSeatApi = (command: string, body = {}) => vendor.call(command, { RoomId: 'r', ...body }, { service: 'room_engine_http_mic' })
  const describeSeats = (seats: unknown) =>
    (seats as { Index: number; Member_Account?: string }[]).map((seat) => `${seat.Index}:${seat.Member_Account ?? ''}`).join(' ')
  const getCurrentSeats = async () => describeSeats((await callSeatApi('get_seat_list')).Response?.['SeatList'])
  const getLastReportedSeats = async () => {
    await sandbox.idle()
    const { body } = receiver.received.findLast((callback) => callback.body['CallbackCommand'] === 'Mic.CallbackAfterSeatInfoChanged')!
    return describeSeats(body['SeatList'])
  }

  it('reports only the changed seats by default', async () => {
    await vendor.act('r', 'bob', 'takeSeat')
    expect(await getLastReportedSeats()).toBe('1:bob')
    await vendor.act('r', 'bob', 'takeSeat', { seat: 3 })
    expect(await getLastReportedSeats()).toBe('1: 3:bob')
    await vendor.act('r', 'bob', 'leaveSeat')
    expect(await getLastReportedSeats()).toBe('3:')
  })

  it('reports every seat if seatList is set to all', async () => {
    expect(await vendor.control('PUT', 'seats', { seatList: 'all' })).toEqual({ status: 200, body: { seatList: 'all' } })
    await callSeatApi('pick_user_on_seat', { Member_Account: 'bob', Index: 2 })
    expect(await getLastReportedSeats()).toBe('0:alice 1: 2:bob 3:')
    expect((await vendor.control('PUT', 'seats', { seatList: 'some' })).status).toBe(400)
  })

  it('frees a seat when its user leaves or is kicked off, but keeps it when the user goes offline', async () => {
    await vendor.act('r', 'bob', 'takeSeat')
    await vendor.act('r', 'alice', 'loseHeartbeat')
    await vendor.act('r', 'bob', 'leave')
    expect(await getCurrentSeats()).toBe('0:alice 1: 2: 3:')
    await callSeatApi('kick_user_off_seat', { Member_Account: 'alice' })
    expect(await getLastReportedSeats()).toBe('0:')
  })

  it.each([
    [0, '0:alice 1:bob 2: 3:'],
    [1, '0:bob 1: 2: 3:'],
    [2, '0:bob 1:alice 2: 3:'],
  ])('resolves a move to an occupied seat according to Policy %i', async (Policy, expected) => {
    await vendor.act('r', 'bob', 'takeSeat')
    await callSeatApi('move_user_to_seat', { Member_Account: 'bob', SeatIndex: 0, Policy })
    expect(await getCurrentSeats()).toBe(expected)
  })

  it('rejects assigning an occupied or nonexistent seat, or seating a user who is not in the room', async () => {
    const assignSeat = async (Member_Account: string, Index: number) =>
      (await callSeatApi('pick_user_on_seat', { Member_Account, Index })).ErrorCode
    expect([await assignSeat('bob', 0), await assignSeat('bob', 4), await assignSeat('carol', 1)]).toEqual([100002, 100002, 100005])
    expect((await callSeatApi('get_seat_list', { RoomId: 'other' })).ErrorCode).toBe(100004)
  })

  it('rejects an unknown seat template and lists the valid templates', async () => {
    expect(await vendor.create('other', { SeatTemplate: 'Grid9' })).toMatchObject({
      ErrorCode: 100002,
      ErrorInfo: expect.stringContaining('VideoDynamicGrid9Seats'),
    })
  })
})
