import { setTimeout } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

const at = (clock: string): string => `2026-02-01T${clock}:00.000Z`

describe('the broadcasts API, when callbacks are lost', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  const send = (command: string, clock: string, body: object) =>
    world.callback({ CallbackCommand: `Live.CallbackAfter${command}`, EventTime: Date.parse(at(clock)), ...body }).expect(200)
  const destroy = (RoomId: string, clock: string, TotalGiftCoins: number) =>
    send('DestroyRoom', clock, { RoomId, EventType: 'DestroyByUser', Statistic: { TotalGiftCoins } })
  const setMetadata = (RoomId: string, clock: string) => send('SetMetadata', clock, { RoomId, Metadata: [{ Key: 'topic', Value: clock }] })
  const get = async (path: string, query: object = {}) => (await world.api('get', path).query(query).expect(200)).body
  const list = async (roomId: string, query: object = {}) => (await get('/v1/broadcasts', { roomId, sort: 'startedAt', ...query })).items
  const summarize = async (roomId: string, by = 'owner') => (await get('/v1/broadcasts/summary', { roomId, by })).items

  beforeAll(async () => {
    world = await createWorld()
    steps = createRoomSteps(world)
  })
  afterAll(() => world.close())

  it('infers a second broadcast when only its destroy callback was received', async () => {
    await send('CreateRoom', '09:00', { RoomInfo: { RoomId: 'lost-create', Owner_Account: 'ann' } })
    await destroy('lost-create', '10:00', 100)
    await destroy('lost-create', '12:00', 50_000)
    await destroy('lost-create', '12:00', 50_000)

    expect(await summarize('lost-create')).toMatchObject([
      { key: 'ann', broadcasts: 1, seconds: 3600, giftCoins: 100, uncertain: 0 },
      { key: null, broadcasts: 1, seconds: 0, giftCoins: 50_000, uncertain: 1 },
    ])
    expect(await summarize('lost-create', 'room')).toMatchObject([{ broadcasts: 2, giftCoins: 50_100, uncertain: 1 }])
    expect((await get('/v1/rooms/lost-create/history')).items).toMatchObject([{ life: 1 }, { life: 1 }, { life: 2, afterDestroy: false }])
    expect((await world.store.events('room-lost-create')).map(({ metadata }) => metadata['life'])).toEqual([1, 1, 2])
    expect(await get('/v1/rooms/lost-create', { at: at('11:00') })).toMatchObject({ status: null, owner: null })
  })

  it('does not credit open time to an account that appears only as the previous owner in an owner change', async () => {
    await setMetadata('predecessor', '10:00')
    await send('ChangeOwner', '12:00', { RoomId: 'predecessor', OriginalOwner_Account: 'ann', CurrentOwner_Account: 'ben' })
    await destroy('predecessor', '12:10', 900)

    expect((await get('/v1/rooms/predecessor', { at: at('11:00') })).owner).toBeNull()
    expect(await list('predecessor')).toMatchObject([
      {
        seconds: null,
        secondsAtLeast: 7800,
        owners: [
          { account: null, since: null, until: at('12:00') },
          { account: 'ben', seconds: 600 },
        ],
      },
    ])
    expect(await summarize('predecessor')).toMatchObject([
      { key: null, seconds: 7200, giftCoins: 900 },
      { key: 'ben', seconds: 600, giftCoins: 0 },
    ])
    expect(await list('predecessor', { minSeconds: 7800 })).toHaveLength(1)
    expect(await list('predecessor', { minSeconds: 7801 })).toHaveLength(0)

    const csv = await world.api('get', '/v1/broadcasts?format=csv&roomId=predecessor').expect(200)
    const [header, row] = csv.text.split('\r\n')
    expect(header).toContain(',uncertain,recordedAt,secondsAtLeast')
    expect(row!.split(',')[header!.split(',').indexOf('secondsAtLeast')]).toBe('7800')
  })

  it('counts the open time of a room with a lost destroy callback up to the last reconciliation check that found it active', async () => {
    await steps.create('lost-destroy').set('Prefer', 'wait=10').expect(200)
    await steps.reconcile('lost-destroy').expect(200)
    const { revision } = await steps.getRoom('lost-destroy')
    await setTimeout(20)
    const beforeLastCheck = new Date().toISOString()
    await steps.reconcile('lost-destroy').expect(200)
    const afterLastCheck = new Date().toISOString()
    expect((await steps.getRoom('lost-destroy')).revision).toBe(revision)

    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('dissolve', 'lost-destroy')
    await setTimeout(20)
    await steps.reconcile('lost-destroy').expect(200)
    await steps.setFaults()

    const [{ startedAt, endedWithin, seconds, secondsAtLeast, owners }] = await list('lost-destroy')
    expect(seconds).toBeNull()
    expect([beforeLastCheck <= endedWithin.after, endedWithin.after <= afterLastCheck]).toEqual([true, true])
    expect(secondsAtLeast).toBe((Date.parse(endedWithin.after) - Date.parse(startedAt)) / 1000)
    expect(owners).toMatchObject([{ account: 'anna', seconds: secondsAtLeast }])
    expect(await summarize('lost-destroy')).toMatchObject([{ key: 'anna', seconds: secondsAtLeast }])
    expect(await steps.getRoom('lost-destroy')).toMatchObject({ destroyedWithin: endedWithin })
    expect((await steps.getOwners('lost-destroy')).items).toMatchObject([{ untilWithin: endedWithin }])
    expect(await get('/v1/rooms/lost-destroy', { at: beforeLastCheck })).toMatchObject({ status: 'active', owner: 'anna' })
  })

  it('credits the previous owner with open time up to the last reconciliation check that showed them as the owner', async () => {
    await steps.create('lost-transfer').set('Prefer', 'wait=10').expect(200)
    await steps.reconcile('lost-transfer').expect(200)
    await setTimeout(20)
    const beforeLastCheck = new Date().toISOString()
    await steps.reconcile('lost-transfer').expect(200)

    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('transferOwner', 'lost-transfer', { newOwner: 'ben' })
    await steps.actAtVendor('rename', 'lost-transfer', { account: 'ben', roomName: 'Second' })
    await setTimeout(20)
    await steps.reconcile('lost-transfer').expect(200)
    await steps.setFaults()

    const [{ owners }] = await list('lost-transfer')
    expect(owners).toMatchObject([{ account: 'anna' }, { account: null }, { account: 'ben' }])
    expect(owners[0].until >= beforeLastCheck).toBe(true)
    expect(await get('/v1/rooms/lost-transfer', { at: beforeLastCheck })).toMatchObject({ owner: 'anna', info: { roomName: 'First' } })
  })

  it('sets recordedAt on a broadcast that is known only from metadata callbacks', async () => {
    await setMetadata('metadata-only', '10:00')
    const { recordedAt } = (await get('/v1/rooms/metadata-only/history')).items[0]
    expect(await list('metadata-only', { recordedSince: recordedAt })).toMatchObject([{ recordedAt }])
  })

  it('measures the duration of a live broadcast up to the time of the request', async () => {
    await send('CreateRoom', '09:00', { RoomInfo: { RoomId: 'still-live', Owner_Account: 'ann' } })
    const before = Date.now()
    const [row] = await list('still-live', { minSeconds: 60 })
    const countedUntil = Date.parse(at('09:00')) + Math.round(row.secondsAtLeast * 1000)
    expect(row.seconds).toBeNull()
    expect(countedUntil).toBeGreaterThanOrEqual(before)
    expect(countedUntil).toBeLessThanOrEqual(Date.now())
  })
})
