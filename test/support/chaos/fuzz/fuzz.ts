import { setTimeout as delay } from 'node:timers/promises'
import { join } from 'node:path'
import { createSeededRandom } from '../../../double/seeded-random.js'
import { readLogOf } from '../../test-store.js'
import { findLoggedErrors } from '../logged-errors.js'
import { createChaosEnvironment } from '../environment.js'
import { spawnInstance } from '../service-instance.js'
import { generateFuzzedCallback } from './callbacks.js'
import { createResponseChecker } from './response-checker.js'
import { createRandomChooser, generateJunkValues } from './junk.js'
import { createRawClient } from './raw-http.js'
import { generateFuzzedRequest } from './requests.js'
import { inspectorEnv, measureIdleMemory, inspectorOutputPattern } from './idle-memory.js'

export interface FuzzOptions {
  readonly seed: number
  readonly requests: number
  /** The number of requests before the first memory measurement. */
  readonly warmUp: number
  /** How long the service stays idle before each measurement, in milliseconds. */
  readonly quietMs: number
}

export interface FuzzResult {
  readonly violations: readonly string[]
  readonly figures: Readonly<Record<string, number | string>>
  /** The growth in idle memory after the warm-up, in megabytes. */
  readonly grownMb: number
}

/** The number of concurrent keep-alive connections. */
const lines = 12

const roomIds = [
  ...Array.from({ length: 40 }, (_, index) => `fuzz-${index}`),
  '__proto__',
  'constructor',
  '..',
  '%2e',
  'a/b?c#d',
  ' ',
  '名 "x"',
  "'; DROP TABLE events; --",
  '=cmd()',
  '\u202e',
  '144115216631667826',
  'x'.repeat(48),
]

/** Sends generated callbacks and API requests, most of them malformed, to the built program over keep-alive connections. */
export const runFuzzScenario = async ({ seed, requests, warmUp, quietMs }: FuzzOptions): Promise<FuzzResult> => {
  const field = await createChaosEnvironment()
  const eventStoreUrl = `sqlite:${join(field.folder, 'room-ledger.db')}`
  const instance = await spawnInstance(field, 'one', eventStoreUrl, { ...inspectorEnv, LIVE_TIMEOUT_MS: '5000' }).catch(
    async (error: unknown) => {
      await field.close()
      throw error
    },
  )
  const { hostname, port } = new URL(instance.url)
  const clients = Array.from({ length: lines }, () => createRawClient(hostname, Number(port)))
  const choose = createRandomChooser(createSeededRandom(seed))
  const junk = generateJunkValues(seed)
  const evidence = createResponseChecker([field.secret])
  let sent = 0

  const run = (until: number): Promise<unknown> =>
    Promise.all(
      clients.map(async (client) => {
        while (sent < until && !instance.program.hasEnded()) {
          sent += 1
          const request = choose.chance(0.5)
            ? generateFuzzedCallback(choose, junk, roomIds)
            : generateFuzzedRequest(choose, junk, roomIds, `Bearer ${field.secret}`)
          evidence.take(request, await client.send(request))
        }
      }),
    )

  try {
    const begun = performance.now()
    await run(warmUp)
    const warm = performance.now()
    const before = await measureIdleMemory(instance.program, quietMs)
    const again = performance.now()
    await run(requests)
    const seconds = (performance.now() - again + warm - begun) / 1000
    const after = await measureIdleMemory(instance.program, quietMs)
    await field.sandbox.idle()
    // Give the service time to finish or abandon the work for the last requests.
    await delay(500)
    const endedEarly = instance.program.hasEnded()
    const stderr = instance.program.stderr().replace(inspectorOutputPattern, '')
    clients.forEach((client) => client.close())
    instance.program.kill('SIGTERM')
    const { code, signal } = await instance.program.ended
    const log = await readLogOf(eventStoreUrl, '')
    return {
      violations: [
        ...(endedEarly ? ['the service ended by itself'] : []),
        ...(stderr === '' ? [] : [`the service wrote on standard error: ${stderr.slice(0, 2000)}`]),
        ...(code === 0 ? [] : [`the service ended with ${code ?? signal}: ${instance.program.output().slice(-1000)}`]),
        ...findLoggedErrors(instance.program.stdout()),
        ...evidence.violations(log, field.callbacks.exchanges),
      ],
      figures: { requests: sent, 'a second': Math.round(sent / seconds), 'MB at rest': `${before} → ${after}`, ...evidence.figures(log) },
      grownMb: after - before,
    }
  } finally {
    clients.forEach((client) => client.close())
    instance.program.kill('SIGKILL')
    await instance.program.ended
    await field.close()
  }
}
