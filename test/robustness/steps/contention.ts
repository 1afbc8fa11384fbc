import * as fc from 'fast-check'
import { ensure } from '../model/invariants.js'
import { clock } from '../simulation/clock.js'
import { anyPerson, anyRoom, defineStep } from './step.js'
import { addCommand, attemptCommand, changeRoom, report } from './traffic.js'

/** The vendor throttles a command. Its client retries on every instance at once, or leaves the key to a later `retryCommands`. */
export const throttledCommand = defineStep({
  weight: 5,
  args: { room: anyRoom, destroys: fc.boolean(), person: anyPerson, throttles: fc.constantFrom(1, 1, 2), retriesAtOnce: fc.boolean() },
  run: (system, instance, { room, destroys, person, throttles, retriesAtOnce }) => {
    const roomId = system.toRoomId(room)
    return system.mutex.runExclusive(roomId, async () => {
      const sent = addCommand(system, roomId, destroys ? undefined : system.people[person])
      system.vendor.throttledRooms.add(roomId)
      for (let attempt = 0; attempt < throttles; attempt += 1) {
        await attemptCommand(system, [instance], sent)
      }
      system.vendor.throttledRooms.delete(roomId)
      if (retriesAtOnce) {
        const { responses, writes } = await attemptCommand(system, [instance, ...system.instances], sent)
        const isReplayed = responses.every(({ body }) => body?.type === '/problems/vendor-throttled')
        ensure('finishes', !isReplayed, 'The key of a throttled command repeats the 429')
        await report(system, instance, writes)
      }
    })
  },
})

/** The host edits a new broadcast between a throttled destroy and its retry. */
export const editDuringTakedown = defineStep({
  weight: 2,
  isBlocking: true,
  args: {},
  run: async (system, instance) => {
    const { vendor, people, faults, model } = system
    await system.finishStepsInFlight()
    if (faults.size > 0 || model.mayBeErased(people.ben)) {
      return
    }
    await report(system, instance, changeRoom(system, 'hall', 'reopen', people.ben))
    // Let any backlog drain, so that the broadcast is recorded before the request.
    await clock.sleep(6_000)
    const sent = addCommand(system, 'hall', undefined)
    vendor.throttledRooms.add('hall')
    await attemptCommand(system, [instance], sent)
    vendor.throttledRooms.delete('hall')
    await report(system, instance, changeRoom(system, 'hall', 'rename', people.ben))
    const { responses, writes } = await attemptCommand(system, [instance], sent)
    ensure('finishes', responses[0].body?.type !== '/problems/retry-outdated', "The host's edit canceled a takedown")
    await report(system, instance, writes)
  },
})

/** Two agents read a room and transfer it with the same tag, on different instances. The callback arrives after both. */
export const competeForRoom = defineStep({
  weight: 4,
  args: { room: anyRoom },
  run: (system, instance, { room }) => {
    const roomId = system.toRoomId(room)
    return system.mutex.runExclusive(roomId, async () => {
      const { headers, body } = await instance.call('GET', `/v1/rooms/${roomId}`)
      if (body?.status !== 'active' || !system.vendor.openRooms.has(roomId)) {
        return
      }
      const transfer = (agent: string, newOwner: string, target = instance) =>
        attemptCommand(system, [target], addCommand(system, roomId, newOwner, { 'If-Match': headers.etag, 'On-Behalf-Of': agent }))
      const first = await transfer('first-agent', system.people.ben)
      const second = await transfer('second-agent', system.people.cy, system.instances.at(-1))
      const [earlier, later] = [first, second].map(({ responses }) => responses[0].body)
      const isSoonAfter = Date.parse(later?.requestedAt) - Date.parse(earlier?.requestedAt) < 50_000
      ensure('noLostUpdate', !(isSoonAfter && first.writes.length > 0 && second.writes.length > 0), `Both agents transferred ${roomId}`)
      system.model.conflictCount += Number(first.writes.length > 0 && second.responses[0].status === 412)
      await report(system, instance, [...first.writes, ...second.writes])
    })
  },
})
