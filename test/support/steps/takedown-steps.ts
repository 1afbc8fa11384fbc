import type { World } from '../service/world.js'
import { eventually } from '../service/world.js'
import { createRoomSteps } from './room-steps.js'

export const host = 'prize_king'
export const moderator = 'mod@example.org'

/** The rooms in which `host` was taken down, in that order, each with the kind of its ending and the reason. */
export const takedowns = [
  ['by-moderator', 'command', 'Gambling'],
  ['seized', 'command', 'Ticket 7'],
  ['by-program', 'other', undefined],
  ['unreported', 'command', 'Spam'],
]

/** Ends broadcasts of `host` in every way, and takes down a later broadcast of another host in one of the same rooms. */
export const playTakedowns = async (world: World): Promise<void> => {
  const steps = createRoomSteps(world)
  const waitForRoom = (roomId: string, status: string) =>
    eventually(
      () => steps.getRoom(roomId),
      (room) => room.status === status && room.pendingOperations.length === 0,
    )
  const open = async (roomId: string, account = host, category = [1]) => {
    await steps.actAtVendor('create', roomId, { account, category, roomName: `Show of ${roomId}` })
    await waitForRoom(roomId, 'active')
  }
  const takeDown = async (roomId: string, reason: string) => {
    await steps.destroy(roomId).query({ reason }).set('On-Behalf-Of', moderator)
    await waitForRoom(roomId, 'destroyed')
  }
  const endAtVendor = async (action: string, roomId: string, account: string) => {
    await steps.actAtVendor(action, roomId, { account })
    await waitForRoom(roomId, 'destroyed')
  }

  await open('by-moderator', host, [1, 2])
  await takeDown('by-moderator', 'Gambling')
  await open('seized')
  await steps.changeOwner('seized', 'staff').set('Prefer', 'wait=30').expect(200)
  await takeDown('seized', 'Ticket 7')
  await open('by-program')
  await endAtVendor('takeDown', 'by-program', 'other-program')
  await open('by-host')
  await endAtVendor('dissolve', 'by-host', host)
  await open('idle')
  await endAtVendor('autoDestroy', 'idle', host)
  await open('live', host, [2])
  await open('unreported')
  await open('vanished')
  await steps.setFaults({ drop: 1 })
  await takeDown('unreported', 'Spam')
  await steps.actAtVendor('dissolve', 'vanished', { account: host })
  await steps.setFaults()
  await steps.reconcile('vanished').expect(200)
  await open('by-host', 'bystander')
  await takeDown('by-host', 'Unrelated')
}
