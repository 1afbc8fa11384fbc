import { clock } from '../simulation/clock.js'
import { restart } from './operations.js'
import { defineStep } from './step.js'

export const moveBackend = defineStep({
  weight: 4,
  args: {},
  run: async ({ backend }) => backend!.move(),
})

/** The signatures of the waiting callbacks expire first. The other instance keeps the old URL until its next start. */
export const correctBackendUrl = defineStep({
  weight: 3,
  isBlocking: true,
  args: restart.args,
  run: async (system, instance, args) => {
    await system.finishStepsInFlight()
    clock.skip(70_000)
    system.settings['LIVE_CALLBACK_FORWARD_URL'] = system.backend!.getUrl()
    await restart.run(system, instance, args)
  },
})
