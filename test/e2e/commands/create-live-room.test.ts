import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { createWorld, type World } from '../../support/service/world.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'

let world: World
let steps: ReturnType<typeof createRoomSteps>
const get = async (path: string) => (await world.api('get', path).expect(200)).body
const listAnomalyKinds = async (roomId: string) =>
  (await get(`/v1/audit/anomalies?roomId=${roomId}&routine=false`)).items.map(({ kind }) => kind)
const listMissingCallbacks = async (roomId: string) => (await get('/v1/callbacks/missing')).items.filter((item) => item.roomId === roomId)
const create = (roomId: string, overrides?: object) => steps.create(roomId, overrides).set('Prefer', 'wait=30')
const videoRoom = { seatTemplate: 'VideoDynamicGrid9Seats' }

beforeAll(async () => {
  world = await createWorld({ RECONCILE_RATE: '0' })
  steps = createRoomSteps(world)
})
afterEach(() => steps.setFaults())
afterAll(() => world.close())

describe('a create for a live room of the same owner', () => {
  it('succeeds without a doubt or an anomaly if the room is as requested', async () => {
    await create('same').expect(200)

    const { body } = await create('same').expect(200)

    expect(body).toMatchObject({ status: 'confirmed', vendor: { errorCode: 100010 } })
    expect(body).not.toHaveProperty('doubtful')
    expect(await listAnomalyKinds('same')).toEqual([])
    expect(await steps.getRoom('same')).toMatchObject({ life: 1 })
  })

  it('expects no callback for a room that is older than the ledger', async () => {
    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('create', 'older', { roomName: 'First', seatTemplate: 'Karaoke' })

    await create('older').expect(200)

    expect(await listAnomalyKinds('older')).toEqual([])
    expect(await listMissingCallbacks('older')).toEqual([])
  })

  it('does not hide the lost callback of an earlier create', async () => {
    await steps.setFaults({ drop: 1 })
    await steps.create('reconnected').expect(202)

    await create('reconnected').expect(200)

    expect(await listMissingCallbacks('reconnected')).toHaveLength(1)
  })

  it('does not hide the lost callback of an accepted create that reconciliation rejects', async () => {
    await steps.setFaults({ drop: 1 })
    const { body } = await steps.create('changed').expect(202)
    await steps.actAtVendor('transferOwner', 'changed', { newOwner: 'ben' })

    await create('changed', { owner: 'ben' }).expect(200)

    expect(await steps.waitForOutcome(body.operationId)).toMatchObject({ status: 'rejected', vendor: { errorCode: 0 } })
    expect(await listMissingCallbacks('changed')).toHaveLength(1)
  })

  it('does not hide an unreported transfer to that owner', async () => {
    await create('handed-over').expect(200)
    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('transferOwner', 'handed-over', { newOwner: 'ben' })

    await create('handed-over', { owner: 'ben' }).expect(200)

    expect(await listAnomalyKinds('handed-over')).toEqual(['owner-change-unreported'])
  })

  it('returns 409 for another seat template', async () => {
    await create('video', videoRoom).expect(200)

    const { body } = await create('video').expect(409)

    expect(body).toMatchObject({ type: '/problems/room-id-taken', vendor: { errorCode: 100010 } })
    expect(await listAnomalyKinds('video')).toEqual([])
  })

  it.each([
    ['VideoDynamicGrid9Seats', 'confirmed'],
    ['Karaoke', 'rejected'],
  ])('compares the template %s once the room can be read, and is %s', async (seatTemplate, status) => {
    const roomId = `unreadable-${status}`
    await create(roomId, videoRoom).expect(200)
    await steps.setFaults({ failWith: 100001, commands: ['get_room_info'] })
    const { body } = await steps.create(roomId, { seatTemplate }).expect(202)
    await steps.setFaults()

    const operation = await steps.waitForOutcome(body.operationId)

    expect([operation.status, operation.doubtful]).toEqual([status, undefined])
    expect(await listAnomalyKinds(roomId)).toEqual([])
  })
})
