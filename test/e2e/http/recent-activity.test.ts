import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

describe('the API for recent activity', () => {
  let world: World
  const get = async (path: string) => (await world.api('get', path).expect(200)).body
  beforeAll(async () => {
    world = await createWorld({ AUDIT_CHECKPOINT_INTERVAL_MS: '100' })
    const { create, actAtVendor, getRoom, destroy } = createRoomSteps(world)
    for (const [roomId, account] of [
      ['own', 'anna'],
      ['taken', 'mallory'],
    ] as const) {
      await create(roomId).set('Prefer', 'wait=10').expect(200)
      const change = { RoomId: roomId, Operator_Account: account, OriginalOwner_Account: 'anna', CurrentOwner_Account: 'ben' }
      await world.callback({ CallbackCommand: 'Live.CallbackAfterChangeOwner', EventTime: Date.now(), ...change }).expect(200)
      // Wait for another checkpoint, so that the events lie on both sides of one.
      const count = (await get('/v1/audit/checkpoints')).items.length
      await eventually(async () => (await get('/v1/audit/checkpoints')).items.length > count)
    }
    await actAtVendor('create', 'live_frank', { account: 'frank' })
    await eventually(async () => (await getRoom('live_frank')).owner === 'frank')
    await destroy('live_frank').set('Prefer', 'wait=10').expect(200)
  })
  afterAll(() => world.close())

  it.each(['', 'types=OwnerChanged', 'roomId=own', 'roomId=own&types=RoomCreated', 'roomId=none'])(
    'returns the newest events of the feed for the filter "%s"',
    async (filter) => {
      const fullFeed = await get(`/v1/events?limit=500&${filter}`)
      const { cursor } = await get('/v1/events?after=now')
      for (const last of [1, 2, 7, 100]) {
        expect(await get(`/v1/events?last=${last}&${filter}`)).toEqual({ events: fullFeed.events.slice(-last), cursor })
      }
    },
  )

  it.each(['', '&lateMs=3600000'])('marks only commands and the actions of an owner as routine (%s)', async (options) => {
    const listAnomalies = async (routine: boolean) => (await get(`/v1/audit/anomalies?routine=${routine}${options}`)).items
    expect(await listAnomalies(true)).toMatchObject([
      { type: 'RoomDestructionRequested' },
      { roomId: 'own', actor: { id: 'anna' }, newOwner: 'ben', routine: true },
    ])
    expect(await listAnomalies(false)).toContainEqual(expect.objectContaining({ roomId: 'taken', newOwner: 'ben' }))
    expect(await listAnomalies(false)).not.toContainEqual(expect.objectContaining({ roomId: 'own' }))
  })

  it('counts routine anomalies as open unless they are filtered out', async () => {
    const { open } = await get('/v1/audit/anomalies/open')
    expect(await get('/v1/audit/anomalies/open?routine=false')).toEqual({ open: open - 2 })
  })

  it('shows the room ID of a recent callback, but hides it after the account in that ID is erased', async () => {
    expect((await get('/v1/callbacks')).recent[0]).toMatchObject({ result: 'recorded', roomId: 'live_frank' })
    await world.api('post', '/v1/erasures').send({ account: 'frank', reason: 'A request' }).expect(202)
    expect(JSON.stringify(await get('/v1/callbacks'))).not.toContain('frank')
  })
})
