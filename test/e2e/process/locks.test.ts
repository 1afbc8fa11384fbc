// Closing any second descriptor of a SQLite file releases the process's locks on it. Only another process can see that.
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, it, onTestFinished } from 'vitest'
import { isSqliteBusyError } from '#store/sqlite-file'
import { runProgram, serve, waitForUrl } from '../../support/programs/program.js'
import { buildTestSettings, createApiCaller, writeKey } from '../../support/service/test-settings.js'
import { createCallbackClient } from '../../support/vendors/vendor-load.js'

/** A database in WAL mode can be locked exclusively only if no other process has it open. */
const isLocked = (file: string): boolean => {
  using db = new DatabaseSync(file)
  try {
    db.exec('PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE')
    return false
  } catch (error) {
    return isSqliteBusyError(error)
  }
}

/** SQLite also locks each `-shm` file, which no query reveals. Linux lists those locks by their inodes. */
const listUnlockedSharedMemory = (pid: number, files: readonly string[]): string[] => {
  const locks = fs.readFileSync('/proc/locks', 'utf8')
  return files.filter((file) => file.endsWith('-shm') && !new RegExp(` ${pid} \\w+:\\w+:${fs.statSync(file).ino} `).test(locks))
}

const expectLocksThroughout = async (dataDirOwner?: number): Promise<void> => {
  const directory = fs.mkdtempSync(join(tmpdir(), 'room-ledger-locks-'))
  const dataDir = join(directory, 'data')
  fs.mkdirSync(dataDir)
  if (dataDirOwner !== undefined) {
    fs.chownSync(dataDir, dataDirOwner, dataDirOwner)
  }
  const callApi = createApiCaller((await writeKey(directory)).secret)
  const env = { ...buildTestSettings(directory), DATA_DIR: dataDir }
  const service = serve(directory, env)
  onTestFinished(async () => {
    service.kill('SIGKILL')
    await service.ended
    fs.rmSync(directory, { recursive: true })
  })
  const url = await waitForUrl(service)
  const listFiles = () => fs.readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).map((name) => join(dataDir, name))
  const expectLocked = (moment: string): void => {
    const databases = listFiles().filter((file) => /\.db(-lock)?$/.test(file))
    expect(databases.length).toBeGreaterThanOrEqual(6)
    expect(
      databases.filter((file) => !isLocked(file)),
      moment,
    ).toEqual([])
    expect(process.platform === 'linux' ? listUnlockedSharedMemory(service.pid, listFiles()) : [], moment).toEqual([])
  }
  const run = (...args: string[]) => runProgram(args, { ...env, PORT: new URL(url).port }, directory)

  const vendor = createCallbackClient(url, 1)
  for (const [command, fields] of [
    ['CreateRoom', { RoomInfo: { RoomId: 'hall', Owner_Account: 'annabelle' } }],
    ['DestroyRoom', { RoomId: 'hall', EventType: 'DestroyByUser' }],
  ]) {
    await vendor.send({ CallbackCommand: `Live.CallbackAfter${command}`, EventTime: Date.now(), ...fields })
  }
  await vendor.close()
  const ledgerFile = join(dataDir, 'room-ledger.db')
  await expect.poll(() => fs.statSync(ledgerFile).uid).toBe(fs.statSync(dataDir).uid)
  expect(await callApi(`${url}/v1/status`, 'GET')).toMatchObject({ status: 200 })
  expectLocked('after the start')

  expect(await run('backup', 'backup').ended).toMatchObject({ code: 0 })
  expectLocked('after a backup')

  const { ino } = fs.statSync(ledgerFile)
  await callApi(`${url}/v1/erasures`, 'POST', { account: 'annabelle', reason: 'Requested' })
  await expect.poll(async () => (await callApi(`${url}/v1/erasures`, 'GET')).body.items[0].status).toBe('done')
  expect(fs.statSync(ledgerFile).ino).not.toBe(ino)
  expectLocked('after an erasure and its compaction')

  await run('doctor').ended
  expectLocked('after doctor')

  const secondWriter = run('erase', 'benjamin', '--reason', 'Requested')
  await secondWriter.ended
  expect(secondWriter.stderr()).toContain('in use')
  expect((await fetch(`${url}/health/ready`)).status).toBe(200)

  service.kill('SIGTERM')
  expect(await service.ended).toMatchObject({ code: 0 })
  expect(listFiles().filter((file) => fs.statSync(file).uid !== fs.statSync(dataDir).uid)).toEqual([])
}

it("keeps the locks of a service that runs in its own user's directory", () => expectLocksThroughout())

// Only root can give a file to another user.
describe.runIf(process.geteuid?.() === 0)('a service that root has started', () => {
  it("keeps its locks in another user's directory", () => expectLocksThroughout(1234))
})
