import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld } from '../../support/service/world.js'

/** Starts a ledger, backs it up, and then changes an owner and signs a checkpoint that the backup lacks. */
const setUp = async ({ hasSink = true } = {}) => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-restore-'))
  const sink = join(directory, 'sink')
  const env: Record<string, string> = hasSink ? { AUDIT_CHECKPOINT_SINK: sink } : {}
  const world = await createWorld(env, {}, 'sqlite')
  onTestFinished(async () => {
    await world.close()
    rmSync(directory, { recursive: true, force: true })
  })
  const steps = createRoomSteps(world)
  const audit = createAuditSteps(world, env)
  await steps.create('show').set('Prefer', 'wait=10').expect(200)
  const beforeBackup = await audit.signCheckpoint()
  expect(await audit.run(['backup', join(directory, 'backup')])).toMatchObject({ code: 0, stderr: '' })
  await steps.changeOwner('show', 'ben').set('Prefer', 'wait=10').expect(200)
  const afterBackup = await audit.signCheckpoint()

  const restore = async (...options: string[]): Promise<string> => {
    let output = ''
    await world.restart({}, async () => {
      const moveTo = mkdtempSync(join(directory, 'replaced-'))
      const { code, stdout, stderr } = await audit.run(['restore', join(directory, 'backup'), '--move-to', moveTo, ...options])
      expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
      output = stdout
    })
    return output
  }
  const readSink = () => new Map(readdirSync(sink).map((name) => [name, readFileSync(join(sink, name), 'utf8')]))
  return { world, steps, audit, sink, beforeBackup, afterBackup, restore, readSink }
}

describe('the service, after restoring a backup that is older than the last published checkpoint', () => {
  it('stops signing checkpoints, explains how to resume, and keeps serving CSV exports and reports', async () => {
    const { world, audit, restore } = await setUp()
    await restore()

    const remedy = expect.stringContaining('POST /v1/audit/restores')
    await world.api('get', '/v1/audit/export').expect(409)
    expect((await world.api('get', '/v1/audit/checkpoints/latest').expect(409)).body.detail).toEqual(remedy)
    expect(await audit.getAuditReadiness()).toMatchObject({
      signing: 'inconsistent',
      problem: expect.stringContaining('restored backup'),
      remedy,
    })
    expect((await world.api('get', '/v1/status')).body.checkpoint).toMatchObject({ canAcknowledge: true, remedy })
    expect(await audit.run(['doctor'])).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/^fix +sink .*POST \/v1\/audit\/restores/m),
    })
    for (const path of ['export?format=csv', 'export?format=csv&account=nobody', 'report?roomId=show']) {
      expect(await audit.download(`/v1/audit/${path}`)).toEqual({
        status: 200,
        text: expect.stringContaining('not covered by a checkpoint'),
      })
    }
  })

  it('resumes signing after a single acknowledgment, and records who acknowledged the restore, why, and what was lost', async () => {
    const { world, audit, sink, beforeBackup, restore } = await setUp()
    expect((await audit.acknowledge('too early').expect(409)).body.type).toBe('/problems/nothing-to-acknowledge')
    await restore()
    const lostNote = readFileSync(join(sink, 'latest.txt'), 'utf8')
    expect((await audit.acknowledge(' ').expect(400)).body.detail).toBe('reason must not be blank.')

    const responses = await Promise.all([audit.acknowledge('disk failure'), audit.acknowledge('disk failure')])

    expect(responses.map(({ status }) => status).toSorted((a, b) => a - b)).toEqual([201, 409])
    const { items } = (await world.api('get', '/v1/audit/restores').expect(200)).body
    expect(items).toMatchObject([
      { number: 1, reason: 'disk failure', acknowledgedBy: { id: 'all' }, checkpoint: { note: lostNote }, intactSize: beforeBackup.size },
    ])
    await world.api('get', `/v1/audit/proofs/inclusion?eventId=${items[0].eventId}`).expect(200)
    await world.restart()
    await audit.signCheckpoint()
    expect(await audit.getAuditReadiness()).toMatchObject({ signing: 'ok', sink: 'ok' })
    expect((await audit.run(['doctor'])).stdout).not.toMatch(/^fix +(sink|audit log)/m)
    expect((await audit.download('/v1/audit/report?roomId=show')).text).toMatch(/Restore 1 was acknowledged[^]*covered by this signed/)
  })

  it('includes the restore in every export, so that the verifier can explain why a lost checkpoint does not match', async () => {
    const { world, steps, audit, beforeBackup, afterBackup, restore } = await setUp()
    await restore()
    await audit.acknowledge('disk failure').expect(201)
    const failureDueToRestore = { code: 1, stdout: expect.stringMatching(/Cause: .*lost in a restore.*disk failure/) }
    expect(await audit.verify('', afterBackup)).toMatchObject(failureDueToRestore)
    await steps.update('show', { roomName: 'Second' }).set('Prefer', 'wait=10').expect(200)

    for (const filter of ['', 'roomId=show', 'account=nobody', 'types=RoomCreated', 'to=2020-01-01T00:00:00Z']) {
      expect(await audit.verify(`${filter}&consistentWith=${beforeBackup.size}`, beforeBackup)).toMatchObject({
        code: 0,
        stdout: expect.stringMatching(/consistent with the older checkpoint[^]*restore 1, acknowledged by all .*disk failure/),
      })
      expect(await audit.verify(`${filter}&consistentWith=${afterBackup.size}`, afterBackup)).toMatchObject(failureDueToRestore)
      expect((await audit.download(`/v1/audit/export?format=csv&${filter}`)).text).toMatch(/RestoreAcknowledged.*disk failure/)
    }
    await world.api('get', `/v1/audit/export?size=${beforeBackup.size}`).expect(400)
  })

  it('names the restore as the cause when a filtered export fails verification against a lost checkpoint', async () => {
    const { steps, audit, afterBackup, restore } = await setUp()
    await steps.changeOwner('show', 'carla').set('Prefer', 'wait=10').expect(200)
    await audit.signCheckpoint()
    await restore('--reason', 'disk failure')
    for (const roomName of ['Second', 'Third', 'Fourth']) {
      await steps.update('show', { roomName }).set('Prefer', 'wait=10').expect(200)
    }

    expect(await audit.verify('roomId=show', afterBackup)).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/did not compare.*lost in a restore.*disk failure/),
    })
  })

  it('never overwrites a published checkpoint, even if the same backup is restored twice', async () => {
    const { audit, restore, readSink } = await setUp()
    for (const number of [1, 2]) {
      await restore()
      const before = readSink()
      before.delete('latest.txt')

      expect((await audit.acknowledge('disk failure').expect(201)).body.number).toBe(number)

      const { size, note } = await audit.signCheckpoint()
      expect(Object.fromEntries(readSink())).toMatchObject({
        ...Object.fromEntries(before),
        [`checkpoint-${size}.${number}.txt`]: note,
        'latest.txt': note,
      })
    }
  })

  it("rejects the acknowledgment if the checkpoint sink contains something other than this ledger's checkpoint", async () => {
    const { audit, sink, restore } = await setUp()
    await restore()
    writeFileSync(join(sink, 'latest.txt'), 'hello')

    expect((await audit.acknowledge('disk failure').expect(409)).body.detail).toContain('AUDIT_CHECKPOINT_SINK')
  })

  it('keeps room exports verifiable after an erasure has changed the restore record', async () => {
    const { world, audit, restore } = await setUp()
    await restore()
    await audit.acknowledge('deleted by carla-the-admin').expect(201)
    await world.api('post', '/v1/retention/resume').send({ reason: 'No hold was lost' }).expect(200)

    await world.api('post', '/v1/erasures').send({ account: 'carla-the-admin', reason: 'request 7' }).expect(202)

    const { code, stdout } = await audit.verify('roomId=show')
    expect({ code, stdout }).toEqual({ code: 0, stdout: expect.stringContaining('restore 1') })
    expect(stdout).not.toContain('carla')
  })
})

describe('room-ledger restore --reason', () => {
  it.each([true, false])('records the restore so that checkpoint signing continues (with a checkpoint sink: %s)', async (hasSink) => {
    const { world, audit, beforeBackup, afterBackup, restore } = await setUp({ hasSink })

    expect(await restore('--reason', 'wrong import')).toContain('Recorded restore 1')

    expect(await audit.verify('', beforeBackup)).toMatchObject({ code: 0, stdout: expect.stringContaining('wrong import') })
    expect(await audit.verify('', afterBackup)).toMatchObject({ code: 1, stdout: expect.stringContaining('lost in a restore') })
    await audit.acknowledge('again').expect(409)
    const { items } = (await world.api('get', '/v1/audit/restores')).body
    expect(items[0].checkpoint.size).toBeGreaterThanOrEqual(afterBackup.size)
  })

  it('lists the erasures that are missing from the backup', async () => {
    const { world, restore } = await setUp()
    const { erasureId } = (await world.api('post', '/v1/erasures').send({ account: 'anna', reason: 'request 7' }).expect(202)).body

    expect(await restore()).toMatch(new RegExp(`backup lacks:[^]*${erasureId}, .* request 7`))
  })
})
