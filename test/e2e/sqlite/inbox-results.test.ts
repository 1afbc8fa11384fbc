import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import { generateActivity } from '../../support/activity/generate-activity.js'
import { buildCreateCallback, buildDestroyCallback, buildSeatsCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { expectInboxToDrain, whileStoreIsLocked } from '../../support/faults/store-outage.js'
import { createWorld, type World } from '../../support/service/world.js'

const startWorld = async (settings = {}): Promise<World> => {
  const world = await createWorld({ LIVE_RECORD_ON_AIR: 'true', ...settings })
  onTestFinished(world.close)
  return world
}

it('gives the same trails, broadcasts, and time on air after an outage as without one', async () => {
  const callbacks = [...generateActivity({ hosts: 10, days: 6, until: Date.now(), includeLive: false, includeGifts: false })]
  const bodies = callbacks.map(({ body }) => body)
  const roomIds = [...new Set(callbacks.map(({ roomId }) => encodeURIComponent(roomId)))]
  const paths = ['/v1/broadcasts', ...roomIds.flatMap((roomId) => [`/v1/rooms/${roomId}/owners`, `/v1/rooms/${roomId}/on-air`])]
  const readResults = (world: World) =>
    Array.fromAsync(paths, async (path) => {
      const { text } = await world.api('get', `${path}?limit=500`).expect(200)
      return JSON.parse(text, (key, value) => (key === 'recordedAt' || key === 'coverageGaps' ? undefined : value))
    })
  const [healthy, interrupted] = [await startWorld(), await startWorld()]
  // The backlog must be long enough to reach the concurrent part of the drain.
  expect(bodies.length).toBeGreaterThan(400)

  await sendCallbacks(healthy, ...bodies)
  await sendCallbacks(interrupted, ...bodies.slice(0, 20))
  await whileStoreIsLocked(interrupted, () => sendCallbacks(interrupted, ...bodies.slice(20, -20)))
  await sendCallbacks(interrupted, ...bodies.slice(-20))
  await expectInboxToDrain(interrupted)

  expect(await readResults(interrupted)).toEqual(await readResults(healthy))
})

it('does not record a callback again whose event was erased while it was still in an inbox', async () => {
  const world = await startWorld()
  const [account, time] = ['forgotten-host', Date.now() - 60_000]
  const [inboxFile, copy] = [join(world.directory, 'inbox.db'), join(world.directory, 'copy')]
  await whileStoreIsLocked(world, async () => {
    const roomId = `live_${account}`
    await sendCallbacks(
      world,
      buildCreateCallback(roomId, account, time),
      buildSeatsCallback(roomId, { 0: account }, time + 1),
      buildDestroyCallback(roomId, time + 2),
      { CallbackCommand: 'Live.Unknown', Member_Account: account },
    )
    copyFileSync(inboxFile, copy)
  })
  await world.api('post', '/v1/erasures').send({ account, reason: 'request' }).expect(202)

  await world.restart({}, () => copyFileSync(copy, inboxFile))
  await expectInboxToDrain(world)

  expect(JSON.stringify((await world.store.events('')).map(({ stream, data, metadata }) => [stream, data, metadata]))).not.toContain(
    account,
  )
  expect((await world.anonymous.get('/metrics')).text).toContain('room_ledger_inbox_drained_total{result="erased"} 4')
})

it('starts and accepts callbacks while the store is locked, and checks no room until the backlog is recorded', async () => {
  const world = await startWorld()
  await sendCallbacks(world, buildCreateCallback('unknown-to-vendor', 'anna', Date.now() - 60_000))
  const readMetrics = async () => (await world.anonymous.get('/metrics')).text

  await whileStoreIsLocked(world, async () => {
    await sendCallbacks(world, buildCreateCallback('second', 'anna', Date.now()))
    await world.restart({ RECONCILE_RATE: '100', CONFIRMATION_TIMEOUT_MS: '100' })
    await sendCallbacks(world, buildCreateCallback('third', 'anna', Date.now()))
    await delay(1_500)
    expect(await readMetrics()).not.toMatch(/get_room_info.* [1-9]/)
  })

  await expectInboxToDrain(world)
  await expect.poll(readMetrics).toMatch(/get_room_info.* [1-9]/)
})

it('records a callback that arrives during shutdown, while an API request is still in flight', async () => {
  const vendorResponse = Promise.withResolvers<number>()
  const vendor = await startReceiver(() => vendorResponse.promise)
  onTestFinished(vendor.close)
  const world = await startWorld({ LIVE_BASE_URL: new URL(vendor.url).origin })
  const command = Promise.resolve(world.api('delete', '/v1/rooms/slow'))
  await expect.poll(() => vendor.deliveries.filter(({ url }) => url.includes('/destroy_room'))).toHaveLength(1)

  const restart = world.restart()
  await expect.poll(async () => (await fetch(`${world.url}/v1/rooms`)).status).toBe(503)
  const response = await world.callback(buildCreateCallback('last', 'anna', Date.now()))
  vendorResponse.resolve(500)
  await Promise.all([command, restart])

  expect(response).toMatchObject({ status: 200, headers: { 'ledger-position': expect.any(String) } })
})
