import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { expect, it, onTestFinished } from 'vitest'
import { readCodeBlock, startExternalProgram } from '../../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld } from '../../support/service/world.js'

withRequiredPrograms(['curl'], 'the list of rooms that staff have ended', () => {
  it('has the person and the reason of each confirmed destroy command, marks a doubtful one, and has no other room', async () => {
    const world = await createWorld()
    onTestFinished(() => world.close())
    const steps = createRoomSteps(world)
    for (const roomId of ['by-host', 'by-staff', 'by-key', 'by-leaver', 'unclear']) {
      await steps.prepare('destroy-room', roomId)
    }
    const destroy = (roomId: string, reason?: string) => steps.destroy(roomId).query({ reason }).set('Prefer', 'wait=30')
    await steps.actAtVendor('dissolve', 'by-host')
    await destroy('never-existed').expect(404)
    await destroy('by-staff', 'Spam,\n"again"').set('On-Behalf-Of', 'staff-17').expect(200)
    await destroy('by-key').expect(200)
    await destroy('by-leaver', 'Fraud').set('On-Behalf-Of', 'leaver').expect(200)
    await world.api('post', '/v1/erasures').send({ account: 'leaver', reason: 'Request 17', mentions: 'keep' }).expect(202)
    await steps.setFaults({ http502: 1 })
    const { body: unclear } = await steps.destroy('unclear').query({ reason: 'Gambling' }).set('On-Behalf-Of', 'staff-17').expect(202)
    await steps.actAtVendor('dissolve', 'unclear')
    await steps.setFaults()
    expect(await steps.waitForOutcome(unclear.operationId)).toMatchObject({ status: 'confirmed' })

    const env = { LEDGER_URL: world.url, API_KEY: world.secret }
    const request = (await readCodeBlock('docs/tutorial/audit-a-room.md', 'takedowns.csv')).replace('2026-04-01', '2100-01-01')
    expect(await startExternalProgram('sh', ['-euc', request], { cwd: world.directory, env }).ended).toEqual([0, null])
    expect(parse(await readFile(join(world.directory, 'takedowns.csv')), { columns: true })).toMatchObject([
      { roomId: 'by-leaver', ending: 'command', onBehalfOf: 'erased:1', reason: '[erased]' },
      { roomId: 'by-key', ending: 'command', requestedBy: 'all', reason: '' },
      { roomId: 'by-staff', ending: 'command', onBehalfOf: 'staff-17', reason: 'Spam,\n"again"' },
    ])
  })
})
