import * as fc from 'fast-check'
import { ensure } from '../model/invariants.js'
import { clock } from '../simulation/clock.js'
import { anyRoom, defineStep } from './step.js'
import { act } from './traffic.js'

/** Checks a room, and ends it while the instance is down. Its broadcast must count up to that check, and not beyond its true end. */
export const endWhileDown = defineStep({
  weight: 4,
  isBlocking: true,
  args: { room: anyRoom, crashes: fc.boolean() },
  run: async (system, instance, { room: roomName, crashes }) => {
    const { vendor, model } = system
    if (system.faults.size > 0) {
      return
    }
    await system.finishStepsInFlight()
    const roomId = system.toRoomId(roomName)
    if (!vendor.openRooms.has(roomId)) {
      await act.run(system, instance, { room: roomName, change: 'reopen', person: 'ben', isLost: false })
    }
    const room = vendor.openRooms.get(roomId)!
    const check = async () => (await system.call(instance, 'POST', `/v1/rooms/${roomId}/reconcile`)).body?.reconciliation
    await check()
    clock.skip(1_000)
    // The service dates a check up to 1.5 s early if the clocks differ.
    const checkedAt = vendor.now() - (vendor.clockOffsetMs === 0 ? 0 : 1_500)
    const wasUnchanged = (await check())?.outcome === 'unchanged'

    system.noteFault()
    if (crashes) {
      // Time passes in steps, because the service takes a long jump for an outage.
      for (let step = 0; step < 6; step += 1) {
        clock.skip(10_000)
        await clock.sleep(100)
      }
      await instance.crash()
      model.noteCrash()
    } else {
      await instance.stop()
    }
    await act.run(system, instance, { room: roomName, change: 'destroy', person: 'ben', isLost: true })
    await instance.start()

    if ((await check())?.outcome === 'changed' && wasUnchanged) {
      const { body } = await instance.call('GET', `/v1/rooms/${roomId}/owners?limit=500`)
      const lastSeenAt = Date.parse(body.items.at(-1).untilWithin?.after)
      ensure('figuresAreTrue', checkedAt <= lastSeenAt && lastSeenAt <= room.endedAt, `${roomId} does not count up to its last check`)
    }
  },
})
