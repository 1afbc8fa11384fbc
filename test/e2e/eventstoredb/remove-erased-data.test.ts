import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { startService, type RunningService } from '../../../apps/service/src/startup/start.js'
import { startDouble } from '../../double/index.js'
import { callProgram } from '../../support/programs/call-program.js'
import { createKillableServer } from '../../chaos/harness/killable-server.js'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { buildCreateCallback, buildDestroyCallback } from '../../support/steps/on-air-steps.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { buildTestSettings, createApiCaller, writeKey } from '../../support/service/test-settings.js'
import { readServerEvents } from '../../support/service/test-store.js'

const account = 'annabelle'
const cpuMicrosecondsPerCallback = 40_000

/** Starts a real server if `TEST_EVENTSTORE_COMMAND` is set, and the double otherwise. */
const startServer = async (data: string) => {
  const command = process.env['TEST_EVENTSTORE_COMMAND']
  if (command === undefined) {
    const double = await startDouble()
    onTestFinished(() => double.close())
    const readLog = () => Buffer.concat(double.log.records.flatMap((record) => [Buffer.from(record.stream), record.data, record.metadata]))
    return { url: double.url, containsAccount: () => readLog().includes(account) }
  }
  const server = createKillableServer({
    command,
    killCommand: process.env['TEST_EVENTSTORE_KILL_COMMAND'],
    port: await findFreePort(),
    data,
  })
  onTestFinished(() => server.kill())
  await server.start()
  return { url: server.url, containsAccount: () => findFilesContaining(data, account).length > 0 }
}

it('removes an erased account from disk by the documented procedure, and misses no callback', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const [oldServer, newServer] = await Promise.all([startServer(join(directory, 'old')), startServer(join(directory, 'new'))])
  const callApi = createApiCaller((await writeKey(directory)).secret)
  const buildEnv = (name: string, url: string) => ({
    ...buildTestSettings(directory),
    DATA_DIR: join(directory, name),
    EVENT_STORE_URL: url,
    LOG_LEVEL: 'fatal',
  })
  const runDoctor = async (url: string) => (await callProgram(['doctor'], buildEnv('a', url), directory)).stdout
  const migrate = () => callProgram(['migrate', '--from', oldServer.url, '--to', newServer.url], {}, directory)

  // Like the vendor, the sender never retries. Like a load balancer, it uses the instances that are up.
  const instances = new Map<string, RunningService>()
  onTestFinished(async () => void (await Promise.all([...instances.values()].map((instance) => instance.stop()))))
  const responses: Promise<unknown>[] = []
  const send = (body: { readonly CallbackCommand: string }) => {
    const { url } = [...instances.values()][responses.length % instances.size]!
    const query = buildSignedQuery({ CallbackCommand: body.CallbackCommand })
    responses.push(callApi(`${url}/callbacks/live?${query}`, 'POST', body).then(({ status }) => status, String))
  }
  const restartOneAtATime = async (url: string, options = {}) => {
    for (const name of ['a', 'b']) {
      const instance = instances.get(name)
      instances.delete(name)
      await Promise.all(responses)
      await instance?.stop()
      await mkdir(join(directory, name), { recursive: true })
      instances.set(name, await startService(buildEnv(name, url), options))
    }
  }

  await restartOneAtATime(oldServer.url)
  send(buildCreateCallback(`live_${account}`, account, Date.now() - 2_000))
  send(buildDestroyCallback(`live_${account}`, Date.now() - 1_000))
  await expect.poll(() => readServerEvents(oldServer.url, 'room-live_')).toHaveLength(2)
  const { body: erasure } = await callApi(`${instances.get('a')!.url}/v1/erasures`, 'POST', { account, reason: 'Request' })
  expect(oldServer.containsAccount()).toBe(true)
  expect(await runDoctor(oldServer.url)).toContain(erasure.erasureId)

  // The pace follows the CPU time that this process gets. At a fixed rate, a busy machine would never work off the backlog.
  let usageAtLastSend = process.cpuUsage()
  const sender = setInterval(() => {
    if (process.cpuUsage(usageAtLastSend).user >= cpuMicrosecondsPerCallback) {
      usageAtLastSend = process.cpuUsage()
      send(buildCreateCallback(`load${responses.length}`, 'ben', Date.now()))
    }
  }, 50)
  try {
    expect((await migrate()).stdout).toMatch(/NOT FINISHED|Verified/)
    await restartOneAtATime(oldServer.url, { inboxOnly: true })
    expect(await migrate()).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/Verified[^]*every instance and for the scheduled backup[^]*Stop the old server/),
    })
    await restartOneAtATime(newServer.url)
  } finally {
    clearInterval(sender)
  }

  expect(new Set(await Promise.all(responses))).toEqual(new Set([200]))
  await expect.poll(() => readServerEvents(newServer.url, 'room-load'), { interval: 500 }).toHaveLength(responses.length - 2)
  for (const [name, { url, stop }] of instances) {
    await expect.poll(async () => (await callApi(`${url}/v1/rooms?owner=ben&count=true`, 'GET')).body.total).toBe(responses.length - 2)
    expect((await callApi(`${url}/v1/rooms/live_erased:1`, 'GET')).body.owner).toBe('erased:1')
    instances.delete(name)
    await stop()
    expect(findFilesContaining(join(directory, name), account)).toEqual([])
  }
  expect(newServer.containsAccount()).toBe(false)
  expect(await runDoctor(newServer.url)).not.toContain("server's disk")
  console.log(`Sent ${responses.length - 2} callbacks during the procedure`)
})
