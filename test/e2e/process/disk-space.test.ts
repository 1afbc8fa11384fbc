import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { openAuditLogWriter } from '#audit'
import { checkDiskSpace } from '#ledger/checklist'
import { openStore } from '#ledger/open'
import { readDiskSpace } from '#store/sqlite-file'
import { DiskMonitor } from '../../../apps/service/src/health/disk-monitor.js'
import { startService } from '../../../apps/service/src/startup/start.js'
import { callProgram } from '../../support/programs/call-program.js'
import { buildTestSettings, createApiCaller, writeKey } from '../../support/service/test-settings.js'

let dataDir: string
let freeMb: number
const getSettings = () => ({ dataDir, eventStore: { kind: 'sqlite', path: join(dataDir, 'room-ledger.db') } }) as const

beforeEach(() => {
  dataDir = fs.mkdtempSync(join(tmpdir(), 'room-ledger-disk-'))
  freeMb = 10_000
  vi.spyOn(fs, 'statfsSync').mockImplementation(() => ({ frsize: 1e6, blocks: 20_000, bavail: freeMb }))
  syncBuiltinESMExports()
  onTestFinished(() => fs.rmSync(dataDir, { recursive: true }))
})
afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
  syncBuiltinESMExports()
})

it('reports the same open steps in doctor and the status, and a nearly full disk also in the metrics', async () => {
  const env = { ...buildTestSettings(dataDir), LOG_LEVEL: 'silent' }
  const callApi = createApiCaller((await writeKey(dataDir)).secret)
  const service = await startService(env)
  onTestFinished(() => service.stop())
  freeMb = 2

  const { checklist } = (await callApi(`${service.url}/v1/status`, 'GET')).body
  const { stdout } = await callProgram(['doctor'], { ...env, PORT: new URL(service.url).port }, dataDir)

  expect(checklist).toContainEqual({ id: 'disk-space', ok: false, isUrgent: true, detail: expect.stringContaining('has 2 MB') })
  expect(stdout).toMatch(/^fix +disk space/m)
  expect(checklist.filter(({ ok, detail }) => !ok && !stdout.includes(detail))).toEqual([])
  expect(await (await fetch(`${service.url}/metrics`)).text()).toContain('room_ledger_disk_free_bytes{disk="store"} 2000000\n')
})

it('recommends more space if a compaction would not fit', () => {
  const { path } = getSettings().eventStore
  fs.writeFileSync(path, '')
  fs.truncateSync(path, 2e9)
  freeMb = 2_100

  expect(checkDiskSpace(getSettings())).toMatchObject([{ ok: false, isUrgent: false, detail: expect.stringContaining('2250 MB') }])
})

it('logs a shortage once an hour, and logs its end', () => {
  vi.useFakeTimers()
  const logger = { info: vi.fn<() => void>(), warn: vi.fn<() => void>() }
  using monitor = new DiskMonitor(getSettings(), logger)
  monitor.start()
  freeMb = 999
  vi.advanceTimersByTime(90 * 60_000)
  freeMb = 1_000
  vi.advanceTimersByTime(60_000)

  expect(logger.warn).toHaveBeenCalledTimes(2)
  expect(logger.info).toHaveBeenCalledTimes(1)
})

it.each(['store', 'readModel'])('compacts the %s only if the reserve for callbacks stays free', async (name) => {
  const { store } = await openStore(getSettings().eventStore)
  onTestFinished(() => store.close())
  const readModel = await openAuditLogWriter({ store, file: join(dataDir, 'audit.db'), streams: ['room-'] })
  onTestFinished(() => readModel.stop())
  await readModel.start()
  const file = { store, readModel }[name]

  freeMb = 250
  await expect(file.compact()).rejects.toThrow(/needs 251 MB .* has 250 MB/)
  freeMb = 251
  await expect(file.compact()).resolves.toBeUndefined()
})

it('counts free space in fragments on virtiofs, whose block size is 256 times as large', () => {
  vi.mocked(fs.statfsSync).mockReturnValue({ bsize: 1_048_576, frsize: 4096, blocks: 250_000, bavail: 12_800 })

  expect(readDiskSpace(dataDir)).toEqual({ freeBytes: 52_428_800, reservedBytes: 51_200_000 })
})
