import { ensure } from '../model/invariants.js'
import { read, untilFinished } from '../reading.js'
import { clock } from '../simulation/clock.js'
import { restart } from './operations.js'
import { anyPerson, anyRoom, defineStep } from './step.js'
import { changeRoom, report } from './traffic.js'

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

/**
 * Removes the backend's URL while callbacks wait for it, which the service must report. The URL returns with each instance's next start,
 * and the backend must then get its backlog. Do not combine it with a backend that moves, because a new URL gets no such backlog.
 */
export const strandBacklog = defineStep({
  weight: 4,
  isBlocking: true,
  args: { room: anyRoom, person: anyPerson },
  run: async (system, instance, { room, person }) => {
    const { backend, settings, instances } = system
    const restartAll = async (): Promise<void> => {
      for (const each of instances) {
        await each.stop()
      }
      for (const each of instances) {
        await each.start()
      }
    }
    await system.calmDown()
    system.noteFault()
    await restartAll()
    backend!.setDown(true)
    await report(system, instance, changeRoom(system, system.toRoomId(room), 'reopen', system.people[person]))

    delete settings['LIVE_CALLBACK_FORWARD_URL']
    await restartAll()
    await untilFinished(async () => {
      const { items } = await read(instance, '/v1/forwards')
      ensure('finishes', items.length === 1 && items[0].removed, `The backlog is not listed in ${JSON.stringify(items)}`)
    })
    backend!.setDown(false)
    settings['LIVE_CALLBACK_FORWARD_URL'] = backend!.getUrl()
  },
})
