import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const roomIds = Array.from({ length: 24 }, (_, n) => `held ${String(n).padStart(2, '0')}`)

describe('the mass-deletion hold', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld({ RECONCILE_RATE: '0' })
    steps = createRoomSteps(world)
    // The vendor's first rooms have another CreateTime than the ledger's. Otherwise, the restarts would explain the missing rooms.
    await sendCallbacks(world, ...roomIds.map((roomId) => buildCreateCallback(roomId, 'anna', Date.now() - 60_000)))
    await eventually(async () => (await listActiveRooms()).length === roomIds.length)
    await steps.setFaults({ drop: 1 })
    for (const roomId of roomIds.slice(0, 4)) {
      await steps.actAtVendor('create', roomId)
    }
    await world.restart({ RECONCILE_RATE: '100' })
    await eventually(async () => (await getDrift()).state === 'held')
  })
  afterAll(() => world.close())

  const listActiveRooms = async (): Promise<readonly string[]> =>
    (await world.api('get', '/v1/rooms?status=active&limit=500')).body.items.map(({ roomId }: { roomId: string }) => roomId)
  const getDrift = async () => (await world.api('get', '/v1/drift').expect(200)).body
  const decide = (body: object) => world.api('post', '/v1/drift').send(body)

  it('does not mark the missing rooms as destroyed and reports the hold, even after a restart', async () => {
    for (const restart of [false, true]) {
      if (restart) {
        await world.restart({ RECONCILE_RATE: '100' })
      }
      expect(await getDrift()).toMatchObject({ state: 'held', decision: null, hold: { missing: 20, looked: 24 }, remaining: 20 })
      expect((await getDrift()).hold.roomIds.toSorted()).toEqual(roomIds.slice(4))
      const ready = await world.anonymous.get('/health/ready').expect(200)
      expect(ready.body).toMatchObject({ status: 'ok', drift: 'held', details: { drift: { state: 'held' } } })
      await expect.poll(async () => (await world.anonymous.get('/metrics')).text).toMatch(/^room_ledger_drift_held 1$/m)
      expect(await listActiveRooms()).toHaveLength(roomIds.length)
    }
  })

  it('lets an administrator reconcile a room manually, but keeps a room on hold if a command finds that it is missing', async () => {
    expect((await steps.reconcile(roomIds[4]!).expect(200)).body).toMatchObject({ status: 'destroyed', destroyCause: null })
    expect((await steps.destroy(roomIds[5]!)).status).toBe(404)
    // The vendor's response is recorded with the operation, but the room stays on hold with the others.
    expect(await steps.getRoom(roomIds[5]!)).toMatchObject({ status: 'active' })
  })

  it.each([
    ['no decision field', {}, /decision/],
    ['an unknown decision', { decision: 'yes' }, /accept, discard/],
    ['a null decision', { decision: null }, /decision/],
    ['an unknown field', { decision: 'accept', rooms: [] }, /rooms/],
    ['an invalid time', { decision: 'accept', since: 'now' }, /since/],
  ])('rejects a request with %s, names the field, and leaves the hold in place', async (_, body, expectedError) => {
    const response = await decide(body).expect(400)
    expect([response.body.type, JSON.stringify(response.body.errors)]).toEqual([
      '/problems/invalid-request',
      expect.stringMatching(expectedError),
    ])
    expect((await getDrift()).state).toBe('held')
  })

  it('does not let a key without the required scope view or resolve the hold', async () => {
    expect((await world.reader('get', '/v1/drift')).status).toBe(403)
    expect((await world.reader('post', '/v1/drift').send({ decision: 'accept' })).status).toBe(403)
  })

  it('is triggered again after an administrator dismisses it, as long as the rooms are still missing', async () => {
    const { hold } = await getDrift()
    expect((await decide({ decision: 'discard' }).expect(200)).body).toMatchObject({ state: 'running', decision: { decision: 'discard' } })
    await eventually(getDrift, (current) => current.state === 'held' && current.hold.since > hold.since)
    // An administrator who is looking at the previous hold has not seen which rooms this hold covers.
    const staleDecision = await decide({ decision: 'accept', since: hold.since }).expect(409)
    expect(staleDecision.body).toMatchObject({
      type: '/problems/drift-not-held',
      detail: expect.stringContaining('missing rooms has changed'),
    })
    // The two rooms that were handled individually are not included.
    expect(await listActiveRooms()).toEqual(expect.arrayContaining([...roomIds.slice(0, 4), ...roomIds.slice(6)]))
  })

  it('marks only the missing rooms as destroyed once the deletion is approved, and clears the hold', async () => {
    const { since } = (await getDrift()).hold
    const accepted = await decide({ decision: 'accept', since }).set('On-Behalf-Of', 'dora').expect(200)
    expect(accepted.body.decision).toMatchObject({ decision: 'accept', by: { kind: 'apiKey', id: 'all', onBehalfOf: 'dora' } })
    await eventually(listActiveRooms, (rooms) => rooms.length === 4)
    expect(await listActiveRooms()).toEqual(expect.arrayContaining(roomIds.slice(0, 4)))
    await eventually(getDrift, ({ state, remaining }) => state === 'running' && remaining === 0)
    expect((await world.anonymous.get('/health/ready').expect(200)).body.drift).toBe('running')
    for (const decision of ['accept', 'discard']) {
      const response = await decide({ decision })
      expect(response).toMatchObject({ status: 409, body: { type: '/problems/drift-not-held' } })
    }
    const { items } = (await world.api('get', '/v1/audit/access-log?limit=500')).body
    expect(items).toContainEqual(expect.objectContaining({ call: 'POST /v1/drift' }))
  })
})
