import { randomUUID } from 'node:crypto'
import { expect } from 'vitest'
import { createRoomSteps, vendorApiByCommand } from './room-steps.js'
import type { World } from '../service/world.js'

/** The service does not retry this code itself, because the vendor asks for a pause of a minute. */
export const throttleAtOnce = 70050
export const outdated = { status: 409, body: { type: '/problems/retry-outdated', detail: expect.stringContaining('new key') } }

export const createThrottleSteps = (world: World) => {
  const steps = createRoomSteps(world)
  /** Sends a command that the vendor rejects, and returns a function that repeats it with the same key. */
  const sendRejected = async (send, { code = throttleAtOnce, status = 429 } = {}) => {
    const key = randomUUID()
    const repeat = () => send().set('Idempotency-Key', key).set('Prefer', 'wait=10')
    await steps.setFaults({ failWith: { code, probability: 1 }, commands: Object.values(vendorApiByCommand) })
    const response = await repeat().expect(status)
    await steps.setFaults()
    return Object.assign(repeat, { key, response })
  }
  const openRoom = async (overrides = {}): Promise<string> => {
    const roomId = randomUUID()
    await steps.create(roomId, overrides).set('Prefer', 'wait=10').expect(200)
    return roomId
  }
  const listStatuses = async (roomId: string): Promise<string[]> =>
    (await world.api('get', `/v1/rooms/${roomId}/operations`)).body.items.map(({ status }) => status).toSorted()
  return { ...steps, sendRejected, openRoom, listStatuses }
}
