import { expect, it, onTestFinished } from 'vitest'
import { createRoomSteps } from '../../support/room-steps.js'
import { createWorld, eventually } from '../../support/world.js'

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
