import { expect, it, onTestFinished } from 'vitest'
import { startSharedServer } from '../../support/servers/shared-server.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'

/** Records an ended broadcast and a newer room, and then denies reading the broadcast's room. */
const setUpDeniedRoom = async (roomId: string, owner: string) => {
  const server = await startSharedServer(undefined, { RECONCILE_RATE: '0' })
  onTestFinished(() => server.close())
  const startedAt = Date.now() - 60_000
  await sendCallbacks(server.world, buildCreateCallback(roomId, owner, startedAt), buildDestroyCallback(roomId, startedAt + 1_000))
  const { recordedAt } = (await server.get('/v1/broadcasts')).items[0]
  await expect.poll(() => Date.now()).toBeGreaterThan(Date.parse(recordedAt))
  await server.create('newer')
  await server.admin.setStreamMetadata(`room-${roomId}`, { acl: { readRoles: ['$admins'] } })
  await server.expectProblems(roomId, ['access-denied'])
  const listProblems = async () => (await server.get('/v1/status')).streamProblems
  return {
    server,
    listProblems,
    listRoomIds: async (path: string): Promise<string[]> => (await server.get(path)).items.map((item) => item.roomId),
    liftAcl: async (): Promise<void> => {
      await server.admin.setStreamMetadata(`room-${roomId}`, {})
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

it('lists a room again that an erasure renamed while it was denied', async () => {
  const { server, listProblems, listRoomIds, liftAcl } = await setUpDeniedRoom('live_erased-host', 'erased-host')
  await server.world.api('post', '/v1/erasures').send({ account: 'erased-host', reason: 'Request 12' })
  await expect.poll(async () => (await server.get('/v1/erasures')).items).toMatchObject([{ status: 'done' }])
  await server.waitForReadModels()
  await expect.poll(listProblems).not.toEqual([])

  await liftAcl()

  await expect.poll(() => listRoomIds('/v1/broadcasts')).toEqual(['newer', expect.stringMatching(/^live_(?!erased-host)/)])
})
