import { expect, it, onTestFinished } from 'vitest'
import { stepsIn } from '../../support/steps.js'
import { createWorld, eventually } from '../../support/world.js'

it('given a command that waits for its callback, when the service stops, then it is answered with what is known', async () => {
  const world = await createWorld({ CONFIRMATION_TIMEOUT_MS: '60000' })
  onTestFinished(() => world.close())
  const steps = stepsIn(world)
  await steps.faults({ drop: 1 })
  const answered = Promise.resolve(steps.create('waiting').set('Prefer', 'wait=30'))
  await eventually(async () => (await world.store.events('room-waiting')).some(({ type }) => type === 'RequestAccepted'))

  await world.restart()

  expect(await answered).toMatchObject({ status: 202, body: { status: 'accepted' } })
})
