import { expect, it, onTestFinished } from 'vitest'
import { fail, ok, startVendor, type VendorBehavior } from '../support/vendor-server.js'
import { createClient, VendorError } from '../../src/sdk/index.js'

const clientOf = async (...behaviours: VendorBehavior[]) => {
  const vendor = await startVendor(...behaviours)
  const client = createClient({ baseUrl: vendor.url, sdkAppId: 1400000000, adminAccount: 'administrator', secretKey: 'key' })
  onTestFinished(async () => {
    await vendor.close()
    await client.close()
  })
  return { vendor, client }
}

it('given rooms at the vendor, when they are created, changed, read and destroyed, then each call is signed and has the fields', async () => {
  const room = { RoomId: 'live-42', Owner_Account: 'ben', RoomName: 'Karaoke' }
  const { vendor, client } = await clientOf(
    ok(),
    ok(),
    ok(),
    ok({ RoomInfo: room }),
    ok({ RoomList: [room], Next: 'more' }),
    ok({ Statistic: { TotalViewers: 7 } }),
  )

  await client.createRoom({ roomId: 'live-42', seatTemplate: 'Karaoke', owner: 'anna', roomName: 'Karaoke' })
  await client.updateRoomInfo({ roomId: 'live-42', notice: 'On air at seven' })
  await client.changeRoomOwner({ roomId: 'live-42', newOwner: 'ben' })
  expect(await client.getRoomInfo({ roomId: 'live-42' })).toMatchObject({ owner: 'ben', info: { roomName: 'Karaoke' } })
  expect(await client.getRoomList()).toMatchObject({ rooms: [{ roomId: 'live-42' }], next: 'more' })
  expect(await client.destroyRoom({ roomId: 'live-42' })).toEqual({ totalViewers: 7 })

  expect(vendor.calls.every(({ query }) => query.get('usersig') && query.get('identifier') === 'administrator')).toBe(true)
  expect(vendor.calls.map(({ body }) => body)).toMatchObject([
    { RoomInfo: { RoomId: 'live-42', SeatTemplate: 'Karaoke', Owner_Account: 'anna', RoomName: 'Karaoke' } },
    { RoomInfo: { RoomId: 'live-42', Notice: 'On air at seven' } },
    { RoomId: 'live-42', NewOwner_Account: 'ben' },
    { RoomId: 'live-42' },
    { Next: '', Count: 20 },
    { RoomId: 'live-42' },
  ])
})

it('given the vendor refuses, throttles or breaks off, then the error says what became of the call', async () => {
  const { vendor, client } = await clientOf(fail(100004, 'room not exist'), fail(60007), ok(), (response) => response.destroy())
  const change = () => client.changeRoomOwner({ roomId: 'live-42', newOwner: 'ben' })

  await expect(change()).rejects.toMatchObject({ outcome: 'refused', errorCode: 100004, requestId: 'r-2' })
  await change()
  const error: unknown = await change().catch((thrown: unknown) => thrown)

  expect(error).toBeInstanceOf(VendorError)
  expect(error).toMatchObject({ outcome: 'unknown', errorCode: undefined })
  // Turned away and sent again: one call more. Broken off: not sent again.
  expect(vendor.calls).toHaveLength(4)
})

it('sends the seat count and the recording options of a create', async () => {
  const { vendor, client } = await clientOf(ok())

  await client.createRoom({
    roomId: 'live-42',
    seatTemplate: 'Karaoke',
    maxSeatCount: 6,
    isUnlimitedRoomEnabled: false,
    isCloudRecordEnabled: false,
  })

  expect(vendor.calls[0]!.body).toMatchObject({ RoomInfo: { MaxSeatCount: 6, IsUnlimitedRoomEnabled: false, IsCloudRecordEnabled: false } })
})
