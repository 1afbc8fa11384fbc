import { createSeededRandom } from '../double/seeded-random.js'
import { sendCallbacks } from '../support/steps/on-air-steps.js'
import type { startRestorableWorld } from '../support/steps/restore-steps.js'
import { interceptCallbacks } from '../support/vendors/unreliable-callbacks.js'

export const storyRoomIds = ['cooking-class', 'hall', 'stage']
const erasedAccount = 'annabelle'
export const transfersPerRoom = 7

/** Plays reordered, repeated, and lost callbacks, checks, imports, a reused room ID, an erasure, and a restart on rooms that exist. */
export const playStory = async ({ world, rooms, erase }: Awaited<ReturnType<typeof startRestorableWorld>>, seed: number): Promise<void> => {
  const random = createSeededRandom(seed)
  const { act, importCallbacks } = await interceptCallbacks(world)
  let hostCount = 0
  const transfer = (roomId: string, newOwner = `host-${(hostCount += 1)}`) => act('transferOwner', roomId, { newOwner })
  const deliverInDisorder = async (...groups: object[][]) => {
    const bodies = groups.flat().flatMap((body, index) => (index === 0 || random() < 0.3 ? [body, body] : [body]))
    while (bodies.length > 0) {
      await sendCallbacks(world, ...bodies.splice(Math.floor(random() * bodies.length), 1))
    }
  }

  for (const roomId of storyRoomIds) {
    await deliverInDisorder(await transfer(roomId), await transfer(roomId), await transfer(roomId))
    const lostCallbacks = await transfer(roomId)
    await rooms.reconcile(roomId).expect(200)
    await importCallbacks(lostCallbacks)
  }
  await deliverInDisorder(await transfer('stage', erasedAccount), await act('dissolve', 'stage'), await act('create', 'stage'))
  const ownRoomId = `live_${erasedAccount}`
  await deliverInDisorder(await act('create', ownRoomId, { account: erasedAccount }), await act('dissolve', ownRoomId))
  await erase(erasedAccount)
  await world.restart()
  // Whatever the seed, each room's last event names a former owner.
  for (const roomId of storyRoomIds) {
    const oldestCallbacks = await transfer(roomId)
    await deliverInDisorder(await transfer(roomId), await transfer(roomId))
    await sendCallbacks(world, ...oldestCallbacks)
  }
}
