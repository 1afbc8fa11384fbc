import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { Sandbox } from '../src/index.js'
import { startSandbox, type VendorClient } from './support/vendor.js'

describe('deleting an account', () => {
  let sandbox: Sandbox
  let vendor: VendorClient
  beforeEach(async () => {
    ;({ sandbox, vendor } = await startSandbox())
    const rooms = {
      own: { Owner_Account: '1' },
      mention: { Owner_Account: 'ben', RoomName: 'Episode 1' },
      other: { Owner_Account: '10086', RoomName: 'Episode 11' },
    }
    for (const [roomId, info] of Object.entries(rooms)) {
      await vendor.create(roomId, info)
      await vendor.call('destroy_room', { RoomId: roomId })
    }
  })
  afterEach(() => sandbox.close())

  const listRoomIds = async () => (await vendor.rooms()).map(({ roomId }) => String(roomId)).toSorted()

  it("removes the account's destroyed rooms and keeps other people's rooms", async () => {
    await vendor.control('DELETE', 'accounts/1')

    expect(await listRoomIds()).toEqual(['mention', 'other'])
  })

  it('also removes destroyed rooms that mention the account as a whole word if mentions=replace is set', async () => {
    await vendor.control('DELETE', 'accounts/1?mentions=replace')

    expect(await listRoomIds()).toEqual(['other'])
  })
})
