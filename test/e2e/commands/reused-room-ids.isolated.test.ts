import { expect, it, onTestFinished, vi } from 'vitest'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'
import { closedAddress } from '../../support/faults/unreachable.js'

const confirmed = { Prefer: 'wait=10' }

it("does not repeat a destroy that retention has emptied on someone else's broadcast", async () => {
  const { world, rooms, waitForExpiry } = await startRestorableWorld()
  const destroy = (roomId: string) => rooms.destroy(roomId).set({ ...confirmed, 'Idempotency-Key': 'end' })
  await rooms.create('hall').set(confirmed).expect(200)
  await destroy('hall').expect(200)
  onTestFinished(() => void vi.useRealTimers())
  // The sandbox's Date header has the real time, which would make retention wait.
  await world.restart({ RETENTION_DAYS: '30', LIVE_BASE_URL: `http://${closedAddress}` }, () =>
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 31 * 86_400_000, shouldAdvanceTime: true }),
  )
  await waitForExpiry('hall')
  await world.restart()
  await rooms.create('hall', { owner: 'ben' }).set(confirmed).expect(200)

  expect((await destroy('hall').expect(409)).body.type).toBe('/problems/operation-removed')

  await destroy('stage').expect(422)
  expect(await rooms.getVendorRoom('hall')).toMatchObject({ owner: 'ben' })
})

it('does not repeat a recent destroy of a room that has expired since', async () => {
  const { world, rooms, recordOldBroadcast, waitForExpiry } = await startRestorableWorld()
  const destroy = () => rooms.destroy('hall').set({ ...confirmed, 'Idempotency-Key': 'end' })
  await recordOldBroadcast('hall', 'anna')
  const { status } = await destroy()
  await world.restart({ RETENTION_DAYS: '30' })
  await waitForExpiry('hall')
  await rooms.create('hall', { owner: 'ben' }).set(confirmed).expect(200)

  await destroy().expect(status)

  expect(await rooms.getVendorRoom('hall')).toMatchObject({ owner: 'ben' })
})

it.each(['retention', 'an erasure'])('gives a room a new ETag when its ID is used again after %s', async (cause) => {
  const { world, rooms, recordOldBroadcast, erase, waitForExpiry } = await startRestorableWorld()
  const getEtag = async (roomId: string) => (await world.api('get', `/v1/rooms/${roomId}`)).headers['etag']
  const RoomId = 'live_annabelle'
  await recordOldBroadcast(RoomId, 'annabelle')
  await rooms.create('other').set(confirmed).expect(200)
  const handOver = () => rooms.changeOwner('other', 'ben').set({ ...confirmed, 'Idempotency-Key': 'retried' })
  await handOver().set('If-Match', '"99"').expect(412)
  await (cause === 'retention' ? world.restart({ RETENTION_DAYS: '30' }) : erase('annabelle'))
  await waitForExpiry(RoomId)

  await rooms.actAtVendor('create', RoomId)
  await expect.poll(async () => (await world.api('get', `/v1/rooms/${RoomId}`)).status).toBe(200)
  const { headers, body } = await rooms.reconcile(RoomId).expect(200)

  expect(headers['etag']).toMatch(/^"\d+\.g[\da-f]+"$/)
  await world.api('get', `/v1/rooms/${RoomId}`).set('If-None-Match', `"${body.revision}"`).expect(200)
  await rooms
    .destroy(RoomId)
    .set('If-Match', `"${body.revision}.g0", "${body.revision}", "${body.revision + 1}"`)
    .expect(412)
  await rooms
    .destroy(RoomId)
    .set({ ...confirmed, 'If-Match': `W/${headers['etag'].slice(0, -1)}-gzip"` })
    .expect(200)
  // A room from before keeps its plain tag, and a key whose command never began can still be used.
  await handOver().expect(200)
  expect(await getEtag('other')).toMatch(/^"\d+"$/)
})
