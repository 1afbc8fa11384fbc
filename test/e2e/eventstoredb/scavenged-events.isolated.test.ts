import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { EventStoreDBClient } from '@eventstore/db-client'
import { describe, expect, it, onTestFinished } from 'vitest'
import { startDouble } from '../../double/index.js'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually } from '../../support/service/world.js'

type Intervention = (client: EventStoreDBClient) => Promise<unknown>

const softDelete: Intervention = (client) => client.deleteStream('room-damaged')
const limitToTwo: Intervention = (client) => client.setStreamMetadata('room-damaged', { maxCount: 2 })
const hardDelete: Intervention = (client) => client.tombstoneStream('room-damaged')

/** Records two rooms and signs a checkpoint. Then applies the intervention to one of the rooms, and scavenges. */
const setUp = async (intervene: Intervention) => {
  const world = await createWorld({}, {}, 'eventstoredb')
  onTestFinished(() => world.close())
  const steps = createRoomSteps(world)
  const audit = createAuditSteps(world)
  await steps.create('intact').set('Prefer', 'wait=10').expect(200)
  const beforeDamagedRoom = await audit.signCheckpoint()
  await steps.create('damaged').set('Prefer', 'wait=10').expect(200)
  await steps.changeOwner('damaged', 'ben').set('Prefer', 'wait=10').expect(200)
  const beforeScavenge = await audit.signCheckpoint()

  const scavengeAfter = async (intervention: Intervention): Promise<void> => {
    const client = EventStoreDBClient.connectionString(world.store.url)
    await intervention(client).finally(() => client.dispose())
    world.store.double!.scavenge()
  }
  await scavengeAfter(intervene)
  const restartWithEmptyCache = (env = {}) => world.restart(env, () => rmSync(join(world.directory, 'derived'), { recursive: true }))
  return { world, steps, audit, beforeDamagedRoom, beforeScavenge, scavengeAfter, restartWithEmptyCache }
}

describe.each<[string, Intervention, RegExp]>([
  ['soft-deleted', softDelete, /revisions 0 to \d of room-damaged/],
  ['limited by $maxCount', limitToTwo, /revisions 0 to \d of room-damaged/],
  ['hard-deleted', hardDelete, /all events of room-damaged/],
])('a stream that was %s and then scavenged', (_, intervene, missingEvents) => {
  const namesMissingEvents = expect.stringMatching(missingEvents)

  it('is reported by the verifier, the status endpoint, and doctor, and the remaining events can still be exported', async () => {
    const { world, audit } = await setUp(intervene)

    const { status, text } = await audit.download('/v1/audit/export')

    expect([status, text]).toEqual([200, expect.stringMatching(/"stream":"room-intact"[^]*\n\{"checkpoint":/)])
    for (const filter of ['', 'roomId=damaged', 'account=anna']) {
      expect(await audit.verify(filter)).toMatchObject({ code: 1, stdout: namesMissingEvents })
    }
    expect(await audit.verify('roomId=intact')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('has lost events in other streams'),
    })
    expect(await audit.download('/v1/audit/export?format=csv')).toEqual({ status: 200, text: namesMissingEvents })
    expect(await audit.getAuditReadiness()).toMatchObject({
      signing: 'inconsistent',
      problem: expect.stringContaining('missing from the store'),
    })
    expect((await world.api('get', '/v1/status')).body.checkpoint.missingEvents).toMatchObject([{ stream: 'room-damaged', from: 0 }])
    expect(await audit.run(['doctor'])).toMatchObject({ code: 1, stdout: namesMissingEvents })
  })

  it.each([false, true])('is still reported by the verifier after the loss is acknowledged (empty DATA_DIR: %s)', async (isCacheEmpty) => {
    const { audit, beforeDamagedRoom, beforeScavenge, restartWithEmptyCache } = await setUp(intervene)
    if (isCacheEmpty) {
      await restartWithEmptyCache()
    }
    expect(await audit.download('/v1/audit/export?types=Emptied')).toEqual({
      status: isCacheEmpty ? 409 : 200,
      text: expect.stringContaining('room-damaged'),
    })

    const { body } = await audit.acknowledge('deleted by mistake').expect(201)

    expect(body).toMatchObject({ missingEvents: [{ stream: 'room-damaged' }], intactSize: beforeDamagedRoom.size })
    await restartWithEmptyCache()
    for (const filter of ['', 'roomId=damaged', 'roomId=intact']) {
      expect(await audit.verify(filter)).toMatchObject({ code: 0, stdout: namesMissingEvents })
    }
    expect(await audit.verify('', beforeDamagedRoom)).toMatchObject({ code: 0 })
    expect(await audit.verify('', beforeScavenge)).toMatchObject({ code: 1, stdout: expect.stringContaining('deleted by mistake') })
    expect(await audit.getAuditReadiness()).toMatchObject({ signing: 'ok' })
    expect((await audit.run(['doctor'])).stdout).toMatch(/^ok +audit log/m)
  })
})

describe('an EventStoreDB scavenge', () => {
  it('does not affect signing if it removes none of the audited events', async () => {
    const { audit, beforeScavenge } = await setUp(async () => undefined)

    expect(await audit.verify('', beforeScavenge)).toMatchObject({ code: 0 })
    await audit.acknowledge('nothing').expect(409)
  })

  it('is detected even if nobody calls the audit API', async () => {
    const { audit } = await setUp(softDelete)

    expect(await eventually(audit.getAuditReadiness, ({ signing }) => signing !== 'ok')).toMatchObject({ signing: 'inconsistent' })
  })

  it('does not cause recent events to be left out of the export, even if no checkpoint covers them yet', async () => {
    const { steps, audit, scavengeAfter } = await setUp(async () => undefined)
    await steps.create('recent').set('Prefer', 'wait=10').expect(200)

    await scavengeAfter(softDelete)

    expect((await audit.download('/v1/audit/export')).text).toContain('"stream":"room-recent"')
  })

  it('must be acknowledged again if it removes more events after the first acknowledgment', async () => {
    const { audit, scavengeAfter } = await setUp(limitToTwo)
    await audit.acknowledge('first').expect(201)

    await scavengeAfter(softDelete)

    expect(await audit.verify()).toMatchObject({ code: 1 })
    expect((await audit.acknowledge('second').expect(201)).body.number).toBe(2)
    expect(await audit.verify()).toMatchObject({ code: 0 })
  })

  it.each(['sqlite', 'eventstoredb'])('blocks a migration to %s until the data loss is acknowledged', async (engine) => {
    const { world, steps, audit, restartWithEmptyCache } = await setUp(limitToTwo)
    const server = await startDouble()
    onTestFinished(() => server.close())
    const target = engine === 'sqlite' ? `sqlite:${join(world.directory, 'copy.db')}` : server.url
    const migrate = () => audit.run(['migrate', '--from', world.store.url, '--to', target])
    expect(await migrate()).toMatchObject({ code: 1, stderr: expect.stringMatching(/of room-damaged.*POST \/v1\/audit\/restores/) })
    await audit.acknowledge('limited by mistake').expect(201)
    const beforeMigration = await audit.signCheckpoint()

    await world.restart({}, async () => {
      expect(await migrate()).toMatchObject({ code: 0, stdout: expect.stringContaining('Verified') })
    })

    await restartWithEmptyCache({ EVENT_STORE_URL: target })
    await steps.changeOwner('damaged', 'carla').set('Prefer', 'wait=10').expect(200)
    expect((await steps.getOwners('damaged')).items.at(-1)).toMatchObject({ to: 'carla' })
    expect(await audit.verify('', beforeMigration)).toMatchObject({ code: 0, stdout: expect.stringContaining('permanently missing') })
    expect(await audit.verify('roomId=damaged')).toMatchObject({ code: 0 })
    // Return to the original store, so that the service does not lose its server when the test ends.
    await restartWithEmptyCache()
  })
})
