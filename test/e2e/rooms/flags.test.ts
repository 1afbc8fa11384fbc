import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

describe('a list endpoint', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld()
    steps = createRoomSteps(world)
  })
  afterAll(() => world.close())

  it("flags only the room that has a missing owner change, and includes the time of the vendor's last report", async () => {
    // Neither room exists at the vendor, so make reconciliation checks fail before they can add facts.
    await steps.setFaults({ failWith: 100001, commands: ['get_room_info'] })
    const createdAt = Date.now() - 10_000
    for (const RoomId of ['marked', 'plain']) {
      await world
        .callback({ CallbackCommand: 'Live.CallbackAfterCreateRoom', EventTime: createdAt, RoomInfo: { RoomId, Owner_Account: 'anna' } })
        .expect(200)
    }
    const callbackResponse = await world
      .callback({
        CallbackCommand: 'Live.CallbackAfterChangeOwner',
        EventTime: createdAt + 5000,
        RoomId: 'marked',
        OriginalOwner_Account: 'ben',
        CurrentOwner_Account: 'carla',
      })
      .expect(200)
    const listResponse = await world
      .reader('get', `/v1/rooms?sort=roomId&minPosition=${callbackResponse.headers['ledger-position']}`)
      .expect(200)
    const flags = listResponse.body.items.map((room: { roomId: string; flags: string[] }) => [room.roomId, room.flags])
    expect(flags).toEqual([
      ['marked', ['gap']],
      ['plain', []],
    ])
    expect(listResponse.body).not.toHaveProperty('indexLag')

    const { vendorHeardAt, updatedAt } = await steps.getRoom('marked')
    expect(Date.parse(vendorHeardAt)).toBeGreaterThan(Date.parse(updatedAt))
    const [{ recordedAt }] = (await steps.getHistory('marked')).slice(-1)
    expect(vendorHeardAt).toBe(recordedAt)
  })

  it('does not skip rooms when a client polls with recordedUntil while late callbacks arrive', async () => {
    const rooms = Array.from({ length: 60 }, (_, n) => `polled-${n}`)
    const pendingCallbacks = Promise.all(
      rooms.map((RoomId, n) =>
        world
          .callback({ CallbackCommand: 'Live.CallbackAfterCreateRoom', EventTime: Date.now() - n * 1000, RoomInfo: { RoomId } })
          .expect(200),
      ),
    )
    const seenRoomIds = new Set<string>()
    let recordedSince = '1970-01-01T00:00:00Z'
    const poll = async () => {
      const { body } = await world.reader('get', '/v1/rooms').query({ recordedSince, limit: 500 }).expect(200)
      for (const { roomId } of body.items) {
        seenRoomIds.add(roomId)
      }
      recordedSince = body.recordedUntil
      return body.items.length
    }
    const pollingController = new AbortController()
    void pendingCallbacks.finally(() => pollingController.abort())
    while (!pollingController.signal.aborted) {
      await poll()
    }
    await pendingCallbacks
    await poll()
    expect(rooms.filter((roomId) => !seenRoomIds.has(roomId))).toEqual([])
    // Only the rooms of the last millisecond are returned again.
    expect(await poll()).toBeLessThan(rooms.length)
  })

  it('returns exactly the operations with the requested statuses', async () => {
    await steps.setFaults()
    await steps.prepare('change-owner', 'asked')
    await steps.setFaults({ drop: 1 })
    const pendingOperation = await steps.changeOwner('asked', 'ben').expect(202)
    const listOperationKinds = async (status: string): Promise<string[]> =>
      (
        await world.api('get', `/v1/operations?roomId=asked&status=${status}&minPosition=${pendingOperation.body.position}`).expect(200)
      ).body.items.map(({ kind }: { kind: string }) => kind)
    expect(await listOperationKinds('requested,accepted,unresolved')).toEqual(['change-owner'])
    expect(await listOperationKinds('accepted,confirmed')).toEqual(['change-owner', 'create-room'])
    await world.api('get', '/v1/operations?status=accepted,open').expect(400)
  })
})
