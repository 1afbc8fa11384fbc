import { request } from 'node:http'
import { expect, it, onTestFinished } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createSlowVendor } from '../../support/vendors/slow-vendor.js'
import { createWorld, eventually } from '../../support/service/world.js'

it("the service responds to a waiting client with the operation's current status when it shuts down", async () => {
  const world = await createWorld({ CONFIRMATION_TIMEOUT_MS: '60000' })
  onTestFinished(() => world.close())
  const steps = createRoomSteps(world)
  await steps.setFaults({ drop: 1 })
  const pendingResponse = Promise.resolve(steps.create('waiting').set('Prefer', 'wait=30'))
  await eventually(async () => (await world.store.events('room-waiting')).some(({ type }) => type === 'RequestAccepted'))

  await world.restart()

  expect(await pendingResponse).toMatchObject({ status: 202, body: { status: 'accepted' } })
})

it("the service records the vendor's response before it stops, although the client has left", async () => {
  const vendor = await createSlowVendor(1_500)
  const world = await createWorld({ LIVE_BASE_URL: vendor.url, CONFIRMATION_TIMEOUT_MS: '60000' })
  onTestFinished(() => Promise.all([world.close(), vendor.close()]))
  vendor.forwardTo(world.sandbox.url)
  const steps = createRoomSteps(world)
  await steps.prepare('destroy-room', 'abandoned')
  await steps.setFaults({ drop: 1 })
  const client = request(`${world.url}/v1/rooms/abandoned`, { method: 'DELETE', headers: { Authorization: `Bearer ${world.secret}` } })
  client.on('error', () => undefined).end()
  await eventually(() => vendor.listCalls('abandoned').some(({ command }) => command === 'destroy_room'))
  client.destroy()

  await world.restart()

  const outcomes = (await world.store.events('room-abandoned')).filter(({ type }) => type === 'RequestAccepted')
  expect(outcomes.at(-1)!.data).toMatchObject({ statistics: { totalGiftCoins: 0 } })
})
