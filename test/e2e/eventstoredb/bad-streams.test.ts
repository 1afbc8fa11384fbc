import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { jsonEvent } from '@eventstore/db-client'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { getReadModelFilePath } from '#index/projectors'
import { openEsdbStoreWithoutProjections } from '#store/eventstoredb'
import { createTestReceiver, today } from '../../../libs/ledger/test/callbacks/receiver.js'
import { buildCreateCallback } from '../../support/steps/on-air-steps.js'
import { foreignEvents, startSharedServer, type SharedServer } from '../../support/servers/shared-server.js'
import { eventually } from '../../support/service/world.js'
import { withRawView } from '../../support/fixtures/raw-view.js'

/** The source that earlier releases deployed. It faults on an event without metadata. */
const buildFaultingSource = (name: string): string =>
  `// room-ledger projection ${name}, version 2\nfromCategory('room').when({ RoomCreated: (state, event) => { event.body.info.roomName } })`

describe('the service, when one stream on a shared EventStoreDB is damaged or restricted', () => {
  let server: SharedServer
  beforeAll(async () => {
    server = await startSharedServer(async (admin) => {
      await admin.appendToStream('room-type-9', jsonEvent({ type: 'RoomCreated', data: { hotel: 'x' } }))
      await admin.enableProjection('$by_category')
      for (const name of ['room-history', 'owner-trail']) {
        await admin.createProjection(name, buildFaultingSource(name), { emitEnabled: true })
        await eventually(async () => (await admin.getProjectionStatus(name).then(({ status }) => status, String)).includes('Faulted'))
      }
    })
    await server.create('bystander')
  })
  afterAll(() => server.close())

  let bystanderOwner = 'anna'
  const expectOtherRoomsToWork = async (): Promise<void> => {
    const previousOwner = bystanderOwner
    bystanderOwner = `owner${Date.now()}`
    await server.changeOwner('bystander', previousOwner, bystanderOwner)
    await server.expectOwner('bystander', bystanderOwner)
    expect((await server.get('/v1/rooms/bystander/owners?limit=500')).items.at(-1).to).toBe(bystanderOwner)
    await server.world.anonymous.get('/health/ready').expect(200)
  }
  const expectProjectionsToCatchUp = async (): Promise<void> => {
    await expect
      .poll(async () => (await server.get('/v1/projections')).items)
      .toMatchObject([0, 1].map(() => ({ status: 'Running', lag: 0, caughtUp: true })))
  }
  const getOwners = async (roomId: string): Promise<string[]> =>
    (await server.get(`/v1/rooms/${roomId}/owners`)).items.map(({ to }: { to: string }) => to)
  const countInLog = async (stream: string): Promise<number> =>
    (await Array.fromAsync(server.admin.readAll())).filter(({ event }) => event?.streamId === stream).length
  const findDoctorLines = async (text: string): Promise<string[]> =>
    (await server.runCommand('doctor')).stdout.split('\n').filter((line) => line.includes(text))

  it("replaces projections that had faulted on another program's event before the service was upgraded", async () => {
    await expectProjectionsToCatchUp()
    await expectOtherRoomsToWork()
    await server.expectProblems('type-9', ['foreign-events'])
    await server.world.api('get', '/v1/rooms/type-9').expect(404)
    expect(await findDoctorLines('room-type-9')).toEqual([expect.stringMatching(/^note .* did not write/)])
  })

  it.each(Object.keys(foreignEvents).map((name, index) => [name, `foreign${index}`]))(
    'skips and reports an event with %s',
    async (name, roomId) => {
      await server.create(roomId)
      const room = await server.get(`/v1/rooms/${roomId}`)
      const { cursor: before } = await server.get('/v1/events?after=now')

      await server.admin.appendToStream(`room-${roomId}`, foreignEvents[name]!(await server.readFirstEvent(`room-${roomId}`)))

      await server.expectProblems(roomId, ['foreign-events'])
      await expectProjectionsToCatchUp()
      expect(await server.get(`/v1/rooms/${roomId}`)).toEqual({ ...room, position: expect.any(String) as string })
      const skippedPage = await server.get(`/v1/events?after=${before}`)
      expect(skippedPage.events).toEqual([])
      await server.changeOwner(roomId, 'anna', 'ben')
      expect((await server.get(`/v1/events?after=${skippedPage.cursor}`)).events).toMatchObject([{ data: { to: 'ben' } }])
      await server.expectOwner(roomId, 'ben')
      expect(await getOwners(roomId)).toEqual(['anna', 'ben'])
      expect((await server.get(`/v1/rooms/${roomId}/history`)).items).toHaveLength(2)
      expect((await server.get(`/v1/audit/anomalies?roomId=${roomId}&kind=events-missing`)).items).toEqual([])
    },
  )

  it("still produces valid exports when another program writes to the ledger's internal streams", async () => {
    await server.admin.appendToStream('auditAccess', jsonEvent({ type: 'AuditAccessed', data: {} }))
    await server.admin.appendToStream('callbackQuarantine-x', jsonEvent({ type: 'CallbackQuarantined', data: {} }))
    await server.get('/v1/audit/access-log?by=all')
    expect((await server.get('/v1/quarantine')).items).toEqual([])

    const headers = { Authorization: `Bearer ${server.world.secret}` }
    const download = async (path: string): Promise<string> => (await fetch(server.world.url + path, { headers })).text()
    await writeFile(join(server.world.directory, 'public.pem'), await download('/v1/audit/public-key'))
    for (const query of ['', '?roomId=foreign3', '?account=anna']) {
      await writeFile(join(server.world.directory, 'export.ndjson'), await download(`/v1/audit/export${query}`))
      expect(await server.runCommand('verify', 'export.ndjson', '--key', 'public.pem')).toMatchObject({ code: 0 })
    }
    expect(await download('/v1/audit/export?format=csv')).toContain('foreign12')
  })

  it('erases an account from rooms that contain events written by other programs', async () => {
    const countAffectedEvents = async (): Promise<number> =>
      (await server.world.api('post', '/v1/erasures?dryRun=true').send({ account: 'eve', reason: 'Request 12' }).expect(200)).body.events
    expect(await countAffectedEvents()).toBeGreaterThan(0)
    await server.world
      .api('post', '/v1/erasures')
      .send({ account: 'eve', reason: 'Request 12' })
      .expect(({ status }) => expect(status).toBeLessThan(300))
    await expect.poll(async () => (await server.get('/v1/erasures')).items).toMatchObject([{ status: 'done' }])
    expect(await countAffectedEvents()).toBe(0)
    await server.expectOwner('foreign10', 'ben')
    expect(await getOwners('foreign10')).toEqual(['anna', 'ben'])
  })

  it("quarantines a room's callbacks while an ACL denies access, and restores the room afterward", async () => {
    await server.create('locked')
    const { cursor } = await server.get('/v1/events?after=now')
    await server.admin.setStreamMetadata('room-locked', { acl: { readRoles: ['$admins'], writeRoles: ['$admins'] } })
    await server.expectProblems('locked', ['access-denied'])
    await server.restartWithoutReadModels()

    await server.changeOwner('locked', 'anna', 'ben')
    await server.expectProblems('locked', ['access-denied'])
    await expectOtherRoomsToWork()
    expect((await server.world.api('get', '/v1/rooms/locked').expect(503)).body.type).toBe('/problems/room-access-denied')
    expect((await server.get(`/v1/events?after=${cursor}`)).events).toMatchObject([{ subject: 'bystander' }])
    expect(await findDoctorLines('room-locked')).toEqual([expect.stringMatching(/^fix .* ACL/)])

    await server.admin.setStreamMetadata('room-locked', {})
    await server.expectProblems('locked', [])
    await server.expectOwner('locked', 'anna')
    const { eventId } = (await server.get('/v1/quarantine')).items.at(-1)
    await server.world.api('post', `/v1/quarantine/${eventId}/replay`).expect(200)
    await server.expectOwner('locked', 'ben')
  })

  it('records a callback instead of quarantining it if an ACL denies only the first attempt', async () => {
    const store = withRawView(await openEsdbStoreWithoutProjections({ connectionString: server.ledgerUrl }))
    onTestFinished(() => store.close())
    await server.admin.setStreamMetadata('room-briefly', { acl: { writeRoles: ['$admins'] } })
    let denials = 0
    const liftAcl = async (error: unknown): Promise<never> => {
      denials += 1
      await server.admin.setStreamMetadata('room-briefly', {})
      throw error
    }
    const { receive } = createTestReceiver({ ...store, append: (...args) => store.append(...args).catch(liftAcl) })
    const body = buildCreateCallback('briefly', 'anna', Date.parse(today))

    const receipt = await receive({ command: body.CallbackCommand, body: JSON.stringify(body), receivedFrom: '127.0.0.1' })

    expect({ denials, kind: receipt.kind }).toEqual({ denials: 1, kind: 'recorded' })
    await server.expectOwner('briefly', 'anna')
  })

  it('restarts even if an ACL denies access to the last indexed event', async () => {
    await server.create('last')
    await server.expectOwner('last', 'anna')
    await server.admin.setStreamMetadata('room-last', { acl: { readRoles: ['$admins'] } })
    await server.world.restart()
    await server.expectProblems('last', ['access-denied'])
    await expectOtherRoomsToWork()
  })

  it('keeps serving a room whose ACL denies only write access', async () => {
    await server.create('frozen')
    await server.admin.setStreamMetadata('room-frozen', { acl: { writeRoles: ['$admins'] } })
    await server.expectProblems('frozen', ['read-only'])
    await server.changeOwner('frozen', 'anna', 'ben')
    await server.expectOwner('frozen', 'anna')
    expect(await getOwners('frozen')).toEqual(['anna'])
  })

  it('reports no problem for stream metadata that does not restrict the service', async () => {
    await server.create('allowed')
    await server.admin.setStreamMetadata('room-allowed', { acl: { readRoles: ['ledger'], writeRoles: ['ledger'] }, team: 'live' })
    await server.changeOwner('allowed', 'anna', 'ben')
    await server.expectOwner('allowed', 'ben')
    await server.expectProblems('allowed', [])
    expect(await countInLog('room-allowed')).toBe(2)
  })

  it('removes a soft-deleted room from lists, and reports the missing events when the room reappears', async () => {
    await server.create('deleted')
    const change = await server.changeOwner('deleted', 'anna', 'ben')
    await server.expectOwner('deleted', 'ben')
    const { cursor } = await server.get('/v1/events?after=now')

    await server.admin.deleteStream('room-deleted')

    await server.expectProblems('deleted', ['soft-deleted'])
    await server.expectOwner('deleted', undefined)
    await eventually(async () => (await server.world.api('get', '/v1/rooms/deleted')).status === 404)
    await expectProjectionsToCatchUp()
    expect(await findDoctorLines('room-deleted')).toEqual([expect.stringMatching(/^fix .* was deleted/)])
    await server.world.callback(change).expect(200)
    expect(await countInLog('room-deleted')).toBe(2)

    await server.changeOwner('deleted', 'ben', 'carla')
    await server.expectOwner('deleted', 'carla')
    await server.expectProblems('deleted', ['truncated'])
    const { items } = await server.get('/v1/audit/anomalies?kind=events-missing')
    expect(items).toContainEqual(expect.objectContaining({ roomId: 'deleted', missing: 2 }))
    expect((await server.get(`/v1/events?after=${cursor}`)).events).toMatchObject([{ data: { to: 'carla' } }])
  })

  it('brings a soft-deleted room back when the deletion is undone', async () => {
    await server.create('undone')
    await server.admin.deleteStream('room-undone')
    await server.expectProblems('undone', ['soft-deleted'])
    // After the first metadata write, the server sets $tb to the next revision, so a second write is needed.
    await eventually(async () => {
      await server.admin.setStreamMetadata('room-undone', {})
      return (await server.findListedRoom('undone')) !== undefined
    })
    await server.expectProblems('undone', [])
  })

  it.each([
    ['maxCount', { maxCount: 1 }, 'limited'],
    ['truncateBefore', { truncateBefore: 2 }, 'truncated'],
  ])(
    'reports a %s setting immediately, and does not store duplicates of callbacks that the setting hides',
    async (roomId, metadata, kind) => {
      const callbacks = [
        await server.create(roomId),
        await server.changeOwner(roomId, 'anna', 'ben'),
        await server.changeOwner(roomId, 'ben', 'carla'),
      ]
      await server.expectOwner(roomId, 'carla')

      await server.admin.setStreamMetadata(`room-${roomId}`, metadata)

      await server.expectProblems(roomId, [kind])
      const { items } = await server.get('/v1/audit/anomalies?kind=events-missing')
      expect(items).toContainEqual(expect.objectContaining({ roomId, missing: 2 }))
      await server.restartWithoutReadModels()
      for (const callback of callbacks) {
        await server.world.callback(callback).expect(200)
      }
      expect(await countInLog(`room-${roomId}`)).toBe(3)
      await server.changeOwner(roomId, 'carla', 'dora')
      await server.expectOwner(roomId, 'dora')
    },
  )

  it("makes doctor report a room's stream that another program's projection has truncated", async () => {
    await server.create('reset')
    await server.changeOwner('reset', 'anna', 'ben')

    // A projection that was reset writes this metadata to its result stream.
    await server.admin.appendToStream('$$room-reset', jsonEvent({ type: '$metadata', data: { $tb: 1, $acl: {} } }))

    expect(await findDoctorLines('room-reset')).toEqual([expect.stringMatching(/remove \$tb .* before the next scavenge/)])
  })

  it('removes a room from lists once $maxAge has expired its events', async () => {
    await server.create('aged')
    await server.admin.setStreamMetadata('room-aged', { maxAge: 2 })
    await server.expectProblems('aged', ['limited'])
    await server.expectOwner('aged', undefined)
    expect((await server.get('/v1/broadcasts?roomId=aged')).items).toEqual([])
  })

  it("serves a room's history after its projected stream is deleted, and reports the problem until the projection is rebuilt", async () => {
    await server.create('output')
    await expectProjectionsToCatchUp()
    await eventually(async () => (await countInLog('roomHistory-output')) > 0)

    await server.admin.deleteStream('roomHistory-output')

    expect((await server.get('/v1/rooms/output/history')).items).toMatchObject([{ type: 'RoomCreated' }])
    const getStateReason = async () => (await server.get('/v1/projections')).items[0].stateReason
    await expect.poll(getStateReason).toContain('roomHistory-output')
    expect(await findDoctorLines('roomHistory-output')).toEqual([expect.stringMatching(/^fix .* rebuild/)])
    expect(await server.runCommand('projections', 'rebuild', 'room-history')).toMatchObject({ code: 0 })
    await expect.poll(getStateReason).toBeNull()
    await expect.poll(() => findDoctorLines('roomHistory-output')).toEqual([])
  })

  it('keeps serving owner trails after another program faults the projection by writing to its output stream', async () => {
    await server.create('invaded')
    await eventually(async () => (await countInLog('ownerTrail-invaded')) > 0)
    await server.admin.appendToStream('ownerTrail-invaded', jsonEvent({ type: 'Note', data: {} }))
    await server.changeOwner('invaded', 'anna', 'ben')

    const getProjectionReadiness = async () => (await server.world.anonymous.get('/health/ready').expect(200)).body.details.projections
    await expect.poll(getProjectionReadiness).toMatchObject({ state: 'stuck', 'owner-trail': { status: 'Faulted' } })
    expect(JSON.stringify(await getProjectionReadiness())).not.toContain('invaded')
    expect((await server.get('/v1/projections')).items).toContainEqual(
      expect.objectContaining({ status: 'Faulted', stateReason: expect.stringContaining('ownerTrail-invaded') as string }),
    )
    await expectOtherRoomsToWork()
    expect(await getOwners('invaded')).toEqual(['anna', 'ben'])

    await server.admin.deleteStream('ownerTrail-invaded')
    expect(await server.runCommand('projections', 'rebuild', 'owner-trail')).toMatchObject({ code: 0 })
    await expectProjectionsToCatchUp()
  })

  it('reports the stream and position of an event that it cannot index, and indexes the other rooms', async () => {
    await server.create('newer')
    const { type, data, metadata } = await server.readFirstEvent('room-newer')
    const event = jsonEvent({ type, data, metadata: { ...metadata, schema: 2 } })
    const position = String((await server.admin.appendToStream('room-newer', event)).position!.commit)

    await server.expectProblems('newer', ['unreadable'])
    await expectOtherRoomsToWork()
    const { body } = await server.world.anonymous.get('/health/ready').expect(200)
    expect(body).toMatchObject({ directory: 'stuck', details: { directory: { stuckAt: { position } } } })
    expect(JSON.stringify(body)).not.toContain('newer')
    expect((await server.world.anonymous.get('/metrics').expect(200)).text).not.toContain('newer')
    const { text } = await server.world.api('get', '/metrics').expect(200)
    expect(text).toContain(`room_ledger_read_model_stuck{model="directory",stream="room-newer",position="${position}"} 1`)
    expect(await findDoctorLines('is stuck')).toEqual([expect.stringMatching(`^fix .* position ${position}`)])

    await server.admin.tombstoneStream('room-newer')
    await server.expectProblems('newer', ['hard-deleted'])
    expect((await server.world.anonymous.get('/health/ready').expect(200)).body.directory).toBeUndefined()
  })

  it('reports the position at which the Merkle tree is stuck, until it can be updated again', async () => {
    using db = new DatabaseSync(getReadModelFilePath(server.world.directory, 'audit'), { timeout: 5_000 })
    await server.waitForReadModels()
    db.exec(`CREATE TRIGGER fail BEFORE UPDATE ON tree BEGIN SELECT RAISE(ABORT, 'The disk is broken'); END`)
    await server.create('unaudited')

    const readTree = async () => (await server.world.anonymous.get('/health/ready').expect(200)).body.details.tree
    const stuckAt = { position: expect.stringMatching(/^\d+$/) as string }
    await expect.poll(readTree).toMatchObject({ state: 'stuck', stuckAt })
    expect(await findDoctorLines('is stuck')).toEqual([expect.stringMatching(/^fix .* Merkle tree .* position \d+/)])

    db.exec('DROP TRIGGER fail')
    await expect.poll(readTree).toEqual({ status: 'up' })
  })
})
