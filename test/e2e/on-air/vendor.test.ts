import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { callbackCommands, createLiveEngine } from '#live-engine'
import { callProgram } from '../../support/programs/call-program.js'
import { memberCommand, seatsCommand } from '../../support/steps/on-air-steps.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { adminAccount, createWorld, eventually, sdkAppId, secretKey, type World } from '../../support/service/world.js'

describe('on-air recording', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  const readPeriods = async (roomId: string) => (await world.api('get', `/v1/rooms/${roomId}/on-air`).expect(200)).body.items
  const run = (args: string[], LIVE_RECORD_ON_AIR: string) =>
    callProgram(args, { ...buildTestSettings(world.directory, world.sandbox.url), LIVE_RECORD_ON_AIR }, world.directory)
  const startBroadcast = async (roomId: string): Promise<void> => {
    await steps.setFaults()
    await steps.create(roomId).set('Prefer', 'wait=10').expect(200)
    await steps.actAtVendor('enter', roomId, { account: 'ben' })
    await steps.actAtVendor('takeSeat', roomId, { account: 'ben', seat: 1 })
    await eventually(async () => (await readPeriods(roomId)).some(({ account }: { account: string }) => account === 'ben'))
    await steps.reconcile(roomId).expect(200)
  }
  const loseLeaveCallback = async (roomId: string): Promise<void> => {
    await steps.setFaults({ callbacks: { drop: 1 } })
    await steps.actAtVendor('leaveSeat', roomId, { account: 'ben' })
  }
  const findBensPeriod = async (roomId: string) => (await readPeriods(roomId)).find(({ account }: { account: string }) => account === 'ben')

  beforeAll(async () => {
    world = await createWorld({ LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '0' })
    steps = createRoomSteps(world)
  })
  afterAll(() => world.close())

  it("records a missed seat change once, as occurring after the previous reconciliation check, without changing the room's ETag", async () => {
    await startBroadcast('checked')
    const beforeLastCheck = new Date().toISOString()
    const { body, headers } = await steps.reconcile('checked').expect(200)
    expect(body.reconciliation).toMatchObject({ outcome: 'unchanged', seats: 'unchanged' })
    await loseLeaveCallback('checked')

    const changed = await steps.reconcile('checked').expect(200)

    expect(changed.body.reconciliation).toMatchObject({ outcome: 'changed', seats: 'changed' })
    expect(changed.headers['etag']).toBe(headers['etag'])
    const period = await findBensPeriod('checked')
    expect(period).toMatchObject({ until: null, endedBy: 'reconciliation' })
    expect(period.untilWithin.after >= beforeLastCheck).toBe(true)
    expect((await world.store.events('onAir-checked')).at(-1)).toMatchObject({
      data: { seats: [{ index: 1, account: null }] },
      metadata: { source: 'reconciliation', timeSource: 'observed', occurredAfter: period.untilWithin.after },
    })
    expect((await steps.reconcile('checked')).body.reconciliation.seats).toBe('unchanged')
  })

  it('detects a missed seat change during the drift scan', async () => {
    await startBroadcast('scanned')
    await loseLeaveCallback('scanned')

    await world.restart({ RECONCILE_RATE: '20' })

    await eventually(async () => (await findBensPeriod('scanned')).endedBy === 'reconciliation')
  })

  it('makes the doctor and connect commands require the seat and member callbacks only if recording is enabled', async () => {
    const connect = ['connect', '--url', world.url, '--yes', '--wait=0']
    const vendor = createLiveEngine({ baseUrl: world.sandbox.url, sdkAppId, adminAccount, secretKey, timeoutMs: 5000 })
    await vendor.setCallback({ url: `${world.url}/callbacks/live`, commands: Object.values(callbackCommands) }, false).finally(vendor.close)
    const missing = `${seatsCommand}, ${memberCommand}`

    expect((await run(connect, 'false')).stdout).not.toContain(seatsCommand)
    expect((await run(['doctor'], 'true')).stdout).toContain(`the vendor does not send ${missing}`)
    expect((await run(connect, 'true')).stdout).toContain(`add ${missing}`)
    expect((await run(['doctor'], 'true')).stdout).toContain('the vendor sends all required callbacks')
  })
})
