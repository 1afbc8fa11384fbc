import { hash } from 'node:crypto'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { findFilesContaining } from '../../../test/support/checks/file-search.js'
import { callProgram } from '../../../test/support/programs/call-program.js'
import { runProgram, serve, waitForUrl } from '../../../test/support/programs/program.js'
import { eventually } from '../../../test/support/runner/eventually.js'
import { buildTestSettings, createApiCaller, writeKey } from '../../../test/support/service/test-settings.js'
import { startService } from '../../../test/support/vendors/sandbox.js'
import { createCallbackClient } from '../../../test/support/vendors/vendor-load.js'
import { readLedgerFile } from '../src/common/stores.js'

const account = 'annabelle'
const directory = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'room-ledger-interrupted-')))
const pathTo = (...names: string[]): string => join(directory, ...names)
const ledgerFile = pathTo('data/room-ledger.db')
const keyFile = pathTo('data/audit-key.pem')
const env = { ...buildTestSettings(directory), DATA_DIR: pathTo('data'), AUDIT_SIGNING_KEY_FILE: keyFile }
const restore = ['restore', 'backup', '--reason', 'Drill', '--move-to', 'old']
const run = (args: readonly string[]) => callProgram(args, env, directory)
let callApi

const listTypes = (file: string) => readLedgerFile(file, async (log) => (await Array.fromAsync(log.readAll())).map(({ type }) => type))
const placeHold = (url: string, roomId: string) => callApi(`${url}/v1/legal-holds`, 'POST', { roomId, reason: 'Dispute' })

/** The service is killed, so that the hold is only in the write-ahead log. */
beforeAll(async () => {
  callApi = createApiCaller((await writeKey(directory)).secret)
  const service = serve(directory, env)
  const url = await waitForUrl(service)
  const vendor = createCallbackClient(url, 1)
  for (const [command, fields] of [
    ['CreateRoom', { RoomInfo: { RoomId: 'hall', Owner_Account: account } }],
    ['DestroyRoom', { RoomId: 'hall', EventType: 'DestroyByUser' }],
  ]) {
    await vendor.send({ CallbackCommand: `Live.CallbackAfter${command}`, EventTime: Date.now(), ...fields })
  }
  await vendor.close()
  await runProgram(['backup', 'backup'], env, directory).ended
  await callApi(`${url}/v1/erasures`, 'POST', { account, reason: 'Requested' })
  await eventually(async () => (await callApi(`${url}/v1/erasures`, 'GET')).body.items[0].status === 'done')
  await placeHold(url, 'disputed')
  service.kill('SIGKILL')
  await service.ended
  fs.renameSync(pathTo('data'), pathTo('original'))
})
afterAll(() => fs.rmSync(directory, { recursive: true }))

const resetFiles = (): void => {
  for (const name of fs.readdirSync(directory).filter((entry) => !['original', 'backup', 'keys.json'].includes(entry))) {
    fs.rmSync(pathTo(name), { recursive: true })
  }
  fs.cpSync(pathTo('original'), pathTo('data'), { recursive: true })
}
beforeEach(resetFiles)

/** Returns false if the restore has fewer steps, and has therefore finished. The steps begin with the first that names `firstPath`. */
const killRestore = async (step: number, firstPath: string, settings = {}, args = restore): Promise<boolean> => {
  const NODE_OPTIONS = `--import=${resolve('test/support/programs/kill-before-step.mjs')}`
  const faults = { NODE_OPTIONS, KILL_BEFORE_STEP: String(step), FIRST_STEP_PATH: firstPath, ...settings }
  return (await runProgram(args, { ...env, ...faults }, directory).ended).signal === 'SIGKILL'
}
/** The main file has left, but its write-ahead log has not. */
const killWhileMoving = async (): Promise<void> => {
  expect(await killRestore(1, 'data/room-ledger.db-wal')).toBe(true)
  expect([ledgerFile, `${ledgerFile}-wal`].map((file) => fs.existsSync(file))).toEqual([false, true])
}

/** Returns the content of the old ledger's files, the staged copy, and the plan. */
const readLedgerFiles = () =>
  fs
    .globSync('{data,old}/room-ledger.db*', { cwd: directory })
    .filter((file) => !file.includes('-lock'))
    .toSorted()
    .map((file) => [file, hash('sha256', fs.readFileSync(pathTo(file)))])

const expectOldLedgerServed = async (): Promise<void> => {
  const service = await startService({ ...env, LOG_LEVEL: 'fatal' })
  const { body } = await callApi(`${service.url}/v1/legal-holds`, 'GET').finally(() => service.stop())
  expect(body.items).toHaveLength(1)
}

const expectDecisionsKept = async ({ holdCount = 1, restoreCount = 1 } = {}): Promise<void> => {
  expect(findFilesContaining(pathTo('data'), account)).toEqual([])
  const service = await startService({ ...env, LOG_LEVEL: 'fatal' })
  const paths = ['legal-holds', 'erasures', 'audit/restores']
  const lists = await Promise.all(paths.map((path) => callApi(`${service.url}/v1/${path}`, 'GET'))).finally(() => service.stop())
  expect(lists.map(({ body }) => body.items.length)).toEqual([holdCount, 1, restoreCount])
  expect(fs.readdirSync(pathTo('data')).filter((name) => name.includes('restoring'))).toEqual([])
}

describe('a restore that is killed, and then run again', () => {
  it.each([
    ['on one file system', {}, false],
    ['to another file system, with a new signing key', { OTHER_FILE_SYSTEM: pathTo('old') }, true],
  ])(
    'keeps the later erasure and hold, and the complete old ledger, at each step %s',
    async (_, settings, isKeyReplaced) => {
      let step = 0
      for (;;) {
        resetFiles()
        if (isKeyReplaced) {
          fs.writeFileSync(keyFile, 'another key')
        }
        if (!(await killRestore((step += 1), 'restoring.json', settings))) {
          break
        }
        // Once its plan is deleted, the restore is complete.
        const isUnfinished = fs.readdirSync(pathTo('data')).some((name) => /restoring(\.json)?$/.test(name))
        const { stderr } = isUnfinished ? await run(restore) : { stderr: '' }

        expect(stderr, `step ${step}`).toBe('')
        await expectDecisionsKept()
        expect(await listTypes(pathTo('old/room-ledger.db'))).toContain('LegalHoldPlaced')
        expect(fs.readFileSync(pathTo('old/audit-key.pem'), 'utf8') === 'another key').toBe(isKeyReplaced)
        expect(fs.readdirSync(pathTo('old'))).not.toContain('unfinished-restore')
      }
      expect(step).toBeGreaterThan(10)
    },
    900_000,
  )

  it('keeps them if someone has deleted the moved directory', async () => {
    await killWhileMoving()
    fs.rmSync(pathTo('old'), { recursive: true })

    expect(await run(restore)).toMatchObject({ code: 0 })
    await expectDecisionsKept()
  })

  it('keeps them after an attempt to start the service, and keeps the old ledger together if --move-to has changed', async () => {
    await killWhileMoving()
    expect(await serve(directory, env).ended).toMatchObject({ code: 78 })
    expect((await run(['doctor'])).stdout).toContain('a restore was interrupted')

    expect(await run([...restore.slice(0, -1), 'other'])).toMatchObject({ code: 0, stdout: expect.stringContaining(pathTo('old')) })
    await expectDecisionsKept()
    expect(await listTypes(pathTo('old/room-ledger.db'))).toContain('LegalHoldPlaced')
  })

  it('keeps them if the second run restores another backup', async () => {
    await killWhileMoving()
    fs.cpSync(pathTo('backup'), pathTo('second-backup'), { recursive: true })

    expect(await run(['restore', 'second-backup'])).toMatchObject({ code: 0 })
    await expectDecisionsKept({ restoreCount: 2 })
  })

  it('keeps them, and records a reason that only the second run gives', async () => {
    expect(await killRestore(1, 'data/room-ledger.db-wal', {}, ['restore', 'backup', '--move-to', 'old'])).toBe(true)

    expect(await run(['restore', 'backup', '--reason', 'Drill'])).toMatchObject({ code: 0 })
    expect(await listTypes(ledgerFile)).toContain('RestoreAcknowledged')
    await expectDecisionsKept({ restoreCount: 2 })
  })

  it('keeps them if the ledger is a symbolic link', async () => {
    fs.mkdirSync(pathTo('disk'))
    for (const name of fs.readdirSync(pathTo('data')).filter((entry) => entry.startsWith('room-ledger.db'))) {
      fs.renameSync(pathTo('data', name), pathTo('disk', name))
    }
    fs.symlinkSync('../disk/room-ledger.db', ledgerFile)
    expect(await killRestore(1, 'data/ledger.json')).toBe(true)
    await expect(startService({ ...env, LOG_LEVEL: 'fatal' }).then((service) => service.stop())).rejects.toThrow('restore was interrupted')

    expect(await run(restore)).toMatchObject({ code: 0 })
    await expectDecisionsKept()
    expect(fs.lstatSync(ledgerFile).isSymbolicLink()).toBe(true)
  })

  it('also keeps a hold that the service placed between the two runs', async () => {
    expect(await killRestore(1, 'unfinished-restore')).toBe(true)
    const service = await startService({ ...env, LOG_LEVEL: 'fatal' })
    await placeHold(service.url, 'later').finally(() => service.stop())

    expect(await run(restore)).toMatchObject({ code: 0 })
    await expectDecisionsKept({ holdCount: 2 })
  })

  it('deletes nothing if someone has moved the ledger back without its write-ahead log, and says how to continue', async () => {
    expect(await killRestore(1, 'data/ledger.json')).toBe(true)
    fs.renameSync(pathTo('old/room-ledger.db'), ledgerFile)
    expect(await run(restore)).toMatchObject({ code: 1, stderr: expect.stringContaining(`Move it to ${pathTo('old/room-ledger.db')}`) })

    fs.renameSync(ledgerFile, pathTo('old/room-ledger.db'))
    expect(await run(restore)).toMatchObject({ code: 0 })
    await expectDecisionsKept()
    expect(await listTypes(pathTo('old/room-ledger.db'))).toContain('LegalHoldPlaced')
  })

  const moveAndCopy = (from: string, to: string): void => {
    fs.renameSync(from, to)
    fs.copyFileSync(to, from)
  }
  describe.each([
    ['moved back', fs.renameSync, [], `Move it to ${pathTo('old/room-ledger.db')}`],
    ['moved back with its -head file', fs.renameSync, ['-head'], `Move it to ${pathTo('old/room-ledger.db')}`],
    ['moved back, and copied to the other directory again', moveAndCopy, [], `exists at ${pathTo('old/room-ledger.db')}`],
    ['copied back', fs.copyFileSync, [], `exists at ${pathTo('old/room-ledger.db')}`],
  ])('with a main file that someone has %s', (_, putBack, suffixes, remedy) => {
    it('refuses to serve, back up, or restore half a ledger, changes no file, and says where it belongs', async () => {
      expect(await killRestore(1, 'data/ledger.json')).toBe(true)
      for (const suffix of ['', ...suffixes]) {
        putBack(pathTo(`old/room-ledger.db${suffix}`), ledgerFile + suffix)
      }
      const filesBefore = readLedgerFiles()

      const service = serve(directory, env)
      expect(await service.ended).toMatchObject({ code: 78 })
      expect(service.output()).toContain(remedy)
      expect(await run(['doctor'])).toMatchObject({ code: 1, stdout: expect.stringContaining(remedy) })
      for (const command of [['backup', 'half'], restore]) {
        expect(await run(command)).toMatchObject({ code: 1, stderr: expect.stringContaining(remedy) })
      }
      expect(readLedgerFiles()).toEqual(filesBefore)

      fs.renameSync(ledgerFile, pathTo(putBack === fs.renameSync ? 'old/room-ledger.db' : 'copy.db'))
      expect(await run(restore)).toMatchObject({ code: 0 })
      await expectDecisionsKept()
      expect(await listTypes(pathTo('old/room-ledger.db'))).toContain('LegalHoldPlaced')
    })
  })

  it.each([[[]], [['-head']]])(
    'keeps the write-ahead log if another program has read the main file, moved back with %j',
    async (suffixes) => {
      expect(await killRestore(1, 'data/ledger.json')).toBe(true)
      for (const suffix of ['', ...suffixes]) {
        fs.renameSync(pathTo(`old/room-ledger.db${suffix}`), ledgerFile + suffix)
      }
      const reader = new DatabaseSync(ledgerFile, { readOnly: true })
      reader.exec('SELECT count(*) FROM events')
      reader.close()
      expect(fs.statSync(`${ledgerFile}-wal`).size).toBe(0)

      await expect(startService({ ...env, LOG_LEVEL: 'fatal' }).then((service) => service.stop())).rejects.toThrow('Move it to')
      fs.renameSync(ledgerFile, pathTo('old/room-ledger.db'))

      expect(await run(restore)).toMatchObject({ code: 0 })
      await expectDecisionsKept()
      expect(await listTypes(pathTo('old/room-ledger.db'))).toContain('LegalHoldPlaced')
    },
  )

  it('starts on a cleanly stopped ledger that is back without its empty write-ahead log', async () => {
    await (await startService({ ...env, LOG_LEVEL: 'fatal' })).stop()
    expect(await killRestore(1, 'data/ledger.json')).toBe(true)
    expect(fs.statSync(pathTo('old/room-ledger.db-wal')).size).toBe(0)
    for (const suffix of ['', '-head']) {
      fs.renameSync(pathTo(`old/room-ledger.db${suffix}`), ledgerFile + suffix)
    }

    await expectOldLedgerServed()
  })

  it('starts on a ledger that was only copied to another file system, although a program has since merged its write-ahead log', async () => {
    expect(await killRestore(1, 'data/room-ledger.db-head', { OTHER_FILE_SYSTEM: pathTo('old') })).toBe(true)
    expect(fs.statSync(pathTo('old/room-ledger.db-wal')).size).toBeGreaterThan(0)
    const program = new DatabaseSync(ledgerFile)
    program.exec('SELECT count(*) FROM events')
    program.close()
    expect(fs.existsSync(`${ledgerFile}-wal`)).toBe(false)

    await expectOldLedgerServed()
  })

  it('does not start on half a ledger if it cannot see the directory with the other files', async () => {
    expect(await killRestore(1, 'data/ledger.json')).toBe(true)
    fs.renameSync(pathTo('old/room-ledger.db'), ledgerFile)
    fs.renameSync(pathTo('old'), pathTo('unmounted'))

    await expect(startService({ ...env, LOG_LEVEL: 'fatal' }).then((service) => service.stop())).rejects.toThrow(pathTo('old'))
  })

  it.each([[['']], [['', '-head']]])('refuses the files %j, and keeps the staged copy, if it cannot see the others', async (suffixes) => {
    expect(await killRestore(1, 'data/ledger.json')).toBe(true)
    for (const suffix of suffixes) {
      fs.copyFileSync(pathTo(`old/room-ledger.db${suffix}`), ledgerFile + suffix)
    }
    fs.renameSync(pathTo('old'), pathTo('unmounted'))

    expect(await serve(directory, env).ended).toMatchObject({ code: 78 })
    expect(await run(restore)).toMatchObject({ code: 1, stderr: expect.stringContaining('may lack files') })

    fs.renameSync(ledgerFile, pathTo('copy.db'))
    expect(await run(restore)).toMatchObject({ code: 0 })
    await expectDecisionsKept()
  })

  it('keeps the write-ahead log if the main file is moved back with its -head file, and copied out again', async () => {
    expect(await killRestore(1, 'data/ledger.json')).toBe(true)
    moveAndCopy(pathTo('old/room-ledger.db'), ledgerFile)
    moveAndCopy(pathTo('old/room-ledger.db-head'), `${ledgerFile}-head`)

    expect(await run(restore)).toMatchObject({ code: 1, stderr: expect.stringContaining('already exists') })
    expect(await listTypes(pathTo('old/room-ledger.db'))).toContain('LegalHoldPlaced')
  })

  it('does not advise overwriting the old ledger in a directory that it cannot see', async () => {
    expect(await killRestore(1, 'data/ledger.json')).toBe(true)
    fs.copyFileSync(pathTo('backup/room-ledger.db'), ledgerFile)
    fs.renameSync(pathTo('old'), pathTo('unmounted'))

    const service = serve(directory, env)
    expect(await service.ended).toMatchObject({ code: 78 })
    expect(service.output()).not.toContain('Move it to')
    expect(service.output()).toContain("Repeat room-ledger restore with access to the restore's destination")

    fs.renameSync(pathTo('unmounted'), pathTo('old'))
    expect(await run(restore)).toMatchObject({ code: 1, stderr: expect.stringContaining(`exists at ${pathTo('old/room-ledger.db')}`) })
  })

  it('starts on a newly restored ledger that a second restore has not moved, although it cannot see the destination', async () => {
    expect(await run([...restore.slice(0, -1), 'first'])).toMatchObject({ code: 0 })
    expect(await killRestore(1, 'unfinished-restore')).toBe(true)
    expect(['', '-head', '-restoring.json'].map((suffix) => fs.existsSync(ledgerFile + suffix))).toEqual([true, true, true])
    fs.renameSync(pathTo('old'), pathTo('unmounted'))

    await expectDecisionsKept()
  })

  it('does not take another file for a newly restored ledger that has moved to a directory that it cannot see', async () => {
    expect(await run([...restore.slice(0, -1), 'first'])).toMatchObject({ code: 0 })
    // The second restore is killed when it deletes `ledger.json`, just after the move. The first restore deleted that file, so put it back.
    fs.copyFileSync(pathTo('original/ledger.json'), pathTo('data/ledger.json'))
    expect(await killRestore(1, 'data/ledger.json')).toBe(true)
    fs.copyFileSync(pathTo('backup/room-ledger.db'), ledgerFile)
    fs.renameSync(pathTo('old'), pathTo('unmounted'))

    await expect(startService({ ...env, LOG_LEVEL: 'fatal' }).then((service) => service.stop())).rejects.toThrow('If this file is a copy')

    fs.renameSync(ledgerFile, pathTo('copy.db'))
    fs.renameSync(pathTo('unmounted'), pathTo('old'))
    expect(await run(restore)).toMatchObject({ code: 0 })
    expect(await listTypes(ledgerFile)).toContain('LegalHoldPlaced')
  })

  it('starts on the old ledger once all of its files are back', async () => {
    expect(await killRestore(1, 'data/ledger.json')).toBe(true)
    for (const name of fs.readdirSync(pathTo('old')).filter((entry) => entry.startsWith('room-ledger.db'))) {
      fs.renameSync(pathTo('old', name), pathTo('data', name))
    }

    await expectOldLedgerServed()
  })

  it('does not delete the moved ledger if someone has put another file in its place', async () => {
    await killWhileMoving()
    fs.renameSync(`${ledgerFile}-wal`, pathTo('old/room-ledger.db-wal'))
    fs.copyFileSync(pathTo('backup/room-ledger.db'), ledgerFile)

    expect(await run(restore)).toMatchObject({ code: 1, stderr: expect.stringContaining('already exists') })
    expect(await listTypes(pathTo('old/room-ledger.db'))).toContain('LegalHoldPlaced')
  })
})
