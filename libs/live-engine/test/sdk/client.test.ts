import { expect, it, onTestFinished } from 'vitest'
import { fail, ok, startVendor, type VendorBehavior } from '../support/vendor-server.js'
import { createClient, VendorError } from '../../src/sdk/index.js'

const startClient = async (...behaviors: VendorBehavior[]) => {
  const vendor = await startVendor(...behaviors)
  const client = createClient({ baseUrl: vendor.url, sdkAppId: 1400000000, adminAccount: 'administrator', secretKey: 'key' })
  onTestFinished(async () => {
    await vendor.close()
    await client.close()
  })
  return { vendor, client }
}

it('signs each call and sends the right fields to create, update, read, and destroy a room', async () => {
  const room = { RoomId: 'live-42', Owner_Account: 'ben', RoomName: 'Karaoke' }
  const { vendor, client } = await startClient(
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

it('throws a VendorError for a rejection or a dropped connection, and retries a throttled call', async () => {
  const { vendor, client } = await startClient(fail(100004, 'room not exist'), fail(60007), ok(), (response) => response.destroy())
  const changeOwner = () => client.changeRoomOwner({ roomId: 'live-42', newOwner: 'ben' })

  await expect(changeOwner()).rejects.toMatchObject({ outcome: 'refused', errorCode: 100004, requestId: 'r-2' })
  await changeOwner()
  const error: unknown = await changeOwner().catch((thrown: unknown) => thrown)

  expect(error).toBeInstanceOf(VendorError)
  expect(error).toMatchObject({ outcome: 'unknown', errorCode: undefined })
  // The throttled call was retried once. The call with the dropped connection was not retried.
  expect(vendor.calls).toHaveLength(4)
})

it('sends the seat count and the recording options when creating a room', async () => {
  const { vendor, client } = await startClient(ok())

  await client.createRoom({
    roomId: 'live-42',
    seatTemplate: 'Karaoke',
    maxSeatCount: 6,
    isUnlimitedRoomEnabled: false,
    isCloudRecordEnabled: false,
  })

  expect(vendor.calls[0]!.body).toMatchObject({ RoomInfo: { MaxSeatCount: 6, IsUnlimitedRoomEnabled: false, IsCloudRecordEnabled: false } })
})
