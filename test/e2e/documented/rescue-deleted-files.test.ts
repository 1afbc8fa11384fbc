import { execFileSync } from 'node:child_process'
import { cpSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { waitForUrl } from '../../support/program.js'
import { setUpServiceProcesses } from '../../support/service-processes.js'
import { buildTestSettings, writeKey } from '../../support/test-settings.js'
import { readStoreEvents } from '../../support/test-store.js'
import { buildLoadCallback, createCallbackClient } from '../../support/vendor-load.js'

const { start, getDirectory } = setUpServiceProcesses()

it.runIf(process.platform === 'linux').each([
  [['room-ledger.db'], 'SIGTERM'],
  [['room-ledger.db', 'room-ledger.db-wal'], 'SIGTERM'],
  [['room-ledger.db-wal'], 'SIGKILL'],
] as const)("the manual's commands rescue every event after %j was deleted, if %s then stops the service", async (files, signal) => {
  const directory = getDirectory()
  await writeKey(directory)
  const program = start(buildTestSettings(directory))
  const vendor = createCallbackClient(await waitForUrl(program), 1)
  for (let n = 0; n < 20; n += 1) {
    await vendor.send(buildLoadCallback(5, n, 1_700_000_000_000).body)
  }
  await vendor.close()
  files.forEach((file) => rmSync(join(directory, file)))

  const commands = /mkdir rescued[^`]*/.exec(readFileSync('docs/how-to/repair-a-damaged-store.md', 'utf8'))![0]
  execFileSync('sh', ['-c', commands.replace('PID', String(program.pid))], { cwd: directory })
  program.kill(signal)
  await program.ended
  cpSync(join(directory, 'rescued'), directory, { recursive: true })

  await waitForUrl(start(buildTestSettings(directory)))
  const events = await readStoreEvents(`sqlite:${join(directory, 'room-ledger.db')}`, 'room-')
  expect(events.filter(({ metadata }) => metadata['source'] === 'callback')).toHaveLength(20)
})
