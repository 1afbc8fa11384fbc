import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

describe('a running service whose EventStoreDB is restored from an older backup', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld({ AUDIT_CHECKPOINT_INTERVAL_MS: '100' }, {}, 'eventstoredb')))
  afterAll(() => world.close())

  it('serves the remaining data, stops signing checkpoints, and records new callbacks', async () => {
    const steps = createRoomSteps(world)
    const get = async (path: string) => world.api('get', path)
    const listRoomIds = async () => (await get('/v1/rooms?sort=roomId')).body.items.map(({ roomId }: { roomId: string }) => roomId)
    const getStatus = async () => (await get('/v1/status')).body
    await steps.create('kept').set('Prefer', 'wait=10').expect(200)
    await steps.getOwners('kept')
    const restore = world.store.double!.backUp()
    await steps.changeOwner('kept', 'ben').set('Prefer', 'wait=10').expect(200)
    await steps.create('lost').set('Prefer', 'wait=10').expect(200)
    await eventually(listRoomIds, (ids) => ids.length === 2)
    const { checkpoint: before } = await eventually(getStatus, ({ checkpoint }) => checkpoint.last?.size >= 9)

    await restore()

    await eventually(listRoomIds, (ids) => ids.length === 1)
    expect((await steps.getRoom('kept')).owner).toBe('anna')
    expect((await get('/v1/rooms/lost')).status).toBe(404)
    // A checkpoint that was being made during the restore first reports that its tree is behind.
    const { checkpoint } = await eventually(getStatus, (current) => current.checkpoint.refused?.includes('has a checkpoint') === true)
    expect(checkpoint.refused).toMatch(/has a checkpoint of \d+ events.*restored backup/)
    expect(Number(/checkpoint of (\d+)/.exec(checkpoint.refused)![1])).toBeGreaterThanOrEqual(before.last.size)
    await steps.changeOwner('kept', 'carla').set('Prefer', 'wait=10').expect(200)
    // The vendor was not restored, so its callback names ben as the previous owner.
    expect((await steps.getOwners('kept')).items).toMatchObject([{ to: 'anna' }, { to: 'ben', link: 'inferred' }, { to: 'carla' }])
    await eventually(async () => (await get('/v1/rooms?owner=carla')).body.items.length === 1)
  })
})
