import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

describe('projection lag', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld()))
  afterAll(() => world.close())

  it('is reported as 0 by the readiness check and the projection list once all events are processed', async () => {
    await createRoomSteps(world).create('behind').set('Prefer', 'wait=10').expect(200)
    const readLags = async () => {
      const ready = (await world.anonymous.get('/health/ready').expect(200)).body.details.projections
      const listed = (await world.api('get', '/v1/projections').expect(200)).body.items
      return [ready['room-history'].lag, ready['owner-trail'].lag, ...listed.map(({ lag }: { lag?: number }) => lag)]
    }
    expect(await eventually(readLags, (values) => values.every((lag) => lag === 0))).toHaveLength(4)
  })
})
