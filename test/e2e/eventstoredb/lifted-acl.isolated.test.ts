import { expect, it, onTestFinished } from 'vitest'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { startSharedServer } from '../../support/servers/shared-server.js'
import { buildCreateCallback, buildDestroyCallback, buildSeatsCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'

/** Records an ended broadcast and a newer room, and then denies reading one of the streams of the broadcast's room. */
const setUpDeniedRoom = async (roomId: string, owner: string, stream = `room-${roomId}`) => {
  const server = await startSharedServer(undefined, { RECONCILE_RATE: '0', LIVE_RECORD_ON_AIR: 'true' })
  onTestFinished(() => server.close())
  const startedAt = Date.now() - 60_000
  await sendCallbacks(
    server.world,
    buildCreateCallback(roomId, owner, startedAt),
    buildSeatsCallback(roomId, { 0: owner }, startedAt + 500),
    buildDestroyCallback(roomId, startedAt + 1_000),
  )
  const { recordedAt } = (await server.get('/v1/broadcasts')).items[0]
  await expect.poll(() => Date.now()).toBeGreaterThan(Date.parse(recordedAt))
  await server.create('newer')
  await server.admin.setStreamMetadata(stream, { acl: { readRoles: ['$admins'] } })
  const listProblems = async () => (await server.get('/v1/status')).streamProblems
  await expect.poll(listProblems).toMatchObject([{ stream, kind: 'access-denied' }])
  return {
    server,
    listProblems,
    erase: async (account: string): Promise<void> => {
      const { body } = await server.world.api('post', '/v1/erasures').send({ account, reason: 'Request 12' }).expect(202)
      await expect.poll(() => server.get(`/v1/erasures/${body.erasureId}`)).toMatchObject({ status: 'done' })
      await server.waitForReadModels()
      await expect.poll(listProblems).not.toEqual([])
    },
    listRoomIds: async (path: string): Promise<string[]> => (await server.get(path)).items.map((item) => item.roomId),
    liftAcl: async (): Promise<void> => {
      await server.admin.setStreamMetadata(stream, {})
      await expect.poll(listProblems).toEqual([])
    },
  }
}

it.each(['rooms', 'broadcasts'])('reports the return of a denied room to a client that polls the %s', async (list) => {
  const { server, listRoomIds, liftAcl } = await setUpDeniedRoom('locked', 'anna')
  const { recordedUntil } = await server.get(`/v1/${list}?recordedSince=2000-01-01T00:00:00Z`)

  await liftAcl()

  expect(await listRoomIds(`/v1/${list}?recordedSince=${recordedUntil}`)).toContain('locked')
})

it('reports the return of denied time on air to a client that polls the broadcasts', async () => {
  const { server, liftAcl } = await setUpDeniedRoom('locked', 'anna', 'onAir-locked')
  const { recordedUntil } = await server.get('/v1/broadcasts?recordedSince=2000-01-01T00:00:00Z')

  await liftAcl()

  expect((await server.get(`/v1/broadcasts?roomId=locked&recordedSince=${recordedUntil}`)).items).toMatchObject([{ onAirSeconds: 0.5 }])
})

it('lists a room again that an erasure renamed while it was denied', async () => {
  const { erase, listRoomIds, liftAcl } = await setUpDeniedRoom('live_erased-host', 'erased-host')
  await erase('erased-host')

  await liftAcl()

  await expect.poll(() => listRoomIds('/v1/broadcasts')).toEqual(['newer', expect.stringMatching(/^live_(?!erased-host)/)])
})

it('reports a denied room only under its new name after an erasure', async () => {
  const { server, erase, listProblems } = await setUpDeniedRoom('live_erased-host', 'erased-host')

  await erase('erased-host')

  await server.expectProblems('live_erased:1', ['access-denied'])
  expect(await listProblems()).toMatchObject([{ stream: 'room-live_erased:1' }])
  expect(findFilesContaining(server.world.directory, 'erased-host')).toEqual([])
})

it('keeps reporting a denied room that reuses the former name of another room', async () => {
  const server = await startSharedServer(undefined, { RECONCILE_RATE: '0' })
  onTestFinished(() => server.close())
  const recordAndErase = async (owner: string, beforeErasure = async (): Promise<unknown> => undefined): Promise<void> => {
    const endedAt = Date.now()
    await sendCallbacks(
      server.world,
      buildCreateCallback('live_erased-host', owner, endedAt - 1),
      buildDestroyCallback('live_erased-host', endedAt),
    )
    await beforeErasure()
    const { body } = await server.world.api('post', '/v1/erasures').send({ account: owner, reason: 'Request 12' }).expect(202)
    await expect.poll(() => server.get(`/v1/erasures/${body.erasureId}`)).toMatchObject({ status: 'done' })
  }
  await recordAndErase('erased-host')

  await recordAndErase('next-host', () => server.admin.setStreamMetadata('room-live_erased-host', { acl: { readRoles: ['$admins'] } }))

  await server.expectProblems('live_erased-host', ['access-denied'])
})
