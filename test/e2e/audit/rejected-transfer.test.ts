import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { createWorld, eventually } from '../../support/service/world.js'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createSlowVendor } from '../../support/vendors/slow-vendor.js'

it("does not credit a rejected transfer with another program's change in evidence of owner changes", async () => {
  const vendor = await createSlowVendor(1_500)
  const world = await createWorld({ LIVE_BASE_URL: vendor.url })
  onTestFinished(() => Promise.all([world.close(), vendor.close()]))
  vendor.forwardTo(world.sandbox.url)
  const steps = createRoomSteps(world)
  const verifyEvidence = async (): Promise<string> => {
    const response = await fetch(`${world.url}/v1/audit/evidence?content=owner-changes`, {
      headers: { Authorization: `Bearer ${world.secret}` },
    })
    const file = join(world.directory, 'evidence.zip')
    writeFileSync(file, await response.bytes())
    return (await createAuditSteps(world).run(['verify', file])).stdout
  }
  await steps.prepare('change-owner', 'stage')
  await steps.setFaults({ failWith: 100002, commands: ['change_room_owner'] })

  await steps.changeOwner('stage', 'carla').expect(422)
  expect(await verifyEvidence()).toContain('types: OwnerChangeRequested, OwnerChanged.')

  const transfer = Promise.resolve(steps.changeOwner('stage', 'ben').send({ reason: 'T-1' }).expect(422))
  await eventually(
    async () => vendor.listCalls('stage').filter(({ command }) => command === 'change_room_owner'),
    (calls) => calls.length === 2,
  )
  const change = {
    CallbackCommand: 'Live.CallbackAfterChangeOwner',
    RoomId: 'stage',
    EventTime: Date.now(),
    OriginalOwner_Account: 'anna',
    CurrentOwner_Account: 'ben',
    Operator_Account: 'administrator',
  }
  await world.callback(change, { query: { OptPlatform: 'RESTAPI' } }).expect(200)
  await transfer

  expect(await verifyEvidence()).toMatch(/anna +ben +administrator +Neither the previous owner nor a command made this change/)
})
