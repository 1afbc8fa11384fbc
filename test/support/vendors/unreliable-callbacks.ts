import { onTestFinished } from 'vitest'
import { startReceiver } from '../servers/receiver.js'
import { createRoomSteps } from '../steps/room-steps.js'
import { eventually, token, type World } from '../service/world.js'

/** Intercepts the sandbox's callbacks, so that a test decides whether, when, and how each one reaches the ledger. */
export const interceptCallbacks = async (world: World) => {
  const receiver = await startReceiver(() => 200)
  onTestFinished(receiver.close)
  const { actAtVendor, getVendorRoom } = createRoomSteps(world)
  return {
    /** Acts at the vendor as the room's owner, and returns the bodies of the callbacks. */
    act: async (action: string, roomId: string, fields: object = {}): Promise<object[]> => {
      // Distinct times give the actions only one possible order. The vendor reports a creation in whole seconds.
      const readClock = () => Math.floor(Date.now() / (action === 'create' ? 1000 : 1))
      const previousTime = readClock()
      await eventually(() => readClock() > previousTime)
      const account = action === 'create' ? 'anna' : (await getVendorRoom(roomId)).owner
      world.sandbox.setCallback(receiver.url, token)
      await actAtVendor(action, roomId, { account, ...fields })
      await world.sandbox.idle()
      world.sandbox.setCallback(`${world.url}/callbacks/live`, token)
      return receiver.deliveries.splice(0).map(({ body }) => JSON.parse(body))
    },
    importCallbacks: (bodies: readonly object[]) =>
      world
        .api('post', '/v1/callbacks/import')
        .send({ lines: bodies.map((body) => JSON.stringify({ body })) })
        .expect(200),
  }
}
