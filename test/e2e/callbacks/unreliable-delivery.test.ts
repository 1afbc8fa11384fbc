import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

type Entry = { type: string; eventId: string; afterDestroy: boolean; source: string; occurredAt: string }

describe('the ledger, given late, duplicated, reordered, or lost callbacks', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld({ RECONCILE_RATE: '0' })
    steps = createRoomSteps(world)
  })
  afterEach(() => steps.setFaults())
  afterAll(() => world.close())

  it.each([
    ['doubled', { duplicate: 1 }],
    ['in disorder', { shuffle: 0.7 }],
    ['late', { delayMs: 300 }],
    ['all of it', { duplicate: 0.5, shuffle: 0.5, delayMs: 50 }],
  ])("matches the vendor's room state and stores each event once (callback fault: %s)", async (name, fault) => {
    const roomId = `disorder ${name}`
    await steps.setFaults({ seed: 7, ...fault })
    await steps.actAtVendor('create', roomId, { roomName: 'Zero' })
    const owners = ['ben', 'carla', 'dora', 'anna']
    for (const [i, newOwner] of owners.entries()) {
      await steps.actAtVendor('rename', roomId, { account: 'administrator', roomName: `Name ${i}` })
      await steps.actAtVendor('transferOwner', roomId, { account: 'administrator', newOwner })
      await steps.actAtVendor('update', roomId, { account: 'administrator', activityStatus: i, category: [i, i + 1] })
    }
    await steps.actAtVendor('dissolve', roomId)
    await steps.actAtVendor('create', roomId, { account: 'erik', roomName: 'Again' })
    await steps.actAtVendor('transferOwner', roomId, { account: 'erik', newOwner: 'fay' })
    await world.sandbox.idle()

    const vendorRoom = await steps.getVendorRoom(roomId)
    const { info, ...room } = await steps.getRoom(roomId)
    expect(room).toMatchObject({ status: vendorRoom.status, life: 2, owner: 'fay', admins: vendorRoom.admins, destroyedAt: null })
    // The ledger reports only what the callbacks said about the room.
    expect({ ...vendorRoom.info, roomType: 'Live' }).toMatchObject(info)
    const history: Entry[] = await eventually(
      () => steps.getHistory(roomId),
      (items) => items.length >= 16,
    )
    const vendorCallbacks = steps.listCallbackCommands(roomId)
    expect(history).toHaveLength(vendorCallbacks.length)
    expect(new Set(history.map(({ eventId }) => eventId)).size).toBe(vendorCallbacks.length)
    const trail = await steps.getOwners(roomId)
    expect(trail).toMatchObject({ continuous: true, gaps: [] })
    expect(trail.items.map(({ life, to }: { life: number; to: string }) => [life, to])).toEqual([
      [1, 'anna'],
      ...owners.map((owner) => [1, owner]),
      [2, 'erik'],
      [2, 'fay'],
    ])
  })

  const baseTime = Date.now() - 60_000
  const buildCreateCallback = (RoomId: string) => ({
    CallbackCommand: 'Live.CallbackAfterCreateRoom',
    Operator_Account: 'anna',
    RoomInfo: { RoomId, RoomName: 'Name', RoomType: 'Live', Owner_Account: 'anna' },
    EventTime: baseTime,
  })
  const buildDestroyCallback = (RoomId: string) => ({
    CallbackCommand: 'Live.CallbackAfterDestroyRoom',
    Operator_Account: 'anna',
    RoomId,
    EventType: 'DestroyByUser',
    EventTime: baseTime + 1000,
  })
  const buildOwnerCallback = (RoomId: string) => ({
    CallbackCommand: 'Live.CallbackAfterChangeOwner',
    RoomId,
    EventTime: baseTime + 2000,
    Operator_Account: 'anna',
    CurrentOwner_Account: 'ben',
    OriginalOwner_Account: 'anna',
  })

  it('reopens a destroyed room when a newer event arrives and the room exists at the vendor', async () => {
    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('create', 'undead', { account: 'ben', roomName: 'Alive' })
    for (const body of [buildCreateCallback('undead'), buildDestroyCallback('undead'), buildOwnerCallback('undead')]) {
      await world.callback(body).expect(200)
    }
    const room = await eventually(
      () => steps.getRoom('undead'),
      ({ life }) => life === 2,
    )
    expect(room).toMatchObject({ status: 'active', origin: 'observed', owner: 'ben', info: { roomName: 'Alive' } })
    const history: Entry[] = await eventually(
      () => steps.getHistory('undead'),
      (items) => items.length === 4,
    )
    expect(history.map(({ type, afterDestroy }) => [type, afterDestroy])).toEqual([
      ['RoomCreated', false],
      ['RoomDestroyed', false],
      ['OwnerChanged', true],
      ['RoomObserved', false],
    ])
  })

  it('keeps a room destroyed when a newer event arrives but the room does not exist at the vendor', async () => {
    for (const body of [buildCreateCallback('dead'), buildDestroyCallback('dead'), buildOwnerCallback('dead')]) {
      await world.callback(body).expect(200)
    }
    await steps.reconcile('dead').expect(200)
    expect(await steps.getRoom('dead')).toMatchObject({ status: 'destroyed', life: 1, owner: 'anna', destroyCause: 'DestroyByUser' })
    const history: Entry[] = await eventually(
      () => steps.getHistory('dead'),
      // The reconciliation check that finds no room is eventually recorded too, as a fourth entry.
      (items) => items.length >= 3,
    )
    expect(history[2]).toMatchObject({ type: 'OwnerChanged', afterDestroy: true })
    expect((await steps.getOwners('dead')).items.map(({ to }: { to: string }) => to)).not.toContain('ben')
  })

  it('imports an unknown room through reconciliation, and stores nothing when reconciliation finds no change', async () => {
    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('create', 'foundling', { roomName: 'Found', category: [3] })
    expect((await steps.getRoom('foundling')).status).toBe(404)
    const adopted = await steps.reconcile('foundling').expect(200)
    expect(adopted.body).toMatchObject({ roomId: 'foundling', life: 1, origin: 'observed', owner: 'anna', createdAt: null })
    expect(adopted.body.info).toMatchObject({ roomName: 'Found', category: [3] })
    await steps.reconcile('foundling').expect(200)
    expect(await steps.getHistory('foundling')).toHaveLength(1)
    expect((await steps.getOwners('foundling')).items).toMatchObject([{ to: 'anna', since: null, link: 'first', source: 'reconciliation' }])
  })

  it('detects a missed room destruction and a missed owner change through reconciliation, and reports their cause as unknown', async () => {
    for (const roomId of ['gone', 'given']) {
      await steps.actAtVendor('create', roomId)
    }
    await world.sandbox.idle()
    const before = Date.now()
    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('dissolve', 'gone')
    await steps.actAtVendor('transferOwner', 'given', { newOwner: 'ben' })
    const destroyedRoom = await steps.reconcile('gone').expect(200)
    expect(destroyedRoom.body).toMatchObject({ status: 'destroyed', destroyCause: null, statistics: null, owner: 'anna' })
    expect(Date.parse(destroyedRoom.body.destroyedAt)).toBeGreaterThanOrEqual(before)
    const transferredRoom = await steps.reconcile('given').expect(200)
    expect(transferredRoom.body).toMatchObject({ status: 'active', owner: 'ben' })
    expect((await steps.getOwners('given')).items).toMatchObject([
      { to: 'anna' },
      { from: null, to: 'ben', link: 'gap', timeSource: 'observed', occurredAfter: expect.any(String), actor: { kind: 'system' } },
    ])
  })

  it('reports an unknown room, an unreachable vendor, and a missing scope as reconciliation errors', async () => {
    const unknown = await steps.reconcile('nobody')
    expect([unknown.status, unknown.body.type]).toEqual([404, '/problems/not-found'])
    await steps.setFaults({ http502: 1 })
    const unreachable = await steps.reconcile('given')
    expect([unreachable.status, unreachable.body.type]).toEqual([502, '/problems/vendor-unclear'])
    expect((await world.reader('post', '/v1/rooms/given/reconcile')).status).toBe(403)
  })
})
