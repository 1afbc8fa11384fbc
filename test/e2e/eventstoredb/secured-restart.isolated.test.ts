import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { serve, waitForUrl } from '../../support/programs/program.js'
import { startSecuredDouble } from '../../support/servers/secured-server.js'
import { sendCreateCallback } from '../../support/vendors/send-create-callback.js'
import { startTwoInstances } from '../../support/service/two-instances.js'

const slowly = { interval: 250 }

const start = async () => {
  const double = await startSecuredDouble()
  const steps = await startTwoInstances({ EVENT_STORE_URL: double.urlAs('ledger', 'LEDGER-PASSWORD') })
  await steps.recordOldBroadcast('kept', 'benjamin')
  await steps.second.stop()
  const startProgram = () => {
    const program = serve(steps.world.directory, { ...steps.getEnv(), DATA_DIR: steps.second.dataDir, LOG_LEVEL: 'info' })
    onTestFinished(() => program.kill('SIGKILL'))
    return program
  }
  return { ...steps, double, startProgram }
}

it('records the callbacks of a running instance through restarts, and reports neither data loss nor a restricted stream', async () => {
  const { double, world, get, listRoomIds, startProgram } = await start()
  await world.restart({}, async () => {
    const program = startProgram()
    const url = await waitForUrl(program)
    for (const startupDenials of [1, 4, 20]) {
      await double.stop()
      await sendCreateCallback(url, `down-${startupDenials}`)
      await double.start({ startupDenials })
      await sendCreateCallback(url, `starting-${startupDenials}`)
      const countEvents = () => double.log.records.filter(({ stream }) => stream.endsWith(`.room-starting-${startupDenials}`)).length
      await expect.poll(countEvents, slowly).toBeGreaterThan(0)
    }
    program.kill('SIGTERM')

    expect(await program.ended).toMatchObject({ code: 0 })
    expect(program.output()).not.toMatch(/lost its data|room-ledger restore|denie|\bACL\b/)
  })

  await expect.poll(listRoomIds, slowly).toHaveLength(7)
  expect((await get('/v1/quarantine')).items).toEqual([])
  expect(double.startupDenialCount).toBe(25)
})

it('starts an instance that was waiting for the server', async () => {
  const { double, world, startProgram } = await start()
  await world.restart({}, async () => {
    await double.stop()
    const program = startProgram()
    await expect.poll(program.stderr).toContain('Waiting for the store')

    await double.start()

    expect((await fetch(`${await waitForUrl(program)}/health/ready`)).status).toBe(200)
    expect(program.output()).not.toMatch(/lost its data|denie/)
    expect(double.startupDenialCount).toBeGreaterThan(0)
  })
})

it('runs commands whose first call reaches the server while it is starting', async () => {
  const { double, world, backups, run } = await start()
  await world.restart({}, async () => {
    for (const command of [
      ['backup', join(backups, 'backup')],
      ['projections', 'status'],
    ]) {
      await double.stop()
      await double.start()

      expect(await run(command)).toMatchObject({ code: 0, stderr: '' })
    }
  })
})
