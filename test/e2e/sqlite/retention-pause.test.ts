import { copyFile, cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { openSqliteEventStore } from '#store/sqlite'
import { callProgram } from '../../support/programs/call-program.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { createWorld, eventually } from '../../support/service/world.js'

const replaceLedgerFile = async (directory: string, snapshot: string) => {
  for (const name of (await readdir(directory)).filter((each) => each.startsWith('room-ledger.db'))) {
    await rm(join(directory, name))
  }
  await copyFile(snapshot, join(directory, 'room-ledger.db'))
}

it('pauses retention when the store has lost events, until an administrator resumes it', async () => {
  const world = await createWorld()
  onTestFinished(() => world.close())
  const { directory } = world
  const [file, snapshot] = [join(directory, 'room-ledger.db'), join(directory, 'snapshot')]
  const sink = { AUDIT_CHECKPOINT_SINK: join(directory, 'sink') }
  const settings = { ...sink, RETENTION_DAYS: '30' }
  const post = (path: string, body = {}) => world.api('post', path).send({ reason: 'Case 7', ...body })
  const readStatus = async () => (await world.api('get', '/v1/status').expect(200)).body.retention
  const longAgo = Date.now() - 40 * 24 * 3_600_000
  for (const roomId of ['held', 'free']) {
    await sendCallbacks(world, buildCreateCallback(roomId, 'ann', longAgo), buildDestroyCallback(roomId, longAgo + 1_000))
  }
  await mkdir(sink.AUDIT_CHECKPOINT_SINK)
  await world.restart(sink, () => copyFile(file, snapshot))
  await post('/v1/legal-holds', { roomId: 'held' }).expect(201)
  await world.restart(settings, () => replaceLedgerFile(directory, snapshot))

  await post('/v1/audit/restores').expect(201)
  await world.restart(settings)
  expect(await readStatus()).toMatchObject({ rooms: 0, pauseCause: 'events-lost' })
  const doctor = await callProgram(['doctor'], { ...buildTestSettings(directory, world.sandbox.url), ...settings }, directory)
  expect(doctor.stdout).toMatch(/fix +retention +is paused.*retention\/resume/)

  await post('/v1/legal-holds', { roomId: 'held' }).expect(201)
  await post('/v1/retention/resume', { reason: '' }).expect(400)
  await post('/v1/retention/resume').expect(200, {})
  await eventually(async () => (await readStatus()).rooms === 1)
  await world.api('get', '/v1/rooms/held').expect(200)
})

it('pauses retention once, without a sink, if the ledger file is older than its data directory', async () => {
  const { world, backups, get, hold, recordOldBroadcast, waitForExpiry } = await startRestorableWorld()
  const snapshot = join(backups, 'snapshot')
  await recordOldBroadcast('held', 'ann')
  await world.restart({}, () => copyFile(join(world.directory, 'room-ledger.db'), snapshot))
  await hold({ roomId: 'held' })

  await world.restart({ RETENTION_DAYS: '30' }, () => replaceLedgerFile(world.directory, snapshot))

  expect((await get('/v1/status')).retention).toMatchObject({ pauseCause: 'events-lost', rooms: 0 })
  await get('/v1/rooms/held')
  await world.restart()
  await world.api('post', '/v1/retention/resume').send({ reason: 'Settled' }).expect(200)
  await world.restart({ RETENTION_DAYS: '30' })
  await waitForExpiry('held')
})

it('does not pause retention after the restore command, even if the last report came from a clock that was ahead', async () => {
  const { world, get, backUp, restore } = await startRestorableWorld(undefined, { RETENTION_DAYS: '30' })
  const file = join(world.directory, 'instance.json')
  const postdateLastReport = async () => {
    const state = JSON.parse(await readFile(file, 'utf8'))
    state.lastReport.until += 86_400_000
    await writeFile(file, JSON.stringify(state))
  }
  await backUp()

  await restore({ prepare: postdateLastReport })

  expect((await get('/v1/status')).retention.pauseCause).not.toBe('events-lost')
})

it('does not pause retention if an erasure has changed the last event that the Merkle tree saw', async () => {
  const { world, backups, get, erase, recordOldBroadcast } = await startRestorableWorld()
  const [tree, oldTree] = [join(world.directory, 'derived', 'audit.db'), join(backups, 'audit.db')]
  await recordOldBroadcast('live_annabelle', 'annabelle')
  await world.restart({}, () => copyFile(tree, oldTree))
  await erase('annabelle')

  await world.restart({ RETENTION_DAYS: '30' }, () => copyFile(oldTree, tree))

  expect((await get('/v1/status')).retention.pauseCause).toBeFalsy()
})

describe("a backup's file that is copied over the ledger", () => {
  const start = async () => {
    const steps = await startRestorableWorld()
    await steps.recordOldBroadcast('held', 'annabelle')
    await steps.backUp()
    await steps.world.restart()
    await steps.hold({ account: 'annabelle' })
    return { ...steps, backupFile: join(steps.backups, 'backup', 'room-ledger.db') }
  }

  it('is refused if that ledger has just been restored', async () => {
    const { world, backups, backupFile, run } = await start()
    const file = join(world.directory, 'room-ledger.db')

    await world.restart({}, async () => {
      expect(await run(['restore', join(backups, 'backup'), '--move-to', join(backups, 'old')])).toMatchObject({ code: 0 })
      const restored = await readFile(file)
      await copyFile(backupFile, file)

      await expect(openSqliteEventStore({ path: file }).then((store) => store.close())).rejects.toThrow('were acknowledged')
      await writeFile(file, restored)
    })
  })

  it('counts as a loss for doctor and for an erasure, even before the service starts', async () => {
    const { world, backupFile, run } = await start()

    await world.restart({}, async () => {
      await replaceLedgerFile(world.directory, backupFile)

      expect((await run(['doctor'])).stdout).toMatch(/fix +retention +is paused. The store has lost events/)
      expect(await run(['erase', 'annabelle', '--reason', 'Requested'])).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('paused'),
      })
    })
  })

  it('counts as a loss for a restore', async () => {
    const { world, get, backupFile, restore } = await start()

    await restore({ prepare: () => replaceLedgerFile(world.directory, backupFile) })

    expect((await get('/v1/status')).retention).toMatchObject({ pauseCause: 'restored' })
  })
})

describe('a disk snapshot that only the checkpoint sink reveals', () => {
  const start = async () => {
    const sink = await mkdtemp(join(tmpdir(), 'room-ledger-sink-'))
    onTestFinished(() => rm(sink, { recursive: true }))
    const steps = await startRestorableWorld(undefined, { AUDIT_CHECKPOINT_SINK: sink })
    const { directory } = steps.world
    const snapshot = join(steps.backups, 'snapshot')
    await steps.recordOldBroadcast('held', 'annabelle')
    await steps.backUp()
    await steps.world.restart({}, () => cp(directory, snapshot, { recursive: true }))
    await steps.hold({ account: 'annabelle' })
    const revertDisk = async () => {
      await rm(directory, { recursive: true })
      await cp(snapshot, directory, { recursive: true })
    }
    return { ...steps, revertDisk }
  }

  it('counts as a loss for a restore', async () => {
    const { get, restore, revertDisk } = await start()

    await restore({ prepare: revertDisk, args: ['--reason', 'Server replaced'] })

    expect((await get('/v1/status')).retention).toMatchObject({ pauseCause: 'restored' })
  })

  it('stops an erasure before the service starts, and until the restore is acknowledged', async () => {
    const { world, get, run, revertDisk } = await start()
    const erase = () => run(['erase', 'annabelle', '--reason', 'Requested'])

    await world.restart({}, async () => {
      await revertDisk()
      expect(await erase()).toMatchObject({ code: 1, stderr: expect.stringContaining('legal holds may have been lost') })
    })
    expect((await get('/v1/rooms/held')).owner).toBe('annabelle')

    await world.api('post', '/v1/audit/restores').send({ reason: 'Snapshot' }).expect(201)
    await world.api('post', '/v1/retention/resume').send({ reason: 'Settled' }).expect(200)
    await world.restart({}, async () => expect(await erase()).toMatchObject({ code: 0 }))
  })

  it('is not assumed if the ledger is intact, even for two restores in a row', async () => {
    const { get, run, backups, restore } = await start()
    const args = ['--reason', 'Routine']

    await restore({ args, prepare: () => run(['restore', join(backups, 'backup'), ...args, '--move-to', join(backups, 'first')]) })

    expect((await get('/v1/status')).retention).toBeNull()
  })
})

it('announces the pause that follows a restore without a reason', async () => {
  const sink = await mkdtemp(join(tmpdir(), 'room-ledger-sink-'))
  onTestFinished(() => rm(sink, { recursive: true }))
  const { get, backUp, recordOldBroadcast, restore } = await startRestorableWorld(undefined, { AUDIT_CHECKPOINT_SINK: sink })
  await backUp()
  await recordOldBroadcast('hall', 'annabelle')

  expect(await restore()).toContain('pauses retention, erasures, and every webhook')

  await eventually(async () => (await get('/v1/status')).retention?.pauseCause === 'events-lost')
})
