import { ANY, EventStoreDBClient } from '@eventstore/db-client'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

/** An administrator of the server changes the ledger's streams and projections while the service runs. */
describe('the service, after a manual change on the EventStoreDB server', () => {
  let world: World
  let admin: EventStoreDBClient
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld({ AUDIT_CHECKPOINT_INTERVAL_MS: '200' }, {}, 'eventstoredb')
    admin = EventStoreDBClient.connectionString(world.store.url)
    steps = createRoomSteps(world)
  })
  afterAll(async () => {
    await admin.dispose()
    await world.close()
  })

  const findListedRoom = async (roomId: string) =>
    (await world.api('get', `/v1/rooms?q=${roomId}`)).body.items.find((room: { roomId: string }) => room.roomId === roomId)
  const getSignedSize = async () =>
    Math.max(0, ...(await world.api('get', '/v1/audit/checkpoints?limit=500')).body.items.map(({ size }: { size: number }) => size))
  const buildOwnerCallback = (roomId: string, newOwner: string) => ({
    CallbackCommand: 'Live.CallbackAfterChangeOwner',
    RoomId: roomId,
    OriginalOwner_Account: 'anna',
    CurrentOwner_Account: newOwner,
    Operator_Account: 'anna',
    EventTime: Date.now(),
  })

  it('reports a hard-deleted room as deleted, and keeps indexing and auditing the other rooms', async () => {
    await steps.create('deleted').set('Prefer', 'wait=10').expect(200)
    await steps.create('other').set('Prefer', 'wait=10').expect(200)
    await eventually(() => findListedRoom('deleted'))

    await admin.tombstoneStream('room-deleted', { expectedRevision: ANY })
    await steps.changeOwner('other', 'ben').set('Prefer', 'wait=10').expect(200)

    expect(
      await eventually(
        () => findListedRoom('other'),
        (room) => room.owner === 'ben',
      ),
    ).toBeDefined()
    await eventually(async () => (await findListedRoom('deleted')) === undefined)
    expect((await world.api('get', '/v1/broadcasts?roomId=deleted').expect(200)).body.items).toEqual([])
    // To detect a restored server, `LogReplacementDetector` rereads the last event that it saw, which may be in the deleted stream. A
    // request that overlaps with that read can get a 404 that does not mention the deletion. An export waits for the detector, so the
    // requests below cannot overlap with that read.
    await world.api('get', '/v1/audit/export?roomId=other').expect(200)
    for (const path of ['', '/history', '/owners']) {
      expect((await world.api('get', `/v1/rooms/deleted${path}`).expect(404)).body.detail).toMatch(
        /stream of room .* was deleted in the event store/,
      )
    }
    const size = await getSignedSize()
    await steps.changeOwner('other', 'carla').set('Prefer', 'wait=10').expect(200)
    await eventually(async () => (await getSignedSize()) > size)
    expect((await steps.changeOwner('deleted', 'ben')).body.type).toMatch(/room-record-deleted$/)

    // The store can no longer append to the room's stream, so the whole callback is quarantined.
    await world.callback(buildOwnerCallback('deleted', 'dora')).expect(200)
    const { items } = (await world.api('get', '/v1/quarantine').expect(200)).body
    // A real server is shared, so it may contain callbacks from other tests.
    expect(items.at(-1)).toMatchObject({ why: expect.stringContaining('deleted from the event store') as string })
    await world.restart()
    await eventually(async () => (await findListedRoom('other'))?.owner === 'carla' && (await findListedRoom('deleted')) === undefined)
  })

  it.each([
    ['$maxCount', { maxCount: 1 }],
    ['$tb', { truncateBefore: 3 }],
  ])("keeps storing a room's callbacks after %s is set on its stream, and serves the remaining history", async (name, metadata) => {
    const roomId = `cut-by-${name.slice(1)}`
    await steps.create(roomId).set('Prefer', 'wait=10').expect(200)
    await admin.setStreamMetadata(`room-${roomId}`, metadata)
    // The room is no longer cached, as after a restart or on another instance.
    await world.restart()

    for (const owner of ['ben', 'carla']) {
      await world.callback(buildOwnerCallback(roomId, owner)).expect(200)
    }

    // If the server is slow, a callback waits in the inbox.
    await expect
      .poll(() => world.store.events(`room-${roomId}`))
      .toContainEqual(expect.objectContaining({ type: 'OwnerChanged', data: expect.objectContaining({ to: 'carla' }) as object }))
    await eventually(
      () => findListedRoom(roomId),
      (room) => room?.owner === 'carla',
    )
    expect((await steps.getOwners(roomId)).items.at(-1).to).toBe('carla')
    const anomalies = (await world.api('get', `/v1/audit/anomalies?roomId=${roomId}&kind=events-missing`).expect(200)).body.items
    expect(anomalies).toMatchObject([{ missing: expect.any(Number) as number }])
  })

  it("keeps storing a room's callbacks after $maxAge has expired all of its events", async () => {
    await steps.create('aged').set('Prefer', 'wait=10').expect(200)
    await admin.setStreamMetadata('room-aged', { maxAge: 1 })
    // A running service would have the events cached, so it is started after they have expired.
    await eventually(async () => (await Array.fromAsync(admin.readStream('room-aged')).catch(() => [])).length === 0)
    await world.restart()
    await world.api('get', '/v1/rooms/aged').expect(404)
    await world.callback(buildOwnerCallback('aged', 'ben')).expect(200)
    expect((await world.store.events('room-aged')).at(-1)).toMatchObject({ type: 'OwnerChanged', data: { to: 'ben' } })
  })

  it.each(['$by_category', 'owner-trail'])('reports and restarts the projection %s after someone stops it', async (name) => {
    // The service responds with 503 if the server is slow to report the status or to catch up.
    const getItemsWhenAvailable = async (path: string) =>
      (
        await eventually(
          () => world.api('get', path),
          ({ status }) => status !== 503,
        )
      ).body.items
    const getProjections = () => getItemsWhenAvailable('/v1/projections')
    const findOwnerTrail = (items: readonly { name: string }[]) => items.find((projection) => projection.name === 'owner-trail')
    // This is polled, because the service immediately restarts a projection that is stopped repeatedly, possibly before the request.
    const stopAndGetStatus = async () => {
      await admin.disableProjection(name)
      return findOwnerTrail(await getProjections())
    }
    await expect.poll(stopAndGetStatus).toMatchObject({ status: 'Stopped', stateReason: expect.any(String) as string })
    await steps
      .changeOwner('other', name === 'owner-trail' ? 'dora' : 'eve')
      .set('Prefer', 'wait=10')
      .expect(200)
    await eventually(getProjections, (items) =>
      items.every(({ status, lag }: { status: string; lag: number }) => status === 'Running' && lag === 0),
    )
    expect((await getItemsWhenAvailable('/v1/rooms/other/owners')).at(-1).to).toBe(name === 'owner-trail' ? 'dora' : 'eve')
  })
})
