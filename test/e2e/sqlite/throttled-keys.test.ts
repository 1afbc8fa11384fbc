import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'
import { createThrottleSteps, outdated } from '../../support/steps/throttle-steps.js'

describe('the key of a throttled command', () => {
  const start = async () => {
    const restorable = await startRestorableWorld()
    const steps = createThrottleSteps(restorable.world)
    const roomId = await steps.openRoom()
    return { ...restorable, steps, roomId, repeat: await steps.sendRejected(() => steps.changeOwner(roomId, 'benedict')) }
  }

  it('sends the command after a restart, and still returns that operation after an hour', async () => {
    const realNow = Date.now
    const now = vi.spyOn(Date, 'now')
    onTestFinished(() => now.mockRestore())
    const { world, steps, repeat } = await start()
    const otherRoomId = await steps.openRoom()
    const repeatTooLate = await steps.sendRejected(() => steps.destroy(otherRoomId))
    await world.restart()
    const { body } = await repeat().expect(200)

    now.mockImplementation(() => realNow() + 3_600_000)

    expect((await repeat().expect(200)).body.operationId).toBe(body.operationId)
    expect(await repeatTooLate()).toMatchObject(outdated)
  })

  it('calls nobody after a restore', async () => {
    const { backUp, restore, repeat } = await start()
    await backUp()
    await restore()

    expect(await repeat()).toMatchObject(outdated)
  })

  it('does not bring back an erased account', async () => {
    const { erase, repeat, steps, roomId } = await start()
    await erase('benedict')

    expect(await repeat()).toMatchObject(outdated)
    expect(await steps.getVendorRoom(roomId)).toMatchObject({ owner: 'anna' })
  })
})
