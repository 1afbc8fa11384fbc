import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

describe('the rooms API', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld()
    steps = createRoomSteps(world)
    await steps.create('shapes').set('Prefer', 'wait=10').expect(200)
  })
  afterAll(() => world.close())

  it.each([{ reason: 'closing time' }, { force: true }])('rejects a DELETE with the body %j and destroys nothing', async (body) => {
    const response = await steps.destroy('shapes').send(body).expect(400)
    expect(Object.keys(response.body.errors)).toEqual(Object.keys(body))
    expect(await steps.getVendorRoom('shapes')).toMatchObject({ status: 'active' })
  })

  it('accepts a DELETE with an empty body', async () => {
    await steps.create('shapes-2').set('Prefer', 'wait=10').expect(200)
    await steps.destroy('shapes-2').send({}).set('Prefer', 'wait=10').expect(200)
    await steps.create('shapes-3').set('Prefer', 'wait=10').expect(200)
    await steps.destroy('shapes-3').set('Content-Type', 'application/json').set('Prefer', 'wait=10').expect(200)
  })

  it('returns the same fields for command requests and outcomes as for other history entries', async () => {
    const { body } = await world.api('get', '/v1/rooms/shapes/history?include=operations').expect(200)
    const pickCommonFields = ({ type, life, late, afterDestroy, changes }: Record<string, unknown>) => ({
      type,
      life,
      late,
      afterDestroy,
      changes,
    })
    const requestFields = { life: null, late: false, afterDestroy: false, changes: [] }
    // The callback may arrive before the vendor's response.
    expect(body.items).toHaveLength(3)
    expect(body.items.map(pickCommonFields)).toEqual(
      expect.arrayContaining([
        { type: 'RoomCreationRequested', ...requestFields },
        { type: 'RequestAccepted', ...requestFields },
        expect.objectContaining({ type: 'RoomCreated', life: 1, late: false, afterDestroy: false }),
      ]),
    )
  })
})
