import { existsSync } from 'node:fs'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { buildLoadCallback, createCallbackClient } from '../../support/vendors/vendor-load.js'
import { eventually } from '../../support/runner/eventually.js'
import { serve, waitForUrl, type Program } from '../../support/programs/program.js'
import { createApiCaller, buildTestSettings, writeKey } from '../../support/service/test-settings.js'

/** Preloaded in every thread. It crashes the read-model worker thread with an uncaught error whenever a file named `crash` exists. */
const crashInjector = `
  import { existsSync, rmSync } from 'node:fs'
  import { workerData } from 'node:worker_threads'
  if (workerData?.readSide)
    setInterval(() => {
      if (!existsSync('crash')) return
      rmSync('crash')
      throw new Error('injected')
    }, 10)
`

const rooms = 8
const callbacksPerRound = 40
const startedAt = 1_700_000_000_000

let directory: string
let program: Program
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'room-ledger-thread-'))
})
afterEach(async () => {
  program.kill('SIGKILL')
  await program.ended
  await rm(directory, { recursive: true })
})

it('the read-model worker thread restarts after repeated crashes without missing an event', async () => {
  const call = createApiCaller((await writeKey(directory)).secret)
  await writeFile(join(directory, 'injected.mjs'), crashInjector)
  program = serve(directory, {
    ...buildTestSettings(directory),
    NODE_OPTIONS: `--import ${pathToFileURL(join(directory, 'injected.mjs')).href}`,
  })
  const url = await waitForUrl(program)
  const vendor = createCallbackClient(url, 4)
  let sentCount = 0
  const send = async (): Promise<void> => {
    for (const end = sentCount + callbacksPerRound; sentCount < end; sentCount += 1) {
      await vendor.send(buildLoadCallback(rooms, sentCount, startedAt).body)
    }
  }
  for (let round = 0; round < 3; round += 1) {
    await send()
    const crashFile = join(directory, 'crash')
    await writeFile(crashFile, '')
    // The file disappears only when a running thread has picked it up.
    await eventually(() => !existsSync(crashFile))
    await eventually(
      () => program.output().split(/"message":"injected".*The read-model worker thread stopped unexpectedly/).length > round + 1,
    )
    expect((await call(`${url}/health/ready`, 'GET')).status).toBe(200)
    await send()
    await eventually(async () => (await call(`${url}/health/ready`, 'GET')).body.info.directory.caughtUp)
  }
  await vendor.close()

  const rounds = sentCount / rooms
  // The last crash may be logged after the thread has already caught up.
  await eventually(
    () => call(`${url}/v1/rooms?owner=owner-${rounds - 1}`, 'GET'),
    ({ body }) => body.items?.length === rooms,
  )
  const { body: trail } = await eventually(
    () => call(`${url}/v1/rooms/${buildLoadCallback(rooms, 0, startedAt).roomId}/owners`, 'GET'),
    ({ body }) => body.items?.length === rounds,
  )
  expect(trail.items.map(({ to }: { to: string }) => to)).toEqual(Array.from({ length: rounds }, (_, round) => `owner-${round}`))
})
