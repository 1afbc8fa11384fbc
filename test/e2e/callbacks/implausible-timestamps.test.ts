import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createWorld, type World } from '../../support/world.js'
import { stepsIn } from '../../support/steps.js'

const hour = 3_600_000

describe('the ledger, given an implausible vendor timestamp', () => {
  let world: World
  let steps: ReturnType<typeof stepsIn>
  beforeAll(async () => {
    world = await createWorld({ RECONCILE_RATE: '0' })
    steps = stepsIn(world)
  })
  afterAll(() => world.close())

  const tell = async (command: string, EventTime: unknown, body: object) => {
    const callback = { CallbackCommand: `Live.CallbackAfter${command}`, Operator_Account: 'anna', EventTime, ...body }
    await world.callback(callback).expect(200)
  }
  const created = (RoomId: string, time: unknown, Owner_Account = 'anna') =>
    tell('CreateRoom', time, { RoomInfo: { RoomId, RoomName: 'First', RoomType: 'Live', Owner_Account } })
  const changed = (RoomId: string, time: unknown, from: string, to: string) =>
    tell('ChangeOwner', time, { RoomId, OriginalOwner_Account: from, CurrentOwner_Account: to })
  const renamed = (RoomId: string, time: unknown, RoomName: string) => tell('UpdateRoomInfo', time, { RoomInfo: { RoomId, RoomName } })
  const destroyed = (RoomId: string, time: unknown) => tell('DestroyRoom', time, { RoomId, EventType: 'DestroyByUser' })
  const passed = () => new Promise((resolve) => setTimeout(resolve, 5))
  const facts = async (roomId: string) =>
    (await steps.history(roomId)) as { type: string; timeSource: string; claimedAt?: string; life: number }[]

  it('lets a real owner change override a change dated an hour in the future, and retains the reported timestamp', async () => {
    const now = Date.now()
    await created('times-ahead', now - 5000)
    await changed('times-ahead', now + hour, 'anna', 'ben')
    await passed()
    await changed('times-ahead', Date.now(), 'ben', 'carla')
    expect((await steps.room('times-ahead')).owner).toBe('carla')
    expect(await steps.owners('times-ahead')).toMatchObject({ continuous: true })
    const [, wrong] = await facts('times-ahead')
    expect(wrong).toMatchObject({ timeSource: 'received', claimedAt: new Date(now + hour).toISOString() })
  })

  it.each([
    ['an hour ahead', hour],
    ['the year 9999', Date.UTC(9999, 11, 31) - Date.now()],
    ['only just believed', 55_000],
  ])(
    'corrects an incorrect future-dated event in one reconciliation check, and stores nothing in later checks (%s)',
    async (name, ahead) => {
      const roomId = `times-look ${name}`
      await steps.create(roomId).set('Prefer', 'wait=10').expect(200)
      await changed(roomId, Date.now() + ahead, 'anna', 'eve')
      await renamed(roomId, Date.now() + ahead, 'Wrong')
      expect((await steps.room(roomId)).owner).toBe('eve')
      await steps.reconcile(roomId).expect(200)
      expect(await steps.room(roomId)).toMatchObject({ owner: 'anna', info: { roomName: 'First' }, life: 1 })
      const { revision } = await steps.room(roomId)
      for (let i = 0; i < 3; i += 1) {
        await steps.reconcile(roomId).expect(200)
      }
      expect((await steps.room(roomId)).revision).toBe(revision)
    },
  )

  it('eventually applies a real owner change after reconciliation has corrected a future-dated change', async () => {
    const roomId = 'times-behind'
    await steps.create(roomId).set('Prefer', 'wait=10').expect(200)
    await changed(roomId, Date.now() + 50_000, 'anna', 'eve')
    await steps.reconcile(roomId).expect(200)
    await steps.act('transferOwner', roomId, { newOwner: 'ben' })
    await world.sandbox.idle()
    await expect.poll(async () => (await steps.room(roomId)).owner).toBe('ben')
  })

  it('shows a room as active when it is re-created after a destroy event dated eight hours ahead', async () => {
    await created('times-anew', Date.now() - 5000)
    await destroyed('times-anew', Date.now() + 8 * hour)
    await passed()
    await created('times-anew', Date.now(), 'ben')
    expect(await steps.room('times-anew')).toMatchObject({ life: 2, status: 'active', owner: 'ben' })
  })

  it.each([
    ['in seconds', () => Math.floor(Date.now() / 1000), 'eventTime'],
    ['of 1', () => 1, 'received'],
    ['of 0', () => 0, 'received'],
    ['in the past century', () => Date.UTC(1999, 0, 1), 'received'],
    ['beyond all years', () => 9e15, 'received'],
  ])('does not infer an earlier broadcast from an owner change that has a timestamp %s', async (name, time, timeSource) => {
    const roomId = `times-life ${name}`
    await created(roomId, Date.now() - 60_000)
    await changed(roomId, time(), 'anna', 'ben')
    expect(await steps.room(roomId)).toMatchObject({ life: 1, owner: 'ben' })
    expect(await facts(roomId)).toMatchObject([{ life: 1 }, { life: 1, timeSource }])
  })

  it('does not split a broadcast in two when its create event is dated an hour in the future', async () => {
    await created('times-create', Date.now() + hour)
    await passed()
    await changed('times-create', Date.now(), 'anna', 'ben')
    expect(await steps.room('times-create')).toMatchObject({ life: 1, owner: 'ben', origin: 'created' })
  })
})
