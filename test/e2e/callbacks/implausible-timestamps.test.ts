import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createWorld, type World } from '../../support/service/world.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'

const hour = 3_600_000

describe('the ledger, given an implausible vendor timestamp', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld({ RECONCILE_RATE: '0' })
    steps = createRoomSteps(world)
  })
  afterAll(() => world.close())

  const sendCallback = async (command: string, EventTime: unknown, body: object) => {
    const callback = { CallbackCommand: `Live.CallbackAfter${command}`, Operator_Account: 'anna', EventTime, ...body }
    await world.callback(callback).expect(200)
  }
  const createRoom = (RoomId: string, time: unknown, Owner_Account = 'anna') =>
    sendCallback('CreateRoom', time, { RoomInfo: { RoomId, RoomName: 'First', RoomType: 'Live', Owner_Account } })
  const changeOwner = (RoomId: string, time: unknown, from: string, to: string) =>
    sendCallback('ChangeOwner', time, { RoomId, OriginalOwner_Account: from, CurrentOwner_Account: to })
  const renameRoom = (RoomId: string, time: unknown, RoomName: string) =>
    sendCallback('UpdateRoomInfo', time, { RoomInfo: { RoomId, RoomName } })
  const destroyRoom = (RoomId: string, time: unknown) => sendCallback('DestroyRoom', time, { RoomId, EventType: 'DestroyByUser' })
  const waitForClockTick = () => new Promise((resolve) => setTimeout(resolve, 5))
  const getFacts = async (roomId: string) =>
    (await steps.getHistory(roomId)) as { type: string; timeSource: string; claimedAt?: string; life: number }[]

  it('lets a real owner change override a change dated an hour in the future, and retains the reported timestamp', async () => {
    const now = Date.now()
    await createRoom('times-ahead', now - 5000)
    await changeOwner('times-ahead', now + hour, 'anna', 'ben')
    await waitForClockTick()
    await changeOwner('times-ahead', Date.now(), 'ben', 'carla')
    expect((await steps.getRoom('times-ahead')).owner).toBe('carla')
    expect(await steps.getOwners('times-ahead')).toMatchObject({ continuous: true })
    const [, futureDatedFact] = await getFacts('times-ahead')
    expect(futureDatedFact).toMatchObject({ timeSource: 'received', claimedAt: new Date(now + hour).toISOString() })
  })

  it.each([
    ['an hour ahead', hour],
    ['the year 9999', Date.UTC(9999, 11, 31) - Date.now()],
    ['55 seconds ahead', 55_000],
  ])(
    'corrects an incorrect future-dated event in one reconciliation check, and stores nothing in later checks (%s)',
    async (name, offsetMs) => {
      const roomId = `times-look ${name}`
      await steps.create(roomId).set('Prefer', 'wait=10').expect(200)
      await changeOwner(roomId, Date.now() + offsetMs, 'anna', 'eve')
      await renameRoom(roomId, Date.now() + offsetMs, 'Wrong')
      expect((await steps.getRoom(roomId)).owner).toBe('eve')
      await steps.reconcile(roomId).expect(200)
      expect(await steps.getRoom(roomId)).toMatchObject({ owner: 'anna', info: { roomName: 'First' }, life: 1 })
      const { revision } = await steps.getRoom(roomId)
      for (let i = 0; i < 3; i += 1) {
        await steps.reconcile(roomId).expect(200)
      }
      expect((await steps.getRoom(roomId)).revision).toBe(revision)
    },
  )

  it('eventually applies a real owner change after reconciliation has corrected a future-dated change', async () => {
    const roomId = 'times-behind'
    await steps.create(roomId).set('Prefer', 'wait=10').expect(200)
    await changeOwner(roomId, Date.now() + 50_000, 'anna', 'eve')
    await steps.reconcile(roomId).expect(200)
    await steps.actAtVendor('transferOwner', roomId, { newOwner: 'ben' })
    await world.sandbox.idle()
    await expect.poll(async () => (await steps.getRoom(roomId)).owner).toBe('ben')
  })

  it('shows a room as active when it is re-created after a destroy event dated eight hours ahead', async () => {
    await createRoom('times-anew', Date.now() - 5000)
    await destroyRoom('times-anew', Date.now() + 8 * hour)
    await waitForClockTick()
    await createRoom('times-anew', Date.now(), 'ben')
    expect(await steps.getRoom('times-anew')).toMatchObject({ life: 2, status: 'active', owner: 'ben' })
  })

  it.each([
    ['in seconds', () => Math.floor(Date.now() / 1000), 'eventTime'],
    ['of 1', () => 1, 'received'],
    ['of 0', () => 0, 'received'],
    ['in the past century', () => Date.UTC(1999, 0, 1), 'received'],
    ['beyond all years', () => 9e15, 'received'],
  ])('does not infer an earlier broadcast from an owner change that has a timestamp %s', async (name, getTime, timeSource) => {
    const roomId = `times-life ${name}`
    await createRoom(roomId, Date.now() - 60_000)
    await changeOwner(roomId, getTime(), 'anna', 'ben')
    expect(await steps.getRoom(roomId)).toMatchObject({ life: 1, owner: 'ben' })
    expect(await getFacts(roomId)).toMatchObject([{ life: 1 }, { life: 1, timeSource }])
  })

  it('does not split a broadcast in two when its create event is dated an hour in the future', async () => {
    await createRoom('times-create', Date.now() + hour)
    await waitForClockTick()
    await changeOwner('times-create', Date.now(), 'anna', 'ben')
    expect(await steps.getRoom('times-create')).toMatchObject({ life: 1, owner: 'ben', origin: 'created' })
  })
})
