import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { markLedgerReplaced, openStore } from '#ledger/open'
import { loadSettings } from '#platform/settings'
import { serve } from '../../support/programs/program.js'
import { createPrefix, startTwoInstances } from '../../support/service/two-instances.js'

const start = async () => {
  const steps = await startTwoInstances()
  await steps.recordOldBroadcast('hall', 'benjamin')
  await steps.backUp()
  const oldPrefix = steps.settings['EVENT_STORE_PREFIX']!
  const newPrefix = createPrefix()
  return {
    ...steps,
    oldPrefix,
    newPrefix,
    restoreArgs: (prefix: string) => ['restore', join(steps.backups, 'backup'), '--to-prefix', prefix, '--reason', 'Drill'],
    countOldEvents: async () =>
      (await steps.world.store.events(`${oldPrefix}.`)).filter(({ stream }) => !/History|Trail/.test(stream)).length,
    /** Leaves the mark of a restore that was interrupted just before its end. */
    markOldLedger: async () => {
      const { store } = await openStore(loadSettings(steps.getEnv()).eventStore)
      await markLedgerReplaced(store, { settings: [`EVENT_STORE_PREFIX=${newPrefix}`], isFinal: false }).finally(store.close)
    },
  }
}

it('stops every instance and command that still has the old prefix, and names the new one', async () => {
  const { world, second, backups, run, settings, getEnv, oldPrefix, newPrefix, restoreArgs, ...steps } = await start()
  const series = join(backups, 'series')
  const oldSettings = { EVENT_STORE_PREFIX: oldPrefix, DATA_DIR: second.dataDir }
  const refusal = { code: 78, stderr: expect.stringContaining(`Set EVENT_STORE_PREFIX=${newPrefix} `) }
  writeFileSync(join(backups, 'rooms.txt'), 'hall\n')
  writeFileSync(
    join(backups, 'callbacks.ndjson'),
    '{"CallbackCommand":"Live.CallbackAfterDestroyRoom","RoomId":"hall","EventTime":1700000000000}\n',
  )
  await second.stop()
  await world.restart({}, async () => {
    expect((await run(restoreArgs(newPrefix))).stdout).toMatch(/delete their copy[^]*It is marked as replaced/)
    settings['EVENT_STORE_PREFIX'] = newPrefix
  })
  expect(await run(['backup', series, '--keep', '1'])).toMatchObject({ code: 0 })
  const [backupNames, eventCount] = [readdirSync(series), await steps.countOldEvents()]

  const program = serve(world.directory, { ...getEnv(), ...oldSettings })
  onTestFinished(() => program.kill('SIGKILL'))
  expect({ ...(await program.ended), stderr: program.stderr() }).toMatchObject(refusal)
  for (const args of [
    ['backup', series, '--keep', '1'],
    ['erase', 'benjamin', '--reason', 'Requested'],
    ['import', join(backups, 'callbacks.ndjson')],
    ['adopt', join(backups, 'rooms.txt')],
    ['projections', 'rebuild', 'owner-trail'],
    ['migrate', '--from', `sqlite:${join(backups, 'backup', 'room-ledger.db')}`],
    restoreArgs(createPrefix()),
  ]) {
    expect({ args, ...(await run(args, oldSettings)) }).toMatchObject(refusal)
  }

  expect((await run(['doctor'], oldSettings)).stdout).toContain(`EVENT_STORE_PREFIX=${newPrefix}`)
  expect([readdirSync(series), await steps.countOldEvents()]).toEqual([backupNames, eventCount])
  await second.start()
  await second.api('get', '/v1/rooms/hall').expect(200)
})

it('lets migrate copy a replaced ledger to a prefix that can be used', async () => {
  const { world, second, backups, run, newPrefix, restoreArgs, recordOldBroadcast, oldPrefix, settings } = await start()
  const { url } = world.store
  const copyPrefix = createPrefix()
  await recordOldBroadcast('lost', 'benjamin')
  await second.stop()
  await world.restart({}, async () => {
    expect(await run(restoreArgs(newPrefix))).toMatchObject({ code: 0 })
    settings['EVENT_STORE_PREFIX'] = newPrefix
  })

  expect(await run(['migrate', '--from', url, '--from-prefix', oldPrefix, '--to', url, '--to-prefix', copyPrefix])).toMatchObject({
    code: 0,
  })

  await second.start({ EVENT_STORE_PREFIX: copyPrefix })
  await second.api('get', '/v1/rooms/lost').expect(200)
  expect(await run(['backup', join(backups, 'copy')], { EVENT_STORE_PREFIX: copyPrefix })).toMatchObject({ code: 0 })
})

it('keeps callbacks in the inbox of a running instance that a restore has overlooked, and repeats an interrupted restore', async () => {
  const { world, second, run, get, settings, oldPrefix, newPrefix, restoreArgs, recordOldBroadcast, markOldLedger } = await start()
  await second.stop()

  await markOldLedger()

  await expect.poll(async () => (await world.anonymous.get('/health/ready')).status, { interval: 250 }).toBe(503)
  await world.api('post', '/v1/legal-holds').send({ roomId: 'hall', reason: 'Dispute' }).expect(503)
  await recordOldBroadcast('late', 'benjamin')
  expect((await get('/v1/callbacks')).inbox.waiting).toBe(2)
  await world.restart({}, async () => {
    expect(await run(restoreArgs(newPrefix))).toMatchObject({ code: 0, stderr: '' })
    settings['EVENT_STORE_PREFIX'] = newPrefix
  })
  await expect.poll(() => world.store.events(`${newPrefix}.room-late`), { interval: 250 }).toHaveLength(2)
  expect(await world.store.events(`${oldPrefix}.room-late`)).toEqual([])
})

it('goes back to a replaced ledger with the later decisions, by restoring a copy of it', async () => {
  const { world, second, backups, run, get, hold, newPrefix, restoreArgs, recordOldBroadcast, oldPrefix, settings } = await start()
  const copy = join(backups, 'copy')
  const restoreTo = (args: readonly string[], prefix: string) =>
    world.restart({}, async () => {
      expect(await run(args)).toMatchObject({ code: 0, stderr: '' })
      settings['EVENT_STORE_PREFIX'] = prefix
    })
  await recordOldBroadcast('lost', 'benjamin')
  await second.stop()
  await restoreTo(restoreArgs(newPrefix), newPrefix)
  const { holdId } = await hold({ roomId: 'hall' })

  await run(['migrate', '--from', world.store.url, '--from-prefix', oldPrefix, '--to', `sqlite:${join(copy, 'room-ledger.db')}`])
  await restoreTo(['restore', copy, '--to-prefix', `${newPrefix}b`, '--reason', 'Undo'], `${newPrefix}b`)

  await get('/v1/rooms/lost')
  expect((await get('/v1/legal-holds')).items).toMatchObject([{ holdId }])
})

it('says that a restore retires the configured ledger before it advises stopping the instances, and before it copies', async () => {
  const { world, second, run, settings, newPrefix, restoreArgs } = await start()

  expect((await run(restoreArgs(newPrefix))).stderr).toMatch(/retires the configured ledger.*--dry-run[^]*Stop every instance/)
  expect((await run([...restoreArgs(newPrefix), '--dry-run'])).stdout).not.toContain('retires')
  await second.stop()
  await world.restart({}, async () => {
    expect((await run(restoreArgs(newPrefix))).stdout).toMatch(/retires the configured ledger[^]*Restored \d+ events/)
    settings['EVENT_STORE_PREFIX'] = newPrefix
  })
})
