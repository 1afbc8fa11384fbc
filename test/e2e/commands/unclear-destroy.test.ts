import { expect, it, onTestFinished } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld } from '../../support/service/world.js'

it('rejects a destroy with an unclear outcome if the room was never seen or had already ended', async () => {
  const world = await createWorld()
  onTestFinished(() => world.close())
  const steps = createRoomSteps(world)
  await steps.prepare('destroy-room', 'ended')
  await steps.destroy('ended').set('Prefer', 'wait=10').expect(200)
  await steps.setFaults({ failWith: 100001, commands: ['destroy_room'] })

  const responses = await Promise.all(['never-seen', 'ended'].map((roomId) => steps.destroy(roomId).set('Prefer', 'wait=30')))

  const problem = { status: 409, type: '/problems/not-as-requested', detail: expect.stringContaining('A new request may succeed') }
  expect(responses.map(({ body }) => body)).toMatchObject([problem, problem])
})
