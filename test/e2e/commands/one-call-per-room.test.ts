import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createSlowVendor } from '../../support/vendors/slow-vendor.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

describe('the per-room lock on vendor calls', () => {
  let vendor: Awaited<ReturnType<typeof createSlowVendor>>
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    vendor = await createSlowVendor(150)
    world = await createWorld({ LIVE_BASE_URL: vendor.url, CONFIRMATION_TIMEOUT_MS: '100' })
    vendor.forwardTo(world.sandbox.url)
    steps = createRoomSteps(world)
  })
  afterAll(async () => {
    await world.close()
    await vendor.close()
  })

  const getMaxConcurrency = (roomId: string): number => Math.max(...vendor.listCalls(roomId).map(({ together }) => together))
  const listVendorCommands = (roomId: string): string[] => vendor.listCalls(roomId).map(({ command }) => command)

  it('serializes the vendor calls of concurrent commands, manual reconciliation, and background reconciliation', async () => {
    await steps.prepare('update-room', 'busy')
    // No callback arrives, so each command is resolved by a reconciliation check while the next commands are sent.
    await steps.setFaults({ drop: 1 })
    const responses = await Promise.all([
      steps.update('busy', { roomName: 'Second' }),
      steps.changeOwner('busy', 'ben'),
      steps.reconcile('busy'),
      steps.update('busy', { notice: 'n' }),
      steps.reconcile('busy'),
      steps.create('busy'),
      steps.changeOwner('busy', 'carla'),
    ])
    expect(responses.map(({ status }) => status)).toEqual([202, 202, 200, 202, 200, 409, 202])
    expect((await steps.destroy('busy')).status).toBe(202)
    await eventually(
      () => steps.getRoom('busy'),
      ({ pendingOperations }) => pendingOperations.length === 0,
    )
    expect(new Set(listVendorCommands('busy'))).toEqual(
      new Set(['create_room', 'update_room_info', 'change_room_owner', 'destroy_room', 'get_room_info']),
    )
    expect(getMaxConcurrency('busy')).toBe(1)
  })

  it('delays reconciliation of a destroyed room while a command is in flight', async () => {
    await steps.setFaults()
    await steps.prepare('destroy-room', 'gone')
    expect((await steps.destroy('gone').set('Prefer', 'wait=10')).status).toBe(200)
    const sendLateRename = (roomName: string) =>
      world.callback({
        CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
        RoomInfo: { RoomId: 'gone', RoomName: roomName },
        EventTime: Date.now(),
      })
    const before = listVendorCommands('gone').length
    const [response] = await Promise.all([steps.changeOwner('gone', 'ben'), sendLateRename('Late'), sendLateRename('Later')])
    expect(response?.status).toBe(404)
    await eventually(
      async () => listVendorCommands('gone').slice(before),
      (commands) => commands.includes('get_room_info'),
    )
    expect(getMaxConcurrency('gone')).toBe(1)
  })
})
