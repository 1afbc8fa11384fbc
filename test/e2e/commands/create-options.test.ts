import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { adminAccount, createWorld, type World } from '../../support/service/world.js'

describe('the handling of room creation options', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  const uniqueId = (name: string): string => `${world.startedAt}-${name}`

  beforeAll(async () => {
    world = await createWorld()
    steps = createRoomSteps(world)
  })
  afterEach(() => steps.setFaults())
  afterAll(() => world.close())

  it.each([true, false])('sends the options to the vendor and confirms the operation (flags: %s)', async (flag) => {
    const roomId = uniqueId(`flags-${flag}`)
    const options = { maxSeatCount: 6, isUnlimitedRoomEnabled: flag, isCloudRecordEnabled: flag }

    const { body } = await steps.create(roomId, options).set('Prefer', 'wait=10').expect(200)

    expect(body.parameters).toMatchObject(options)
    expect(body.confirmation).toMatchObject({ source: 'callback', unverified: ['isUnlimitedRoomEnabled', 'isCloudRecordEnabled'] })
    expect((await steps.getVendorRoom(roomId)).info).toMatchObject(options)
    expect((await steps.getRoom(roomId)).info.maxSeatCount).toBe(6)
  })

  it("does not add default values to the operation's stored parameters", async () => {
    const roomId = uniqueId('defaults')

    const { body } = await steps.create(roomId).set('Prefer', 'wait=10').expect(200)

    expect(body.parameters).toEqual({ seatTemplate: 'Karaoke', owner: 'anna', roomName: 'First' })
    expect(body.confirmation).not.toHaveProperty('unverified')
    const { info } = await steps.getVendorRoom(roomId)
    expect(info.isUnlimitedRoomEnabled).toBe(false)
    expect(info).not.toHaveProperty('isCloudRecordEnabled')
  })

  it('rejects an Idempotency-Key that was used with other options', async () => {
    const roomId = uniqueId('key')
    await steps.create(roomId, { isCloudRecordEnabled: true }).set('Idempotency-Key', roomId).set('Prefer', 'wait=10').expect(200)
    await steps.create(roomId, { isCloudRecordEnabled: true }).set('Idempotency-Key', roomId).expect(200)
    await steps.create(roomId, { isCloudRecordEnabled: false }).set('Idempotency-Key', roomId).expect(422)
  })

  it('confirms room creation when the video template overrides maxSeatCount', async () => {
    const roomId = uniqueId('video')
    await steps.setFaults({ callbacks: { drop: 1 } })
    const { body } = await steps.create(roomId, { seatTemplate: 'VideoDynamicGrid9Seats', maxSeatCount: 4 }).expect(202)

    const RoomInfo = { RoomId: roomId, Owner_Account: 'anna', RoomName: 'First', MaxSeatCount: 9 }
    const callback = { CallbackCommand: 'Live.CallbackAfterCreateRoom', Operator_Account: adminAccount, RoomInfo, EventTime: Date.now() }
    await world.callback(callback, { query: { OptPlatform: 'RESTAPI' } }).expect(200)

    expect((await steps.waitForOutcome(body.operationId)).confirmation).toMatchObject({ source: 'callback', unverified: ['maxSeatCount'] })
  })

  it.each([
    ['maxSeatCount', 0],
    ['maxSeatCount', 1.5],
    ['maxSeatCount', '6'],
    ['isUnlimitedRoomEnabled', 'true'],
    ['isCloudRecordEnabled', 1],
    ['isCloudRecordEnabled', null],
  ])('rejects the option %s with the invalid value %j', async (field, value) => {
    const { body } = await steps.create(uniqueId('invalid'), { [field]: value }).expect(400)
    expect(Object.keys(body.errors)).toEqual([field])
  })

  it.each([{ maxSeatCount: 6 }, { isUnlimitedRoomEnabled: true }, { isCloudRecordEnabled: true }])(
    'rejects the creation-only option %j in an update',
    async (info) => {
      await steps.update(uniqueId('update'), info).expect(400)
    },
  )
})
