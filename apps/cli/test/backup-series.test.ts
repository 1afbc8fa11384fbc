import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { basename, join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { writeLastBackupTime } from '#ledger/checklist'
import { startRestorableWorld } from '../../../test/support/steps/restore-steps.js'

const start = async () => {
  const steps = await startRestorableWorld()
  const backUpAndKeep = async (count: number, parent = steps.backups): Promise<string> => {
    const result = await steps.run(['backup', parent, '--keep', String(count)])
    expect(result).toMatchObject({ code: 0, stderr: '' })
    return basename(/signing key in (.*)/.exec(result.stdout)![1]!)
  }
  return { ...steps, backUpAndKeep, listBackups: () => fs.readdirSync(steps.backups).toSorted() }
}

it('keeps the newest backups of a series, removes an interrupted one, and leaves everything else alone', async () => {
  const { backups, backUp, backUpAndKeep, listBackups, restore } = await start()
  const [manual, copied, linked, interrupted] = [1, 2, 3, 4].map((day) => `2020-01-0${day}T000000.000Z`)
  await backUp(manual)
  const ofAnotherLedger = await (await start()).backUpAndKeep(1, backups)
  const annotated = await backUpAndKeep(2)
  fs.writeFileSync(join(backups, annotated, 'notes.txt'), 'Evidence')
  const oldest = await backUpAndKeep(2)
  fs.cpSync(join(backups, oldest), join(backups, copied), { recursive: true })
  fs.symlinkSync(join(backups, copied), join(backups, linked))
  fs.mkdirSync(join(backups, interrupted))
  fs.writeFileSync(join(backups, interrupted, 'room-ledger.db.part-1'), '')

  const newest = [await backUpAndKeep(2), await backUpAndKeep(2)]

  expect(listBackups()).toEqual([manual, copied, linked, ofAnotherLedger, annotated, ...newest])
  expect(await restore({ name: newest[1] })).toContain('Restored')
})

it('names each dated backup that it does not prune, and prunes in the right order once the added files are gone', async () => {
  const { backups, run, backUpAndKeep, listBackups } = await start()
  const damaged = await backUpAndKeep(2)
  fs.writeFileSync(join(backups, damaged, 'series.json'), 'null')
  const withChecksums = []
  while (withChecksums.length < 3) {
    withChecksums.push(await backUpAndKeep(2))
    fs.writeFileSync(join(backups, withChecksums.at(-1), 'SHA256SUMS'), '')
  }

  const { stdout } = await run(['backup', backups, '--keep', '2'])

  expect(stdout).toMatch(new RegExp(`${damaged}.*series.json`))
  for (const name of withChecksums) {
    expect(stdout).toMatch(new RegExp(`${name}.*SHA256SUMS`))
    fs.rmSync(join(backups, name, 'SHA256SUMS'))
  }
  const newest = [...listBackups().slice(-2), await backUpAndKeep(3)]
  expect(listBackups()).toEqual([damaged, ...newest])
})

it('deletes nothing if the count is invalid or the new backup fails', async () => {
  const { backups, run, backUpAndKeep, listBackups } = await start()
  const existing = [await backUpAndKeep(2), await backUpAndKeep(2)]

  for (const count of ['0', '-1', '1.5', 'all', '']) {
    expect(await run(['backup', backups, '--keep', count])).toMatchObject({ code: 1, stderr: expect.stringContaining('--keep must') })
  }
  expect(await run(['backup', backups, '--keep', '1'], { AUDIT_SIGNING_KEY_FILE: join(backups, 'missing.pem') })).toMatchObject({ code: 1 })

  expect(listBackups()).toEqual(existing)
})

it('reports the age of the last backup in the checklist, doctor, and the metrics', async () => {
  const { world, get, run, download, backUp } = await start()
  const getItem = async () => (await get('/v1/status')).checklist.find(({ id }) => id === 'recent-backup')
  const getMetric = async () => Number(/^room_ledger_last_backup_timestamp_seconds\S* (.*)/m.exec((await download('/metrics')).text)![1])
  expect([await getItem(), await getMetric()]).toMatchObject([{ ok: false }, 0])

  await backUp()
  expect(await getItem()).toMatchObject({ ok: true })
  expect(await getMetric()).toBeGreaterThan(Date.parse(world.startedAt) / 1000)

  await writeLastBackupTime(world.directory, new Date(Date.now() - 27 * 3_600_000))
  expect((await run(['doctor'], { PORT: new URL(world.url).port })).stdout).toMatch(/^note .*last backup was taken 27 h ago/m)
})

it('neither backs up nor restores into the space that is reserved for callbacks', async () => {
  const { world, backups, run, backUp, listBackups } = await start()
  await backUp()
  const statfs = vi.spyOn(fs, 'statfsSync').mockReturnValue({ frsize: 1e6, blocks: 20_000, bavail: 200 })
  syncBuiltinESMExports()
  onTestFinished(() => {
    statfs.mockRestore()
    syncBuiltinESMExports()
  })

  const results = [await run(['backup', backups, '--keep', '1'])]
  await world.restart({}, async () => results.push(await run(['restore', join(backups, 'backup'), '--move-to', join(backups, 'old')])))

  const refusal = { code: 1, stderr: expect.stringContaining('250 MB that stay free for callbacks') }
  expect(results).toMatchObject([refusal, refusal])
  expect(listBackups()).toEqual(['backup'])
})
