import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

let world: World
let steps: ReturnType<typeof createRoomSteps>
let roomId: string
let vendorClockLeadMs = 0
beforeAll(async () => {
  world = await createWorld({ CONFIRMATION_TIMEOUT_MS: '3000' }, { now: () => Date.now() + vendorClockLeadMs })
  steps = createRoomSteps(world)
})
afterAll(() => world.close())
beforeEach(async () => {
  roomId = randomUUID()
  await steps.setFaults()
  await steps.prepare('destroy-room', roomId)
})

const listAnomalies = async () =>
  (await world.api('get', `/v1/audit/anomalies?roomId=${roomId}&kind=confirmed-by-reconciliation`).expect(200)).body.items

it.each([
  ['a transfer to the current owner', () => steps.changeOwner(roomId, 'anna')],
  ['a rename to the current name', () => steps.update(roomId, { roomName: 'First' })],
])('%s raises no anomaly', async (_, send) => {
  await steps.setFaults({ drop: 1 })

  const { body } = await send().set('Prefer', 'wait=30').expect(200)

  expect(body.confirmation).toMatchObject({ source: 'reconciliation' })
  expect(await listAnomalies()).toEqual([])
})

it('a real transfer whose callback is lost still raises an anomaly', async () => {
  await steps.setFaults({ drop: 1 })

  await steps.changeOwner(roomId, 'ben').set('Prefer', 'wait=30').expect(200)

  await expect.poll(listAnomalies).toHaveLength(1)
})

it.each([
  ['arrives', 0],
  ['is lost too', 1],
])("a broadcast keeps the statistics of its destroy if that callback is lost, and the next create's %s", async (_, drop) => {
  await steps.actAtVendor('enter', roomId, { account: 'viewer' })
  await steps.setFaults({ drop: 1 })
  const { body: destroy } = await steps.destroy(roomId).expect(202)
  await steps.setFaults({ drop })
  // The vendor's CreateTime has whole seconds.
  vendorClockLeadMs += 1_000
  await steps.create(roomId).set('Prefer', 'wait=30').expect(200)

  expect(await steps.waitForOutcome(destroy.operationId)).toMatchObject({ status: 'confirmed' })
  expect((await world.api('get', `/v1/rooms/${roomId}`)).body).toMatchObject({ status: 'active', life: 2 })
  const readFirstBroadcast = async () =>
    (await world.api('get', `/v1/broadcasts?roomId=${roomId}`)).body.items.find(({ life }) => life === 1)
  await expect.poll(readFirstBroadcast).toMatchObject({ statistics: destroy.vendor.statistics, statisticsSource: 'command' })
})
