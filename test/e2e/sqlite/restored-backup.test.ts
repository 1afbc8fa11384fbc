import { copyFileSync, rmSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { DatabaseSync } from 'node:sqlite'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { startService } from '../../../apps/service/src/startup/start.js'
import { computeRowChecksum, type EventRow } from '../../../libs/store/src/sqlite/integrity.js'
import { buildLoadCallback, createCallbackClient } from '../../support/vendors/vendor-load.js'
import { testLedgerOrigin } from '../../support/service/audit-key.js'
import { createDirectoryTestSink, startHttpsTestSink, type TestCheckpointSink } from '../../support/servers/checkpoint-sinks.js'
import { eventually } from '../../support/runner/eventually.js'
import { createApiCaller, buildTestSettings, writeKey } from '../../support/service/test-settings.js'
import { serve, waitForUrl } from '../../support/programs/program.js'

const startedAt = Date.now() - 3_600_000

interface ServiceHandle {
  readonly url: string
  stop(): Promise<void>
  /** Returns the output so far. Available only when the service runs as a separate process. */
  output?(): string
}
type Launcher = (directory: string, env: Readonly<Record<string, string>>) => Promise<ServiceHandle>
const launchInProcess: Launcher = (_, env) => startService({ ...env, LOG_LEVEL: 'fatal' })
const launchAsProgram: Launcher = async (directory, env) => {
  const program = serve(directory, env)
  const stop = async (): Promise<void> => {
    program.kill('SIGTERM')
    expect((await program.ended).code).toBe(0)
  }
  return { url: await waitForUrl(program), stop, output: program.output }
}

/** These tests run the service on SQLite, stop it, and replace its files, as an operator would. */
describe.each<[string, () => Promise<TestCheckpointSink>, Launcher]>([
  ['a directory', createDirectoryTestSink, launchInProcess],
  // Node loads extra certificate authorities only at process start.
  ['an HTTPS endpoint', startHttpsTestSink, launchAsProgram],
])('a service that copies its checkpoints to %s', (_, openSink, defaultLauncher) => {
  let directory: string
  let file: string
  let sink: TestCheckpointSink
  let secret: string
  let service: ServiceHandle | undefined
  let sentCount = 0
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'room-ledger-backup-'))
    file = join(directory, 'ledger.db')
    sink = await openSink()
    secret = (await writeKey(directory)).secret
  })
  afterEach(async () => {
    await stop()
    await sink.close()
    await rm(directory, { recursive: true, force: true })
  })

  const start = async (launch = defaultLauncher) => {
    const env = { ...buildTestSettings(directory), EVENT_STORE_URL: `sqlite:${file}`, AUDIT_CHECKPOINT_INTERVAL_MS: '200' }
    service = await launch(directory, { ...env, ...sink.env })
    const { url } = service
    const headers = { Authorization: `Bearer ${secret}` }
    return {
      url,
      send: async (count: number) => {
        const vendor = createCallbackClient(url, 1)
        for (let n = 0; n < count; n += 1) {
          await vendor.send(buildLoadCallback(10_000, sentCount++, startedAt).body)
        }
        await vendor.close()
      },
      signing: async () => (await createApiCaller(secret)(`${url}/health/ready`, 'GET')).body.info.audit,
      latest: async () => {
        const response = await fetch(`${url}/v1/audit/checkpoints/latest`, { headers })
        return { status: response.status, text: await response.text() }
      },
      metrics: async () => (await fetch(`${url}/metrics`)).text(),
      call: createApiCaller(secret),
    }
  }
  const stop = async (): Promise<void> => {
    await service?.stop()
    service = undefined
  }
  const backupSuffixes = ['', '-head']
  const walSuffixes = ['-wal', '-shm']

  it('stops signing and reports the problem after a backup is restored, but keeps serving rooms', async () => {
    const first = await start()
    await first.send(5)
    await eventually(
      () => sink.read('latest.txt'),
      (note) => note !== undefined,
    )
    await stop()
    for (const suffix of backupSuffixes) {
      copyFileSync(file + suffix, `${file}${suffix}.backup`)
    }
    const second = await start()
    await second.send(5)
    const { text } = await second.latest()
    expect(text).toContain(testLedgerOrigin)
    await stop()
    const lastCheckpoint = await sink.read('latest.txt')
    expect(await sink.read(`checkpoint-${Number(lastCheckpoint?.split('\n')[1])}.txt`)).toBe(lastCheckpoint)
    expect(Number(lastCheckpoint?.split('\n')[1])).toBeGreaterThanOrEqual(11)

    for (const suffix of walSuffixes) {
      rmSync(file + suffix, { force: true })
    }
    for (const suffix of backupSuffixes) {
      copyFileSync(`${file}${suffix}.backup`, file + suffix)
    }
    const restoredService = await start(launchAsProgram)
    const auditHealth = await eventually(restoredService.signing, ({ signing }) => signing !== 'ok')
    expect(auditHealth).toMatchObject({ status: 'up', signing: 'inconsistent' })
    const response = await restoredService.latest()
    expect([response.status, JSON.parse(response.text)]).toEqual([
      409,
      expect.objectContaining({
        type: '/problems/ledger-inconsistent',
        detail: expect.stringMatching(/the sink has a checkpoint of \d+ events, but the log has only \d+/),
      }),
    ])
    expect(await restoredService.metrics()).toMatch(/^room_ledger_audit_refused 1$/m)
    const { roomId } = buildLoadCallback(10_000, 0, startedAt)
    expect((await restoredService.call(`${restoredService.url}/v1/rooms/${roomId}`, 'GET')).status).toBe(200)
    // New events do not repair the log, because they form a different history.
    await restoredService.send(20)
    await eventually(
      async () => (await restoredService.signing()).size,
      (size) => size > Number(lastCheckpoint?.split('\n')[1]),
    )
    await new Promise((resolve) => setTimeout(resolve, 500))
    expect(await restoredService.signing()).toMatchObject({ signing: 'inconsistent' })
    const program = service!
    await stop()
    expect(program.output!()).toMatch(/Checkpoint signing is suspended: the sink has a checkpoint of/)
    expect(program.output!()).not.toMatch(/p%40ss|p@ss|token=t/)
    expect(await sink.read('latest.txt')).toBe(lastCheckpoint)
  })

  it('uses new checkpoint file names after each acknowledged restore, even if the same backup is restored again', async () => {
    await start()
    await stop()
    copyFileSync(file, `${file}.backup`)
    await (await start()).send(5)

    for (const number of [1, 2]) {
      await stop()
      for (const suffix of [...walSuffixes, '-head']) {
        rmSync(file + suffix, { force: true })
      }
      copyFileSync(`${file}.backup`, file)
      const { url, call } = await start()

      expect(await call(`${url}/v1/audit/restores`, 'POST', { reason: 'drill' })).toMatchObject({ status: 201, body: { number } })

      const latest = await sink.read('latest.txt')
      expect(await sink.read(`checkpoint-${latest?.split('\n')[1]}.${number}.txt`)).toBe(latest)
    }
  })

  it("rebuilds the Merkle tree and uses an earlier checkpoint to detect a tampered row, even if the row's checksum is valid", async () => {
    const first = await start()
    await first.send(5)
    expect((await first.latest()).status).toBe(200)
    await stop()
    const lastCheckpoint = await sink.read('latest.txt')

    using db = new DatabaseSync(file)
    const row = db
      .prepare(
        "SELECT position, stream, revision, id, type, data, metadata FROM events WHERE stream LIKE 'room-%' ORDER BY position LIMIT 1",
      )
      .get() as unknown as EventRow
    const data = row.data.replace('"owner-0"', '"mallory"')
    expect(data).not.toBe(row.data)
    db.prepare('UPDATE events SET data = ?, checksum = ? WHERE position = ?').run(data, computeRowChecksum({ ...row, data }), row.position)
    db.close()
    rmSync(join(directory, 'derived', 'audit.db'))
    const tamperedService = await start()
    expect(await eventually(tamperedService.signing, ({ signing }) => signing !== 'ok')).toMatchObject({ signing: 'inconsistent' })
    expect(await tamperedService.latest()).toMatchObject({
      status: 409,
      text: expect.stringMatching(/the store has a checkpoint of \d+ events with the root/),
    })
    const size = Number(lastCheckpoint?.split('\n')[1])
    expect(await tamperedService.call(`${tamperedService.url}/v1/audit/export?size=${size}`, 'GET')).toMatchObject({
      status: 409,
      body: { detail: `The log does not match the signed checkpoint of size ${size}.` },
    })
    await stop()
    expect(await sink.read('latest.txt')).toBe(lastCheckpoint)
  })
})
