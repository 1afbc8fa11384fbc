import { hash } from 'node:crypto'
import {
  chownSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { openSqliteEventStore } from '#store/sqlite'
import { callProgram } from '../../../test/support/programs/call-program.js'
import { readFilesIn } from '../../../test/support/checks/file-search.js'
import { startService } from '../../../test/support/vendors/sandbox.js'
import { buildTestSettings, writeKey } from '../../../test/support/service/test-settings.js'
import { buildLoadCallback, createCallbackClient } from '../../../test/support/vendors/vendor-load.js'
import { closedAddress } from '../../../test/support/faults/unreachable.js'

describe('the CLI, when backing up or restoring a ledger', () => {
  let directory: string
  const pathTo = (...names: string[]): string => join(directory, ...names)
  const getSettings = () => ({
    ...buildTestSettings(directory),
    DATA_DIR: pathTo('data'),
    AUDIT_SIGNING_KEY_FILE: pathTo('data', 'audit-key.pem'),
  })
  const run = (args: readonly string[], env = {}) => callProgram(args, { ...getSettings(), ...env }, directory)
  const start = () => startService({ ...getSettings(), LOG_LEVEL: 'fatal' })
  const readFiles = (name: string) =>
    Object.fromEntries(['room-ledger.db', 'audit-key.pem'].map((file) => [file, readFileSync(pathTo(name, file)).toString('base64')]))

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'room-ledger-backup-'))
    await writeKey(directory)
    const service = await start()
    const vendor = createCallbackClient(service.url, 1)
    await vendor.send(buildLoadCallback(1, 0, Date.now()).body)
    await vendor.close()
    await service.stop()
    const { code, stderr } = await run(['backup', 'backup'])
    if (code !== 0) {
      throw new Error(stderr)
    }
  })
  afterEach(() => rmSync(directory, { recursive: true, force: true }))

  it('backs up only the ledger and its key, and writes them to a private directory that Git ignores', () => {
    const modes = ['.', ...readdirSync(pathTo('backup'))].map((name) => [name, statSync(pathTo('backup', name)).mode & 0o777])

    expect(Object.fromEntries(modes)).toEqual({ '.': 0o700, '.gitignore': 0o600, 'audit-key.pem': 0o600, 'room-ledger.db': 0o600 })
  })

  it('does not overwrite an earlier backup', async () => {
    const before = readFiles('backup')

    expect(await run(['backup', 'backup'])).toMatchObject({ code: 1, stderr: expect.stringContaining('already exists') })
    expect(readFiles('backup')).toEqual(before)
  })

  it('warns that erasures do not reach a backup inside DATA_DIR', async () => {
    expect(await run(['backup', 'data/copy'])).toMatchObject({ code: 0, stderr: expect.stringContaining('the backup is inside DATA_DIR') })
    expect(await run(['backup', 'data-copy'])).toMatchObject({ code: 0, stderr: '' })
  })

  it('warns that the service will not know of the backup if DATA_DIR does not exist, and does not create it', async () => {
    const result = await run(['backup', 'second'], {
      DATA_DIR: pathTo('absent'),
      EVENT_STORE_URL: `sqlite:${pathTo('data', 'room-ledger.db')}`,
    })

    expect(result).toMatchObject({ code: 0, stderr: expect.stringContaining('will not know of this backup') })
    expect(existsSync(pathTo('absent'))).toBe(false)
  })

  it('leaves no backup behind if the signing key is missing', async () => {
    rmSync(pathTo('data', 'audit-key.pem'))

    expect(await run(['backup', 'second'])).toMatchObject({ code: 1, stderr: expect.stringContaining('AUDIT_SIGNING_KEY_FILE') })
    expect(existsSync(pathTo('second'))).toBe(false)
  })

  it.each([
    ['backup', 'second'],
    ['restore', 'backup'],
  ])('names the server, without its password, if %s cannot reach EventStoreDB', async (...args) => {
    const { code, stderr } = await run(args, { EVENT_STORE_URL: `esdb://admin:hunter2@${closedAddress}?tls=false` })

    expect([code, existsSync(pathTo('second'))]).toEqual([1, false])
    expect(stderr).toContain(`esdb://${closedAddress}`)
    expect(stderr).not.toContain('hunter2')
  })

  it('verifies a backup in a dry run while the service runs', async () => {
    const service = await start()

    const result = await run(['restore', 'backup', '--dry-run']).finally(() => service.stop())

    expect(result).toMatchObject({ code: 0, stdout: expect.stringContaining('The backup can be restored'), stderr: '' })
  })

  it.each([
    ['the same machine', {}],
    ['a new machine', { DATA_DIR: 'new', AUDIT_SIGNING_KEY_FILE: 'new/audit-key.pem' }],
    ['a machine that cannot reach its EventStoreDB', { EVENT_STORE_URL: `esdb://${closedAddress}?tls=false` }],
  ])('changes no file in a dry run on %s', async (_, env) => {
    const readState = () => [
      readdirSync(directory),
      Array.from(readFilesIn(directory), ([file, content]) => [file, hash('sha256', content)]),
    ]
    const before = readState()

    const result = await run(['restore', 'backup', '--dry-run', '--reason', 'Drill'], { AUDIT_CHECKPOINT_SINK: 'sink', ...env })

    expect(result).toMatchObject({ code: 0, stderr: '' })
    expect(readState()).toEqual(before)
  })

  it('names the systems that the restored ledger reaches, without their secrets', async () => {
    const { stdout } = await run(['restore', 'backup'], {
      AUDIT_CHECKPOINT_SINK: `https://user:hunter2@${closedAddress}/hunter2`,
      LIVE_CALLBACK_FORWARD_URL: `http://${closedAddress}/callbacks?key=hunter2`,
    })

    expect(stdout).toContain(`AUDIT_CHECKPOINT_SINK (https://${closedAddress})`)
    expect(stdout).toContain(`LIVE_CALLBACK_FORWARD_URL (http://${closedAddress})`)
    expect(stdout).toContain(`LIVE_BASE_URL (http://${closedAddress})`)
    expect(stdout).not.toContain('hunter2')
  })

  /** Leaves the file intact, so that only the checkpoints reveal the change. */
  const rewriteSignedEvent = async (): Promise<void> => {
    const store = await openSqliteEventStore(pathTo('data', 'room-ledger.db'))
    const [before] = await Array.fromAsync(store.readAll({ prefixes: ['room-'] }))
    await store.rewrite([{ before, after: { ...before, data: { ...before.data, owner: 'mallory' } } }])
    await store.close()
  }

  it('deletes no old backup if the ledger conflicts with its checkpoints, and fails the dry run of the new one', async () => {
    await run(['backup', 'series', '--keep', '1'])
    await rewriteSignedEvent()

    const result = await run(['backup', 'series', '--keep', '1'])

    expect(result).toMatchObject({ code: 0, stderr: expect.stringContaining('no old backup was deleted') })
    const dryRuns = await Array.fromAsync(readdirSync(pathTo('series')).toSorted(), (name) =>
      run(['restore', `series/${name}`, '--dry-run']),
    )
    expect(dryRuns).toMatchObject([{ code: 0 }, { code: 1, stderr: expect.stringContaining('conflicts with its checkpoints') }])
  })

  it('does not start an empty ledger after an interrupted restore', async () => {
    rmSync(pathTo('data'), { recursive: true })
    mkdirSync(pathTo('data'), { mode: 0o700 })
    copyFileSync(pathTo('backup', 'room-ledger.db'), pathTo('data', 'room-ledger.db-restoring'))

    await expect(start().then((service) => service.stop())).rejects.toThrow(/restore was interrupted/)

    expect(await run(['restore', 'backup'])).toMatchObject({ code: 0 })
    await (await start()).stop()
  })

  it('deletes the leftover copy from an interrupted restore at startup, because erasures would not apply to that copy', async () => {
    copyFileSync(pathTo('backup', 'room-ledger.db'), pathTo('data', 'room-ledger.db-restoring'))

    await (await start()).stop()

    expect(existsSync(pathTo('data', 'room-ledger.db-restoring'))).toBe(false)
  })

  it('reports the result of the erasure comparison even if a later step of the restore fails', async () => {
    rmSync(pathTo('data', 'audit-key.pem'))
    mkdirSync(pathTo('keys', 'audit-key.pem.rotation'), { recursive: true })

    const result = await run(['restore', 'backup'], { AUDIT_SIGNING_KEY_FILE: pathTo('keys', 'audit-key.pem') })

    expect(result).toMatchObject({ code: 1, stdout: expect.stringContaining('every erasure') })
  })

  it('moves the existing data out of DATA_DIR, into a directory that can be restored as a backup', async () => {
    const before = readFiles('data')
    writeFileSync(pathTo('data', 'notes.txt'), '')

    const { stdout } = await run(['restore', 'backup'])

    const movedTo = /Moved the existing data to .*\/(data-before-restore-\w+)\n/.exec(stdout)![1]!
    expect(readFiles(movedTo)).toEqual(before)
    expect(readdirSync(pathTo('data')).toSorted()).toEqual([
      'audit-key.pem',
      'inbox.db-lock',
      'instance.json',
      'last-backup',
      'notes.txt',
      'replaced-ledgers.json',
      'room-ledger.db',
      'room-ledger.db-head',
      'room-ledger.db-lock',
    ])
    expect(await run(['restore', movedTo])).toMatchObject({ code: 0 })
  })

  it.each<[string, () => void]>([
    ['is gone', () => rmSync(pathTo('data'), { recursive: true })],
    ['has a damaged ledger', () => writeFileSync(pathTo('data', 'room-ledger.db'), 'garbage')],
  ])('restores the ledger so that the service can start when DATA_DIR %s', async (_, damage) => {
    damage()

    expect(await run(['restore', 'backup', '--reason', 'lost'])).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('no readable ledger'),
    })

    await (await start()).stop()
    expect(readFiles('data')['audit-key.pem']).toBe(readFiles('backup')['audit-key.pem'])
  })

  it('keeps the current signing key if the key was rotated after the backup', async () => {
    await run(['rotate-key'])
    const rotatedKey = readFiles('data')['audit-key.pem']

    expect(await run(['restore', 'backup'])).toMatchObject({ code: 0 })

    await (await start()).stop()
    expect(readFiles('data')['audit-key.pem']).toBe(rotatedKey)
  })

  const alterBackup = (): void => {
    const file = pathTo('backup', 'room-ledger.db')
    // Unused space in a page can hold another copy of a row.
    writeFileSync(file, readFileSync(file, 'latin1').replaceAll('"owner-0"', '"mallory"'), 'latin1')
  }
  it.each<[string, RegExp, readonly string[], object, () => unknown]>([
    ['an altered backup', /is corrupt/, ['backup'], {}, alterBackup],
    ['an altered backup in a dry run', /is corrupt/, ['backup', '--dry-run'], {}, alterBackup],
    ['a backup without its key in a dry run', /signing key/, ['backup', '--dry-run'], {}, () => rmSync(pathTo('backup', 'audit-key.pem'))],
    ['a prefix on SQLite', /--to-prefix work only/, ['backup', '--to-prefix', 'second'], {}, () => undefined],
    ['a directory without a ledger', /not a backup/, ['empty'], {}, () => mkdirSync(pathTo('empty'))],
    ['a file instead of a directory', /is not a directory/, ['backup/room-ledger.db'], {}, () => undefined],
    ["another application's backup", /LIVE_SDK_APP_ID/, ['backup'], { LIVE_SDK_APP_ID: '1400000001' }, () => undefined],
    ['a blank reason', /--reason/, ['backup', '--reason', ' '], {}, () => undefined],
    ['a destination inside DATA_DIR', /outside DATA_DIR/, ['backup', '--move-to', 'data/old'], {}, () => undefined],
    ['DATA_DIR as the backup', /the ledger itself/, ['data'], {}, () => undefined],
  ])('rejects %s and changes nothing', async (_, message, args, env, prepare) => {
    prepare()
    const before = readFiles('data')

    expect(await run(['restore', ...args], env)).toMatchObject({ code: 1, stderr: expect.stringMatching(message) })

    expect(readFiles('data')).toEqual(before)
    expect(readdirSync(pathTo('data')).filter((name) => name.includes('restoring'))).toEqual([])
  })

  it('refuses to restore while the service runs', async () => {
    const service = await start()

    const result = await run(['restore', 'backup']).finally(() => service.stop())

    expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining('Stop the service first') })
  })

  it('transfers ownership of the backup and the restored files to the user who owns the ledger', async () => {
    // Only root can give files to another user.
    const owner = process.getuid!() === 0 ? 1234 : process.getuid!()
    const listPaths = (name: string) => ['.', ...readdirSync(pathTo(name))].map((file) => pathTo(name, file))
    const listOwners = (name: string) => [...new Set(listPaths(name).map((path) => statSync(path).uid))]
    for (const path of listPaths('data')) {
      chownSync(path, owner, process.getgid!())
    }

    await run(['backup', 'second'])
    await run(['restore', 'second', '--reason', 'first', '--move-to', 'replaced'])
    expect(['second', 'data', 'replaced'].map(listOwners)).toEqual([[owner], [owner], [owner]])

    rmSync(pathTo('data'), { recursive: true })
    await run(['restore', 'second', '--reason', 'second'])
    expect(listOwners('data')).toEqual([owner])
  })
})
