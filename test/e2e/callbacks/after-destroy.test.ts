import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

describe('the service, when a room may have been destroyed', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld({ LIVE_TIMEOUT_MS: '2000' })
    steps = createRoomSteps(world)
  })
  afterAll(() => world.close())

  const listObservations = async (roomId: string): Promise<{ type: string; occurredAt: string }[]> =>
    (await steps.getHistory(roomId)).filter(({ type }: { type: string }) => type === 'RoomObserved')
  const rename = (roomId: string, eventTime: number) =>
    world.callback({
      CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
      EventTime: eventTime,
      RoomInfo: { RoomId: roomId, RoomName: 'Late' },
    })

  it('checks the room if an event is dated after its destruction, and retries after a restart if the vendor was unavailable', async () => {
    await steps.prepare('destroy-room', 'ended')
    expect((await steps.destroy('ended').set('Prefer', 'wait=10')).status).toBe(200)
    await steps.setFaults({ timeout: 1, commands: ['get_room_info'] })
    expect((await rename('ended', Date.now() + 1000)).status).toBe(200)
    await world.restart()
    expect(await listObservations('ended')).toEqual([])

    await steps.setFaults()
    await world.restart()
    const observations = await eventually(
      () => listObservations('ended'),
      ({ length }) => length > 0,
    )
    expect(observations).toMatchObject([{ source: 'reconciliation', timeSource: 'observed' }])
    expect(await steps.getRoom('ended')).toMatchObject({ status: 'destroyed', life: 1 })
  })

  it('marks the room as destroyed at the next startup if the destroy callback was lost and the vendor was unavailable', async () => {
    await steps.prepare('change-owner', 'silent')
    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('dissolve', 'silent')
    await steps.setFaults({ timeout: 1, commands: ['get_room_info'] })
    const response = await steps.changeOwner('silent', 'ben')
    expect([response.status, response.body.type]).toEqual([404, '/problems/room-not-at-vendor'])
    expect(await steps.getRoom('silent')).toMatchObject({ status: 'active' })

    await world.restart()
    await steps.setFaults()
    await world.restart()
    await eventually(
      () => steps.getRoom('silent'),
      ({ status, destroyCause }) => status === 'destroyed' && destroyCause === null,
    )
  })

  it('also checks the room if the later event arrives before the destroy callback', async () => {
    await steps.actAtVendor('create', 'swapped', { roomName: 'First' })
    await eventually(
      () => steps.getRoom('swapped'),
      ({ status }) => status === 'active',
    )
    const now = Date.now()
    expect((await rename('swapped', now + 2000)).status).toBe(200)
    const destroy = {
      CallbackCommand: 'Live.CallbackAfterDestroyRoom',
      RoomId: 'swapped',
      EventType: 'DestroyByUser',
      EventTime: now + 1000,
    }
    expect((await world.callback(destroy)).status).toBe(200)
    // The room still exists at the vendor, so the reconciliation check begins a new life.
    await eventually(
      () => steps.getRoom('swapped'),
      ({ status, life }) => status === 'active' && life === 2,
    )
  })

  it.each([
    [
      'an owner change',
      'transferOwner',
      'Live.CallbackAfterChangeOwner',
      { OriginalOwner_Account: 'anna', CurrentOwner_Account: 'ben' },
      { status: 'active', owner: 'ben' },
    ],
    [
      'a room destruction',
      'dissolve',
      'Live.CallbackAfterDestroyRoom',
      { EventType: 'DestroyByUser' },
      { status: 'destroyed', owner: 'anna' },
    ],
  ])(
    "applies %s even if it is reported right after a reconciliation check and the vendor's clock is behind",
    async (_, action, command, fields, expected) => {
      const roomId = `behind-${action}`
      await steps.setFaults({ drop: 1 })
      await steps.actAtVendor('create', roomId, { roomName: 'First' })
      expect((await steps.reconcile(roomId)).status).toBe(200)
      const [observation] = await listObservations(roomId)
      await steps.actAtVendor(action, roomId, { newOwner: 'ben' })
      const body = { CallbackCommand: command, RoomId: roomId, EventTime: Date.parse(observation!.occurredAt) - 500, ...fields }
      expect((await world.callback(body)).status).toBe(200)
      await eventually(
        () => steps.getRoom(roomId),
        ({ status, owner }) => status === expected.status && owner === expected.owner,
      )
    },
  )
})
