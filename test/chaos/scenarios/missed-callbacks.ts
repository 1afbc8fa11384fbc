import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, onTestFinished } from 'vitest'
import { startCaddy } from '../../support/servers/caddy.js'
import type { TlsProxy } from '../../support/clients/proxy-client.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { buildSeatsCallback } from '../../support/steps/on-air-steps.js'
import { runProgram, type Program } from '../../support/programs/program.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { buildTestSettings, writeKey, createApiCaller, type ApiCaller } from '../../support/service/test-settings.js'
import { readStoreEvents } from '../../support/service/test-store.js'

/** The vendor sends 20 callbacks a second, waits 2 s for each response, and never retries. */
const sendIntervalMs = 50
const vendorTimeoutMs = 2_000
const pollOptions = { interval: 250 }

/** A service instance that keeps its port and its data directory across restarts. */
export interface RestartableInstance {
  readonly dataDirectory: string
  /** Starts `room-ledger serve`, and waits until it accepts callbacks. */
  start(...flags: string[]): Promise<void>
  stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<void>
  /** Runs another `room-ledger` command with the settings of this instance. */
  run(...args: string[]): Promise<void>
  /** Sends an authenticated API request to a path on this instance. */
  readonly request: ApiCaller
}

export interface DisruptionOptions {
  /** The URL of an empty EventStoreDB. The default is SQLite. */
  readonly storeUrl?: string
  readonly instanceCount?: 1 | 2
  /** A built checkout of another release, which runs until the first restart. */
  readonly firstRelease?: string
}

interface SentCallback {
  /** The account that only this callback names. */
  readonly account: string
  readonly sentAt: number
  readonly endedAt: number
  readonly status: number | 'no response'
}

/** Sends an owner change or a seat change. */
const sendCallback = async (caddy: TlsProxy, number: number): Promise<SentCallback> => {
  const account = `guest-${number}`
  const roomId = `stage-${number % 7}`
  const sentAt = Date.now()
  const ownerChange = {
    CallbackCommand: 'Live.CallbackAfterChangeOwner',
    RoomId: roomId,
    OriginalOwner_Account: 'host',
    CurrentOwner_Account: account,
    EventTime: sentAt,
  }
  const body = number % 2 === 0 ? ownerChange : buildSeatsCallback(roomId, { 0: account }, sentAt)
  const query = buildSignedQuery({ CallbackCommand: body.CallbackCommand })
  const status = await caddy.send(`/callbacks/live?${query}`, { body, timeoutMs: vendorTimeoutMs })
  return { account, sentAt, endedAt: Date.now(), status }
}

const readRecordedAccounts = async (storeUrl: string): Promise<string[]> => {
  const events = [...(await readStoreEvents(storeUrl, 'room-')), ...(await readStoreEvents(storeUrl, 'onAir-'))]
  return events.flatMap(({ data }) => /guest-\d+/.exec(JSON.stringify(data))?.[0] ?? [])
}

const createInstance = async (
  directory: string,
  secret: string,
  settings: Readonly<Record<string, string>>,
  firstRelease: string | undefined,
) => {
  const port = await findFreePort()
  const env = { ...settings, PORT: String(port), DATA_DIR: join(directory, `data-${port}`) }
  const kills: { from: number; to: number }[] = []
  let program: Program = runProgram(['serve'], env, directory, firstRelease)

  const waitForHealth = async (check: 'ready' | 'callbacks'): Promise<void> => {
    await expect
      .poll(
        async () => (program.hasEnded() ? program.output() : (await fetch(`http://127.0.0.1:${port}/health/${check}`)).status),
        pollOptions,
      )
      .toBe(200)
  }
  const instance: RestartableInstance = {
    dataDirectory: env.DATA_DIR,
    start: async (...flags) => {
      program = runProgram(['serve', ...flags], env, directory)
      await waitForHealth('callbacks')
    },
    stop: async (signal) => {
      const from = Date.now()
      program.kill(signal)
      const { code } = await program.ended
      if (signal === 'SIGKILL') {
        kills.push({ from, to: Date.now() })
      } else {
        expect(code).toBe(0)
      }
    },
    request: (path, ...args) => createApiCaller(secret)(`http://127.0.0.1:${port}${path}`, ...args),
    run: async (...args) => {
      const command = runProgram(args, env, directory)
      expect({ ...(await command.ended), output: command.output() }).toEqual(expect.objectContaining({ code: 0 }))
    },
  }
  onTestFinished(() => instance.stop('SIGKILL'))
  await waitForHealth('ready')
  return { ...instance, port, kills, waitForHealth }
}

/**
 * Sends callbacks through Caddy with the shipped configuration while `disrupt` runs, and expects each to be recorded exactly once.
 * A callback that was inside a process when it was killed, and was not acknowledged, may be lost. These are counted separately.
 */
export const expectNoMissedCallback = async (
  { storeUrl, instanceCount = 1, firstRelease }: DisruptionOptions,
  disrupt: (...instances: RestartableInstance[]) => Promise<void>,
): Promise<void> => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-missed-'))
  onTestFinished(() => rm(directory, { recursive: true, force: true }))
  const { secret } = await writeKey(directory)
  const settings = { ...buildTestSettings(directory), LIVE_RECORD_ON_AIR: 'true', ...(storeUrl && { EVENT_STORE_URL: storeUrl }) }
  const instances = await Array.fromAsync({ length: instanceCount }, () => createInstance(directory, secret, settings, firstRelease))
  const ports = instances.map(({ port }) => port)
  const caddy = await startCaddy(instanceCount === 1 ? 'deploy/Caddyfile' : 'deploy/cluster/Caddyfile', ports)

  const requests: Promise<SentCallback>[] = []
  const timer = setInterval(() => requests.push(sendCallback(caddy, requests.length)), sendIntervalMs)
  onTestFinished(() => clearInterval(timer))
  await delay(1_000)
  await disrupt(...instances)
  await Promise.all(instances.map(({ waitForHealth }) => waitForHealth('ready')))
  await delay(1_000)
  clearInterval(timer)
  const sent = await Promise.all(requests)

  // The proxy responds with 502 if a connection breaks after it has sent the request.
  const kills = instances.flatMap((instance) => instance.kills)
  const killed = sent.filter(
    ({ status, sentAt, endedAt }) => status === 502 && kills.some(({ from, to }) => sentAt <= to && endedAt >= from),
  )
  const ledgerUrl = storeUrl ?? `sqlite:${join(instances[0]!.dataDirectory, 'room-ledger.db')}`
  const findMissing = async (): Promise<SentCallback[]> => {
    const accounts = new Set(await readRecordedAccounts(ledgerUrl))
    return sent.filter((callback) => !accounts.has(callback.account) && !killed.includes(callback))
  }
  await expect.poll(findMissing, { ...pollOptions, interval: 1_000 }).toEqual([])
  // A duplicate could still be waiting in an inbox.
  for (const instance of instances) {
    const readReport = async () => (await instance.request('/v1/callbacks', 'GET')).body
    await expect.poll(readReport, pollOptions).toMatchObject({ inbox: { waiting: 0 } })
  }
  const recorded = await readRecordedAccounts(ledgerUrl)
  expect(recorded).toHaveLength(new Set(recorded).size)
  console.log(
    `${expect.getState().currentTestName}: sent ${sent.length}, recorded ${recorded.length}, inside a killed process ${killed.length}`,
  )
}
