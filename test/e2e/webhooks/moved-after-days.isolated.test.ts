import { expect, it, onTestFinished, vi } from 'vitest'
import { startReceiver } from '../../support/servers/receiver.js'
import { buildRevisionsByRoom } from '../../support/servers/room-receiver.js'
import { eventually } from '../../support/service/world.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'

const dayMs = 86_400_000

it('gives the new URL of a failed webhook three days of its own, and delivers every event', async () => {
  const { world, get, recordOldBroadcast } = await startRestorableWorld()
  const accepted: { subject: string; revision: number }[] = []
  let isNewUrlReady = false
  const receiver = await startReceiver(({ url, body }) => {
    if (!isNewUrlReady || !url.endsWith('/new')) {
      return 404
    }
    accepted.push(JSON.parse(body))
    return 204
  })
  onTestFinished(receiver.close)
  const waitForWebhook = (predicate) => eventually(() => get('/v1/webhooks/failed'), predicate)
  const roomIds = ['a', 'b', 'c', 'd', 'e']
  await world.api('put', '/v1/webhooks/failed').send({ url: receiver.url, from: 'now' }).expect(201)
  for (const roomId of roomIds) {
    await recordOldBroadcast(roomId, 'ann', 'ben')
  }
  await waitForWebhook(({ waitingRooms }) => waitingRooms.length === 5)
  onTestFinished(() => void vi.useRealTimers())
  await world.restart({}, () => vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 4 * dayMs, shouldAdvanceTime: true }))
  await waitForWebhook(({ state }) => state === 'failed')
  const movedAt = new Date().toISOString()

  await world
    .api('post', '/v1/webhooks/failed/move')
    .send({ url: `${receiver.url}/new` })
    .expect(200)

  const afterFailure = await waitForWebhook(
    ({ state, waitingRooms }) => state !== 'active' || waitingRooms.filter(({ since }) => since >= movedAt).length === 5,
  )
  expect(afterFailure).toMatchObject({ state: 'active', why: null })
  isNewUrlReady = true
  await waitForWebhook(({ lag }) => lag === 0)
  const getRevisions = (roomId: string) => accepted.filter(({ subject }) => subject === roomId).map(({ revision }) => revision)
  expect(Object.fromEntries(roomIds.map((roomId) => [roomId, getRevisions(roomId)]))).toEqual(buildRevisionsByRoom(roomIds, 3))
})
