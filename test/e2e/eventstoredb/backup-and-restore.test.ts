import { randomUUID } from 'node:crypto'
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { listUnfinishedRewrites } from '#ledger'
import { getRestoreDirectory, openStore } from '#ledger/open'
import { readLatestRuns } from '#ledger/restore'
import { loadSettings } from '#platform/settings'
import { createNonRoomEvent } from '#store'
import { downloadLedger } from '../../../apps/cli/src/backup/download-ledger.js'
import { readLedgerFile } from '../../../apps/cli/src/common/stores.js'
import { ErasureSync } from '../../../apps/service/src/erasure/erasure-sync.service.js'
import { startDouble } from '../../double/index.js'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { runProgram } from '../../support/programs/program.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'
import { readStoreEvents } from '../../support/service/test-store.js'
import { createPrefix, startTwoInstances } from '../../support/service/two-instances.js'
import { closedAddress } from '../../support/faults/unreachable.js'
import { eventually } from '../../support/service/world.js'

const failure = (text: string) => ({ code: 1, stderr: expect.stringContaining(text) })

const start = async () => {
  const steps = await startTwoInstances({ RETENTION_DAYS: '365' })
  const { backups, run, settings, getEnv } = steps
  const toArgs = (prefix: string, name = 'backup') => ['restore', join(backups, name), '--to-prefix', prefix, '--reason', 'Drill']
  const connect = async (prefix = settings.EVENT_STORE_PREFIX) => {
    const { store } = await openStore(loadSettings({ ...getEnv(), EVENT_STORE_PREFIX: prefix }).eventStore)
    onTestFinished(() => store.close())
    return store
  }
  return {
    ...steps,
    toArgs,
    connect,
    /** Restores while the instances are stopped, and changes their settings. */
    restoreTo: async (prefix = createPrefix(), name = 'backup') => {
      const result = await run(toArgs(prefix, name))
      expect(result).toMatchObject({ code: 0, stderr: '', stdout: expect.stringContaining(`EVENT_STORE_PREFIX=${prefix}\n`) })
      settings.EVENT_STORE_PREFIX = prefix
    },
    /** Makes the ledger long enough to interrupt its restore. Each stream takes one round trip. */
    addManyStreams: async () => {
      const store = await connect()
      const createEvent = () => createNonRoomEvent('SessionEnded', {}, new Date().toISOString())
      // All appends at once would exceed their deadline on a busy machine.
      for (let batch = 0; batch < 60; batch += 1) {
        await Promise.all(Array.from({ length: 25 }, () => store.append(`signOut-${randomUUID()}`, [createEvent()], 'noStream')))
      }
    },
    /** Returns the command's process once it has written the first event. */
    beginRestore: async (prefix: string) => {
      const target = await connect(prefix)
      const program = runProgram(toArgs(prefix), getEnv(), steps.world.directory)
      onTestFinished(() => program.kill('SIGKILL'))
      await eventually(async () => (await Array.fromAsync(target.readStream('ledger'))).length > 0)
      return program
    },
  }
}

it('carries holds, erasures, webhook changes, and used keys over to both instances', async () => {
  const { world, second, rooms, get, recordOldBroadcast, backUp, hold, erase, restartBoth, restoreTo, listRoomIds, ...steps } =
    await start()
  const destroy = () => world.api('delete', '/v1/rooms/reused').set({ 'Idempotency-Key': 'once', Prefer: 'wait=10' })
  await recordOldBroadcast('disputed', 'benjamin')
  await recordOldBroadcast('live_annabelle', 'annabelle')
  await rooms.create('reused').set('Prefer', 'wait=10').expect(200)
  await world
    .api('put', '/v1/webhooks/crm')
    .send({ url: `http://${closedAddress}/`, from: 'now' })
    .expect(201)
  const keptCheckpoint = await steps.signCheckpoint()
  await backUp()
  const { holdId } = await hold({ roomId: 'disputed' })
  await erase('annabelle')
  await world.api('delete', '/v1/webhooks/crm').expect(204)
  await destroy().expect(200)
  await rooms.create('reused').set('Prefer', 'wait=10').expect(200)
  await recordOldBroadcast('lost', 'benjamin')
  const lostCheckpoint = await steps.signCheckpoint()
  const replacedPrefix = steps.settings.EVENT_STORE_PREFIX

  await restartBoth(restoreTo)

  await expect.poll(listRoomIds).toEqual(['disputed', 'live_erased:1', 'reused'])
  expect((await second.api('get', '/v1/legal-holds')).body.items).toMatchObject([{ holdId, releasedAt: null }])
  expect((await get('/v1/webhooks')).items).toEqual([])
  await destroy()
  expect(await get('/v1/rooms/reused')).toMatchObject({ status: 'active' })
  const events = await world.store.events(`${steps.settings.EVENT_STORE_PREFIX}.`)
  expect(JSON.stringify(events.map(({ stream, type, data, metadata }) => [stream, type, data, metadata]))).not.toMatch(
    /annabelle|RetentionPaused/,
  )
  expect((await get('/v1/coverage')).items).toContainEqual(expect.objectContaining({ cause: 'restored' }))
  expect(await steps.verify('', keptCheckpoint)).toMatchObject({ code: 0 })
  expect(await steps.verify('', lostCheckpoint)).toMatchObject({ code: 1, stdout: expect.stringContaining('Drill') })
  await second.stop()
  await expect(second.start({ EVENT_STORE_PREFIX: replacedPrefix })).rejects.toThrow(/A restore has replaced this ledger/)
})

it('records the whole lost period, and which instances have stopped, before any instance starts', async () => {
  const { backUp, recordOldBroadcast, restartBoth, restoreTo, connect } = await start()
  await backUp()
  await recordOldBroadcast('lost', 'benjamin')
  const lostAt = Date.now()

  await restartBoth(async () => {
    await restoreTo()

    const restored = await connect()
    const gap = (await Array.fromAsync(restored.readStream('coverage'))).find(({ data }) => data.cause === 'restored')
    expect(gap?.data.to).toBeGreaterThan(lostAt)
    expect(await readLatestRuns(restored)).toMatchObject([{ cleanStop: true }, { cleanStop: true }])
  })
})

it('keeps a series of backups, and tells every instance when the last one was made', async () => {
  const { second, backups, run } = await start()
  const readItem = async () => (await second.api('get', '/v1/status')).body.checklist.find(({ id }) => id === 'recent-backup')
  const backUpAndKeep = () => run(['backup', join(backups, 'series'), '--keep', '1'])
  expect(await readItem()).toMatchObject({ ok: false })

  expect([await backUpAndKeep(), await backUpAndKeep()]).toMatchObject([{ code: 0 }, { code: 0, stderr: '' }])

  const series = readdirSync(join(backups, 'series')).map((name) => readdirSync(join(backups, 'series', name)).toSorted())
  expect(series).toEqual([['.gitignore', 'audit-key.pem', 'room-ledger.db', 'series.json']])
  expect(await readItem()).toMatchObject({ ok: true })
  expect((await second.api('get', '/metrics')).text).toMatch(/last_backup_timestamp_seconds\{store="eventstoredb"\} [1-9]/)
  expect((await run(['doctor'], { DATA_DIR: second.dataDir })).stdout).toContain('The last backup was taken 0 h ago')
  expect(await run(['backup', join(backups, 'none')], { EVENT_STORE_PREFIX: createPrefix() })).toMatchObject(failure('contains no ledger'))
})

it('writes nothing while an instance is running, or if the target has a ledger', async () => {
  const { world, backups, run, backUp, toArgs, restartBoth } = await start()
  const prefix = createPrefix()
  await backUp()

  await world.restart({}, async () => expect(await run(toArgs(prefix))).toMatchObject(failure('in use by instance')))
  await restartBoth(async () => expect(await run(['restore', join(backups, 'backup')])).toMatchObject(failure('is not empty')))

  expect(await world.store.events(`${prefix}.`)).toEqual([])
})

it('copies the ledger as it was at one position, even if an erasure finishes during the copy', async () => {
  const { backups, recordOldBroadcast, erase, connect, getEnv } = await start()
  await recordOldBroadcast('live_annabelle', 'annabelle')
  const server = await connect()
  async function* readAll() {
    await erase('annabelle')
    yield* server.raw.readAll()
  }
  const file = join(backups, 'copy.db')

  await downloadLedger({ ...server, raw: { ...server.raw, readAll } }, file, loadSettings(getEnv()))

  expect(await readStoreEvents(`sqlite:${file}`, 'room-live_annabelle')).toHaveLength(2)
  expect(await readStoreEvents(`sqlite:${file}`, 'eras')).toEqual([])
})

it('does not end a copy before an erasure that finished after it read the head', async () => {
  const { backups, recordOldBroadcast, erase, connect, getEnv } = await start()
  await recordOldBroadcast('shared', 'benjamin', 'annabelle')
  const server = await connect()
  const head = async () => {
    const position = await server.head()
    await erase('annabelle')
    return position
  }
  const file = join(backups, 'copy.db')

  await downloadLedger({ ...server, head }, file, loadSettings(getEnv()))

  // The copy has the erased events, so it needs the erasure's journal entry, from which a restore finishes the job.
  expect(JSON.stringify((await readStoreEvents(`sqlite:${file}`, 'room-shared')).map(({ data }) => data))).toContain('erased:1')
  expect(await readStoreEvents(`sqlite:${file}`, 'erasing')).toMatchObject([{ type: 'ErasureBegun' }])
})

it('finishes an erasure that was running during the backup, on either store', async () => {
  const { world, second, backups, get, run, recordOldBroadcast, restartBoth, restoreTo, listRoomIds, verify, connect } = await start()
  await recordOldBroadcast('live_annabelle', 'annabelle')
  await recordOldBroadcast('shared', 'benjamin', 'annabelle')
  // After its first rewrite, an erasure waits for the other instances. Extend that wait until the backup has ended.
  const backupEnded = Promise.withResolvers<void>()
  const wait = vi.spyOn(ErasureSync.prototype, 'waitForAllInstances').mockReturnValue(backupEnded.promise)
  onTestFinished(() => wait.mockRestore())
  await second.api('post', '/v1/erasures').set('Prefer', 'respond-async').send({ account: 'annabelle', reason: 'Requested' }).expect(202)
  await eventually(async () => wait.mock.calls.length > 0)
  expect(await (await connect()).syncRewrites()).toBeGreaterThanOrEqual(0n)

  expect(await run(['backup', join(backups, 'backup')]).finally(backupEnded.resolve)).toMatchObject({ code: 0, stderr: '' })

  wait.mockRestore()
  expect(await readLedgerFile(join(backups, 'backup', 'room-ledger.db'), listUnfinishedRewrites)).toMatchObject([{ kind: 'erasure' }])
  expect(await run(['restore', join(backups, 'backup'), '--dry-run'])).toMatchObject({ code: 0 })
  await restartBoth(restoreTo)
  await expect.poll(listRoomIds).toEqual(['live_erased:1', 'shared'])
  expect((await get('/v1/erasures')).items).toMatchObject([{ status: 'done' }])
  expect(await verify()).toMatchObject({ code: 0 })

  const dataDir = join(world.directory, 'on-sqlite')
  const onSqlite = { DATA_DIR: dataDir, EVENT_STORE_URL: '', EVENT_STORE_PREFIX: '' }
  expect(await run(['restore', join(backups, 'backup')], onSqlite)).toMatchObject({ code: 0 })
  expect(findFilesContaining(dataDir, 'annabelle')).toEqual([])
})

it('neither serves nor backs up a restore that was killed halfway, and resumes it', async () => {
  const { world, second, backups, run, recordOldBroadcast, backUp, hold, get, restartBoth, restoreTo, verify, ...steps } = await start()
  await steps.addManyStreams()
  await recordOldBroadcast('disputed', 'benjamin')
  await backUp()
  const { holdId } = await hold({ roomId: 'disputed' })
  const target = { EVENT_STORE_PREFIX: createPrefix() }

  await restartBoth(async () => {
    const program = await steps.beginRestore(target.EVENT_STORE_PREFIX)
    program.kill('SIGKILL')
    await program.ended
    await expect(second.start({ ...target, DATA_DIR: join(backups, 'new') })).rejects.toThrow(/restore was interrupted/)
    expect(await run(['backup', join(backups, 'half')], target)).toMatchObject({ ...failure('restore was interrupted'), code: 78 })
  })
  expect(existsSync(getRestoreDirectory(world.directory))).toBe(false)
  await restartBoth(() => restoreTo(target.EVENT_STORE_PREFIX))

  expect((await get('/v1/legal-holds')).items).toMatchObject([{ holdId }])
  expect(await verify()).toMatchObject({ code: 0 })
})

it('does not finish if an instance uses the replaced ledger during the restore', async () => {
  const { second, backUp, restartBoth, addManyStreams, beginRestore } = await start()
  await addManyStreams()
  await backUp()
  const prefix = createPrefix()

  await restartBoth(async () => {
    const program = await beginRestore(prefix)
    program.kill('SIGSTOP')
    await second.start()
    await second.api('post', '/v1/legal-holds').send({ roomId: 'late', reason: 'Dispute' }).expect(201)
    await second.stop()
    program.kill('SIGCONT')

    expect({ ...(await program.ended), stderr: program.stderr() }).toMatchObject(failure('in use meanwhile'))
    await expect(second.start({ EVENT_STORE_PREFIX: prefix })).rejects.toThrow(/restore was interrupted/)
  })
})

it('restores a backup of SQLite to a new machine, and pauses retention because the configured server is lost', async () => {
  const { world, backups, get, run, recordOldBroadcast, backUp, listRoomIds } = await startRestorableWorld()
  await recordOldBroadcast('disputed', 'benjamin')
  await backUp()
  const server = await startDouble()
  const machine = { DATA_DIR: join(world.directory, 'new'), AUDIT_SIGNING_KEY_FILE: join(world.directory, 'new', 'key.pem') }

  const result = await run(['restore', join(backups, 'backup'), '--to', server.url], {
    ...machine,
    EVENT_STORE_URL: `esdb://${closedAddress}?tls=false`,
  })
  await world.restart({ ...machine, EVENT_STORE_URL: server.url, RETENTION_DAYS: '30' })
  onTestFinished(() => world.restart({}, () => server.close()))

  expect(result).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(`EVENT_STORE_URL=${server.url}\n`),
    stderr: expect.stringContaining('no decisions'),
  })
  expect((await get('/v1/status')).retention).toMatchObject({ pauseCause: 'restored' })
  await expect.poll(listRoomIds).toEqual(['disputed'])
})
