import { execFileSync } from 'node:child_process'
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { readCodeBlock } from '../../support/programs/documented-programs.js'
import { runProgram, waitForUrl } from '../../support/programs/program.js'
import { setUpServiceProcesses } from '../../support/service/service-processes.js'
import { buildTestSettings, writeKey } from '../../support/service/test-settings.js'
import { readStoreEvents } from '../../support/service/test-store.js'
import { buildLoadCallback, createCallbackClient } from '../../support/vendors/vendor-load.js'

const { start, getDirectory } = setUpServiceProcesses()

it.runIf(process.platform === 'linux').each([
  [['room-ledger.db'], 'SIGTERM'],
  [['room-ledger.db', 'room-ledger.db-wal'], 'SIGTERM'],
  [['room-ledger.db', 'room-ledger.db-wal', 'room-ledger.db-shm', 'room-ledger.db-head', 'room-ledger.db-lock'], 'SIGTERM'],
  [['room-ledger.db-wal'], 'SIGKILL'],
  [['room-ledger.db-wal'], 'SIGTERM'],
] as const)("doctor warns, and the manual's commands rescue every event, after %j was deleted and before %s", async (files, signal) => {
  const directory = getDirectory()
  await writeKey(directory)
  const program = start(buildTestSettings(directory))
  const url = await waitForUrl(program)
  const vendor = createCallbackClient(url, 1)
  for (let n = 0; n < 20; n += 1) {
    await vendor.send(buildLoadCallback(5, n, 1_700_000_000_000).body)
  }
  await vendor.close()
  files.forEach((file) => rmSync(join(directory, file)))
  await expect.poll(async () => (await fetch(`${url}/health/ready`)).status).toBe(503)

  const doctor = runProgram(['doctor'], { ...buildTestSettings(directory), PORT: new URL(url).port }, directory)
  await doctor.ended
  expect(/^fix .*/m.exec(doctor.stdout())?.[0]).toMatch(/Do not stop it.*repair-a-damaged-store/)

  const commands = await readCodeBlock('docs/how-to/repair-a-damaged-store.md', 'mkdir rescued')
  execFileSync('sh', ['-c', `systemctl() { echo ${program.pid}; }\n${commands}`], { cwd: directory })
  program.kill(signal)
  await program.ended
  cpSync(join(directory, 'rescued'), directory, { recursive: true })

  await waitForUrl(start(buildTestSettings(directory)))
  const events = await readStoreEvents(`sqlite:${join(directory, 'room-ledger.db')}`, 'room-')
  expect(events.filter(({ metadata }) => metadata['source'] === 'callback')).toHaveLength(20)
})
