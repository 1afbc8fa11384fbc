import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { engineUnderTest } from '../../support/service/test-store.js'
import { createWorld, type World } from '../../support/service/world.js'

describe('a repeated callback', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  const uniqueRoomId = (name: string): string => `${world.startedAt}-${name}`
  const readStoredEvents = async (roomId: string, type: string) =>
    (await world.store.events(`room-${roomId}`)).filter((event) => event.type === type)

  beforeAll(async () => {
    world = await createWorld({ LIVE_CALLBACK_KEEP: 'Live.CallbackAfterMemberStateChanged' })
    steps = createRoomSteps(world)
  })
  afterAll(() => world.close())

  const buildCallback = (RoomId: string, event: string, EventTime: number, overrides: object = {}) => ({
    CallbackCommand: `Live.CallbackAfter${event}`,
    Operator_Account: 'anna',
    ...(event === 'UpdateRoomInfo' ? { RoomInfo: { RoomId, RoomName: 'Told' } } : { RoomId }),
    EventTime,
    ...overrides,
  })

  it('is ignored, whatever its type, even after a restart or after the room is destroyed or re-created', async () => {
    const roomId = uniqueRoomId('late')
    const at = Date.now() - 60_000
    const callbacks = [
      { ...buildCallback(roomId, 'CreateRoom', at), RoomInfo: { RoomId: roomId, RoomName: 'First', Owner_Account: 'anna' } },
      buildCallback(roomId, 'UpdateRoomInfo', at + 1),
      buildCallback(roomId, 'ChangeOwner', at + 2, { CurrentOwner_Account: 'ben', OriginalOwner_Account: 'anna' }),
      buildCallback(roomId, 'SetMetadata', at + 3, { Metadata: [{ Key: 'a', Value: 'b' }] }),
      buildCallback(roomId, 'DelMetadata', at + 4, { Keys: ['a'] }),
      buildCallback(roomId, 'ModifyAdmin', at + 5, { Admin_Account: ['carl'], opType: 'add' }),
    ]
    const destroyCallback = buildCallback(roomId, 'DestroyRoom', at + 6, { EventType: 'DestroyByUser' })
    const recreateCallback = {
      ...buildCallback(roomId, 'CreateRoom', at + 7),
      RoomInfo: { RoomId: roomId, RoomName: 'Second', Owner_Account: 'dora' },
    }
    const send = async (...bodies: object[]) => {
      for (const body of bodies) {
        await world.callback(body).expect(200)
      }
    }
    const countFacts = async () =>
      (await world.store.events(`room-${roomId}`)).filter(({ metadata }) => metadata['source'] === 'callback').length

    await send(...callbacks, ...callbacks)
    expect(await countFacts()).toBe(callbacks.length)
    await world.restart()
    await send(...callbacks)
    expect(await countFacts()).toBe(callbacks.length)
    await send(destroyCallback, ...callbacks, destroyCallback)
    expect(await countFacts()).toBe(callbacks.length + 1)
    await send(recreateCallback, ...callbacks, destroyCallback, recreateCallback)
    await world.restart()
    await send(...callbacks.toReversed(), destroyCallback, recreateCallback)
    expect(await countFacts()).toBe(callbacks.length + 2)
    const { life, owner, info } = await steps.getRoom(roomId)
    expect({ life, owner, name: info.roomName }).toEqual({ life: 2, owner: 'dora', name: 'Second' })
  })

  it('is ignored even if it has no event time', async () => {
    const roomId = uniqueRoomId('timeless')
    const { EventTime: _, ...body } = buildCallback(roomId, 'UpdateRoomInfo', 0)
    await world.callback(body).expect(200)
    await world.callback(buildCallback(roomId, 'ModifyAdmin', Date.now(), { Admin_Account: ['carl'], opType: 'add' })).expect(200)
    await world.restart()
    await world.callback(body).expect(200)
    expect(await readStoredEvents(roomId, 'RoomUpdated')).toHaveLength(1)
  })

  const otherCount = engineUnderTest === 'sqlite' ? 2_000 : 400
  it(`is ignored after ${otherCount} other callbacks for the same room and for other rooms`, async () => {
    const roomId = uniqueRoomId('others')
    const at = Date.now() - 600_000
    const first = buildCallback(roomId, 'ChangeOwner', at, { CurrentOwner_Account: 'ben', OriginalOwner_Account: 'anna' })
    const undatedCallback = buildCallback(roomId, 'SetMetadata', 0, { EventTime: null, Metadata: [{ Key: 'a', Value: 'b' }] })
    await world.callback(first).expect(200)
    await world.callback(undatedCallback).expect(200)
    const lines = Array.from({ length: otherCount }, (_, n) =>
      JSON.stringify({ body: buildCallback(n % 4 ? uniqueRoomId(`elsewhere-${n % 200}`) : roomId, 'UpdateRoomInfo', at + n) }),
    )
    for (let n = 0; n < otherCount; n += 100) {
      const { body } = await world
        .api('post', '/v1/callbacks/import')
        .send({ lines: lines.slice(n, n + 100) })
        .expect(200)
      expect(body.results.every(({ result }: { result: string }) => result === 'recorded')).toBe(true)
    }
    await world.callback(first).expect(200)
    await world.callback(undatedCallback).expect(200)
    await world.restart()
    await world.callback(first).expect(200)
    await world.callback(undatedCallback).expect(200)
    expect(await readStoredEvents(roomId, 'OwnerChanged')).toHaveLength(1)
    expect(await readStoredEvents(roomId, 'RoomMetadataSet')).toHaveLength(1)
    expect(await readStoredEvents(roomId, 'RoomUpdated')).toHaveLength(otherCount / 4)
  })

  it.each([
    ['callbackQuarantine', 'Live.CallbackAfterSomethingNew'],
    ['callbackKept', 'Live.CallbackAfterMemberStateChanged'],
  ])('is stored only once in the %s stream, even if it is resent after other callbacks or a restart', async (category, CallbackCommand) => {
    const buildNumberedCallback = (n: number) => ({ CallbackCommand, RoomId: uniqueRoomId('aside'), n, MemberList: [] })
    const countStored = async () =>
      (await world.store.events(`${category}-${CallbackCommand}`)).filter(({ metadata }) =>
        (metadata['callback'] as { body: string }).body.includes(uniqueRoomId('aside')),
      ).length
    for (let n = 0; n < 20; n += 1) {
      await world.callback(buildNumberedCallback(n)).expect(200)
    }
    await Promise.all(Array.from({ length: 5 }, () => world.callback(buildNumberedCallback(3)).expect(200)))
    await world.restart()
    for (let n = 0; n < 20; n += 1) {
      await world.callback(buildNumberedCallback(n)).expect(200)
    }
    expect(await countStored()).toBe(20)
  })
})
