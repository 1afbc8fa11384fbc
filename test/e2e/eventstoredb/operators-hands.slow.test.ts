import { ANY, EventStoreDBClient } from '@eventstore/db-client'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { stepsIn } from '../../support/steps.js'
import { createWorld, eventually, type World } from '../../support/world.js'

/** What somebody with rights at the server does to the ledger's streams and projections while the service runs. */
describe("the operators' hands in the server", () => {
  let world: World
  let admin: EventStoreDBClient
  let steps: ReturnType<typeof stepsIn>
  beforeAll(async () => {
    world = await createWorld({ AUDIT_CHECKPOINT_INTERVAL_MS: '200' }, {}, 'eventstoredb')
    admin = EventStoreDBClient.connectionString(world.store.url)
    steps = stepsIn(world)
  })
  afterAll(async () => {
    await admin.dispose()
    await world.close()
  })

  const listed = async (roomId: string) =>
    (await world.api('get', `/v1/rooms?q=${roomId}`)).body.items.find((room: { roomId: string }) => room.roomId === roomId)
  const signedSize = async () =>
    Math.max(0, ...(await world.api('get', '/v1/audit/checkpoints?limit=500')).body.items.map(({ size }: { size: number }) => size))
  const callbackOf = (roomId: string, newOwner: string) => ({
    CallbackCommand: 'Live.CallbackAfterChangeOwner',
    RoomId: roomId,
    OriginalOwner_Account: 'anna',
    CurrentOwner_Account: newOwner,
    Operator_Account: 'anna',
    EventTime: Date.now(),
  })

  it("given the stream of a room that was deleted for good, then that room is gone and says why, and index and audit go on with the others'", async () => {
    await steps.create('deleted').set('Prefer', 'wait=10').expect(200)
    await steps.create('other').set('Prefer', 'wait=10').expect(200)
    await eventually(() => listed('deleted'))

    await admin.tombstoneStream('room-deleted', { expectedRevision: ANY })
    await steps.giveTo('other', 'ben').set('Prefer', 'wait=10').expect(200)

    expect(
      await eventually(
        () => listed('other'),
        (room) => room.owner === 'ben',
      ),
    ).toBeDefined()
    await eventually(async () => (await listed('deleted')) === undefined)
    expect((await world.api('get', '/v1/broadcasts?roomId=deleted').expect(200)).body.items).toEqual([])
    for (const path of ['', '/history', '/owners']) {
      expect((await world.api('get', `/v1/rooms/deleted${path}`).expect(404)).body.detail).toMatch(
        /stream of room .* was deleted in the event store/,
      )
    }
    const size = await signedSize()
    await steps.giveTo('other', 'carla').set('Prefer', 'wait=10').expect(200)
    await eventually(async () => (await signedSize()) > size)
    expect((await steps.giveTo('deleted', 'ben')).body.type).toMatch(/room-record-deleted$/)

    // The store can record nothing more of it: the callback is kept whole where it can be found.
    await world.callback(callbackOf('deleted', 'dora')).expect(200)
    const { items } = (await world.api('get', '/v1/quarantine').expect(200)).body
    // A real server is shared: others have callbacks there.
    expect(items.at(-1)).toMatchObject({ why: expect.stringContaining('deleted at the event store') as string })
    await world.restart()
    await eventually(async () => (await listed('other'))?.owner === 'carla' && (await listed('deleted')) === undefined)
  })

  it.each([
    ['$maxCount', { maxCount: 1 }],
    ['$tb', { truncateBefore: 3 }],
  ])(
    'given %s on the stream of a room, then its callbacks are recorded on, and history and index go on with what is left',
    async (name, metadata) => {
      const roomId = `cut-by-${name.slice(1)}`
      await steps.create(roomId).set('Prefer', 'wait=10').expect(200)
      await admin.setStreamMetadata(`room-${roomId}`, metadata)
      // As after a restart of the service, or on another instance: nothing of the room is held in memory.
      await world.restart()

      for (const owner of ['ben', 'carla']) {
        await world.callback(callbackOf(roomId, owner)).expect(200)
      }

      expect(await world.store.events(`room-${roomId}`)).toEqual(
        expect.arrayContaining([
          expect.objectContaining({ type: 'OwnerChanged', data: expect.objectContaining({ to: 'carla' }) as object }),
        ]),
      )
      await eventually(
        () => listed(roomId),
        (room) => room?.owner === 'carla',
      )
      expect((await steps.owners(roomId)).items.at(-1).to).toBe('carla')
      const anomalies = (await world.api('get', `/v1/audit/anomalies?roomId=${roomId}&kind=events-missing`).expect(200)).body.items
      expect(anomalies).toMatchObject([{ missing: expect.any(Number) as number }])
    },
  )

  it('given $maxAge that has removed all events of a room, then its callbacks are recorded on', async () => {
    await steps.create('aged').set('Prefer', 'wait=10').expect(200)
    await admin.setStreamMetadata('room-aged', { maxAge: 1 })
    // A service that has read them holds them: it is started when they are gone.
    await eventually(async () => (await Array.fromAsync(admin.readStream('room-aged')).catch(() => [])).length === 0)
    await world.restart()
    await world.api('get', '/v1/rooms/aged').expect(404)
    await world.callback(callbackOf('aged', 'ben')).expect(200)
    expect((await world.store.events('room-aged')).at(-1)).toMatchObject({ type: 'OwnerChanged', data: { to: 'ben' } })
  })

  it.each(['$by_category', 'owner-trail'])(
    'given the projection %s that somebody stopped, then it is said, and it runs again',
    async (name) => {
      // A server that is slow to give the status, or to catch up, is answered with 503.
      const answered = async (path: string) =>
        (
          await eventually(
            () => world.api('get', path),
            ({ status }) => status !== 503,
          )
        ).body.items
      const states = () => answered('/v1/projections')
      const trail = (items: readonly { name: string }[]) => items.find((one) => one.name === 'owner-trail')
      // The service may be faster than the question: one that it has just enabled, it enables again at once.
      const stopped = async () => {
        await admin.disableProjection(name)
        return trail(await states())
      }
      await expect.poll(stopped).toMatchObject({ status: 'Stopped', stateReason: expect.any(String) as string })
      await steps
        .giveTo('other', name === 'owner-trail' ? 'dora' : 'eve')
        .set('Prefer', 'wait=10')
        .expect(200)
      await eventually(states, (items) =>
        items.every(({ status, lag }: { status: string; lag: number }) => status === 'Running' && lag === 0),
      )
      expect((await answered('/v1/rooms/other/owners')).at(-1).to).toBe(name === 'owner-trail' ? 'dora' : 'eve')
    },
  )
})
