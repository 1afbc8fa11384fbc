import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createFlowWorld } from '../../support/service/flow-world.js'
import { eventually, type World } from '../../support/service/world.js'

describe('the service, over the lifecycle of a room', () => {
  let world: World
  beforeAll(async () => void (world = await createFlowWorld()))
  afterAll(() => world.close())

  const create = (roomId: string) =>
    world
      .api('post', '/v1/rooms')
      .set('Prefer', 'wait=30')
      .send({ roomId, seatTemplate: 'Karaoke', owner: 'anna', roomName: 'First', reason: 'opening night' })

  it('fetches a new room from the vendor if the create command set a field that callbacks do not report', async () => {
    await world
      .api('post', '/v1/rooms')
      .set('Prefer', 'wait=30')
      .send({ roomId: 'main-0', seatTemplate: 'Karaoke', activityStatus: 3 })
      .expect(200)
    const { body } = await eventually(
      () => world.api('get', '/v1/rooms/main-0'),
      (response) => response.body.info.activityStatus !== undefined,
    )
    expect(body.info.activityStatus).toBe(3)
  })

  it('confirms an owner change and shows it in the room, its event history, and its owner history', async () => {
    const creation = await create('main-1')
    expect(creation.status).toBe(200)
    expect(creation.body).toMatchObject({
      kind: 'create-room',
      status: 'confirmed',
      confirmation: { source: 'callback', attribution: 'unique' },
    })

    const ownerChange = await world
      .api('put', '/v1/rooms/main-1/owner')
      .set('Prefer', 'wait=30')
      .send({ newOwner: 'ben', reason: 'anna is ill' })
    expect(ownerChange.status).toBe(200)
    expect(ownerChange.headers['location']).toBe(`/v1/operations/${ownerChange.body.operationId}`)
    expect(ownerChange.body).toMatchObject({
      roomId: 'main-1',
      kind: 'change-owner',
      status: 'confirmed',
      parameters: { newOwner: 'ben' },
      requestedBy: { kind: 'apiKey', id: 'all' },
    })

    const room = await world.api('get', '/v1/rooms/main-1')
    expect(room.body).toMatchObject({
      roomId: 'main-1',
      life: 1,
      status: 'active',
      origin: 'created',
      owner: 'ben',
      info: { roomName: 'First' },
      pendingOperations: [],
    })
    expect(room.headers['etag']).toBe(`"${room.body.revision}"`)

    const query = `minPosition=${ownerChange.body.position}`
    const history = await world.api('get', `/v1/rooms/main-1/history?${query}`)
    expect(history.body.items.map((entry: { type: string }) => entry.type)).toEqual(['RoomCreated', 'OwnerChanged'])
    expect(history.body.items[1]).toMatchObject({
      life: 1,
      timeSource: 'eventTime',
      source: 'callback',
      operationId: ownerChange.body.operationId,
      changes: [{ field: 'owner', before: 'anna', after: 'ben', applied: true }],
      late: false,
      afterDestroy: false,
    })

    const owners = await world.api('get', `/v1/rooms/main-1/owners?${query}`)
    expect(owners.body).toMatchObject({ continuous: true, gaps: [] })
    expect(owners.body.items).toMatchObject([
      { from: null, to: 'anna', link: 'first', until: owners.body.items[1].since },
      {
        from: 'anna',
        to: 'ben',
        link: 'continuous',
        until: null,
        reason: 'anna is ill',
        requestedBy: { id: 'all' },
        attribution: 'unique',
      },
    ])

    const searchResult = await world.api('get', `/v1/rooms?owner=ben&q=main-&${query}`)
    expect(searchResult.body.items).toMatchObject([{ roomId: 'main-1', owner: 'ben' }])
    expect((await world.api('get', '/v1/search?q=main-1').expect(200)).body.rooms).toMatchObject([{ roomId: 'main-1', owner: 'ben' }])
    const ownerships = await world.api('get', `/v1/accounts/anna/ownerships?limit=500&${query}`)
    expect(ownerships.body.items).toContainEqual(expect.objectContaining({ roomId: 'main-1', until: owners.body.items[1].since }))
  })

  it('confirms a change to the room notice by fetching the room from the vendor, because no callback reports that field', async () => {
    await create('main-2')
    const update = await world
      .api('patch', '/v1/rooms/main-2')
      .set('Prefer', 'wait=30')
      .send({ roomName: 'Second', notice: 'On air at seven' })
    expect(update.body).toMatchObject({ status: 'confirmed', confirmation: { source: 'reconciliation' } })
    expect(update.body.confirmation.unverified).toBeUndefined()
    const room = await world.api('get', '/v1/rooms/main-2')
    expect(room.body.info).toMatchObject({ roomName: 'Second', notice: 'On air at seven' })
  })

  it('confirms a command that changes nothing', async () => {
    await create('main-3')
    const update = await world.api('patch', '/v1/rooms/main-3').set('Prefer', 'wait=30').send({ roomName: 'First' })
    expect(update.body).toMatchObject({ status: 'confirmed' })
    const ownerChange = await world.api('put', '/v1/rooms/main-3/owner').set('Prefer', 'wait=30').send({ newOwner: 'anna' })
    expect(ownerChange.body).toMatchObject({ status: 'confirmed' })
  })

  it("starts a second broadcast when a destroyed room's ID is reused", async () => {
    await create('main-4')
    const deletion = await world.api('delete', '/v1/rooms/main-4?reason=over').set('Prefer', 'wait=30')
    expect(deletion.body).toMatchObject({ kind: 'destroy-room', status: 'confirmed', reason: 'over' })
    const destroyedRoom = await world.api('get', '/v1/rooms/main-4')
    expect(destroyedRoom.body).toMatchObject({
      status: 'destroyed',
      destroyCause: 'DestroyByUser',
      statistics: { totalViewers: 0 },
      statisticsSource: 'callback',
    })
    await create('main-4')
    const room = await world.api('get', '/v1/rooms/main-4')
    expect(room.body).toMatchObject({ status: 'active', life: 2, owner: 'anna', destroyedAt: null })
  })

  it('returns an error that identifies the operation when the room does not exist at the vendor', async () => {
    const response = await world.api('delete', '/v1/rooms/nowhere')
    expect(response.status).toBe(404)
    expect(response.headers['content-type']).toContain('application/problem+json')
    expect(response.body).toMatchObject({ type: '/problems/room-not-at-vendor', status: 404, vendor: { errorCode: 100004 } })
    const operation = await world.api('get', `/v1/operations/${response.body.operationId}`)
    expect(operation.body).toMatchObject({ status: 'rejected', roomId: 'nowhere' })
    expect((await world.api('get', '/v1/rooms/nowhere')).status).toBe(404)
  })

  it('returns the same operation for a repeated Idempotency-Key, and rejects the key if the body is different', async () => {
    await create('main-5')
    const send = (newOwner: string) =>
      world.api('put', '/v1/rooms/main-5/owner').set('Idempotency-Key', 'k-1').set('Prefer', 'wait=30').send({ newOwner })
    const [first, second] = await Promise.all([send('carla'), send('carla')])
    expect(first.body.operationId).toBe(second.body.operationId)
    const third = await send('dora')
    expect(third.status).toBe(422)
    expect(third.body.type).toBe('/problems/idempotency-key-reused')
    const operations = await world.api('get', '/v1/rooms/main-5/operations')
    expect(operations.body.items.map((operation: { kind: string }) => operation.kind)).toEqual(['change-owner', 'create-room'])
  })

  it('accepts a current If-Match and returns 412 for a stale one', async () => {
    await create('main-6')
    const { etag } = (await world.api('get', '/v1/rooms/main-6')).headers
    await world.api('put', '/v1/rooms/main-6/owner').set('If-Match', etag!).set('Prefer', 'wait=30').send({ newOwner: 'ben' }).expect(200)
    const response = await world.api('put', '/v1/rooms/main-6/owner').set('If-Match', etag!).send({ newOwner: 'carla' })
    expect(response.status).toBe(412)
    expect(response.body.type).toBe('/problems/precondition-failed')
  })

  it('serves the same rooms, owner histories, ETags, and lists after a restart', async () => {
    const readResponses = async () => {
      const responses = await Promise.all(
        [
          '/v1/rooms/main-1',
          '/v1/rooms/main-1/history',
          '/v1/rooms/main-1/owners',
          '/v1/rooms?sort=roomId&q=main-',
          `/v1/operations?limit=500&since=${world.startedAt}`,
        ].map((path) => world.api('get', path)),
      )
      // The restart itself is a coverage gap, which the ETag of a list includes.
      return responses.map(({ body, headers }) => ({
        body: { ...body, coverageGaps: undefined },
        etag: body.items ? undefined : headers['etag'],
      }))
    }
    const before = await readResponses()
    const waitForProjections = () =>
      eventually(
        () => world.api('get', '/v1/projections'),
        ({ body: { items } }) => items.every((projection: { caughtUp: boolean }) => projection.caughtUp),
      )
    const { body } = await waitForProjections()
    await world.restart()
    expect(await readResponses()).toEqual(before)
    const after = await waitForProjections()
    // A projection that had restarted from the beginning would have processed the events again.
    expect(after.body.items).toMatchObject(
      body.items.map(({ name, epoch, eventsProcessed }: Record<string, unknown>) => ({ name, epoch, eventsProcessed })),
    )
  })
})
