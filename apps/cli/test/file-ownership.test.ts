import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, describe, expect, it } from 'vitest'
import { createKeyFile } from '#audit'
import { callProgram } from '../../../test/support/programs/call-program.js'

const serviceUser = { uid: 1234, gid: 4321 }
const callback = {
  CallbackCommand: 'Live.CallbackAfterChangeOwner',
  RoomId: 'a',
  OriginalOwner_Account: 'xyzzy',
  CurrentOwner_Account: 'ben',
}

// Only root can give a file to another user.
describe.runIf(process.geteuid?.() === 0)('a command that runs as root', () => {
  let directory: string
  let dataDir: string
  beforeEach(() => {
    directory = fs.mkdtempSync(join(tmpdir(), 'room-ledger-owner-'))
    dataDir = join(directory, 'data')
    fs.mkdirSync(dataDir)
    fs.chownSync(dataDir, serviceUser.uid, serviceUser.gid)
    return () => fs.rmSync(directory, { recursive: true })
  })
  const run = async (...args: readonly string[]): Promise<void> =>
    expect(await callProgram(args, { DATA_DIR: dataDir }, directory)).toMatchObject({ code: 0 })
  const listFilesOfOtherUsers = (): string[] =>
    fs.readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).filter((name) => {
      const { uid, gid } = fs.statSync(join(dataDir, name))
      return uid !== serviceUser.uid || gid !== serviceUser.gid
    })

  it('assigns new files to the owner of DATA_DIR, and preserves the owner and mode of the database after an erasure', async () => {
    const ledgerFile = join(dataDir, 'room-ledger.db')
    fs.writeFileSync(join(directory, 'callbacks'), JSON.stringify({ ...callback, EventTime: 1774546156000 }))
    await run('import', 'callbacks')
    expect(listFilesOfOtherUsers()).toEqual([])
    fs.chmodSync(ledgerFile, 0o640)

    await run('erase', 'xyzzy', '--reason', 'Requested')

    expect(listFilesOfOtherUsers()).toEqual([])
    expect(fs.statSync(ledgerFile).mode & 0o777).toBe(0o640)
    expect(fs.statSync(join(directory, 'callbacks')).uid).toBe(0)
  })

  it('keeps the owner and mode of a rotated signing key', async () => {
    const keyFile = join(dataDir, 'audit-key.pem')
    createKeyFile(keyFile)
    fs.chownSync(keyFile, serviceUser.uid, serviceUser.gid)
    fs.chmodSync(keyFile, 0o400)

    await run('rotate-key')

    expect(listFilesOfOtherUsers()).toEqual([])
    expect(fs.statSync(keyFile).mode & 0o777).toBe(0o400)
  })

  it("makes the service's user the owner of a new API keys file", async () => {
    await run('keys', 'add', 'operator', '--scopes', 'admin', '--file', 'keys.json')
    expect(fs.statSync(join(directory, 'keys.json'))).toMatchObject(serviceUser)
    expect(fs.statSync(directory).uid).toBe(0)
  })
})
