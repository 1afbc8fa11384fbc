import { setTimeout as delay } from 'node:timers/promises'
import { join } from 'node:path'
import { createSeededRandom } from '../../../double/seeded-random.js'
import { readStoreEvents } from '../../../support/service/test-store.js'
import { findLoggedErrors } from '../../checks/logged-errors.js'
import { createChaosEnvironment } from '../../harness/environment.js'
import { spawnInstance } from '../../harness/service-instance.js'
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
  readonly idleMs: number
}

export interface FuzzResult {
  readonly violations: readonly string[]
  readonly figures: Readonly<Record<string, number | string>>
  /** The growth in idle memory after the warm-up, in megabytes. */
  readonly memoryGrowthMb: number
}

/** The number of concurrent keep-alive connections. */
const connectionCount = 12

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
export const runFuzzScenario = async ({ seed, requests, warmUp, idleMs }: FuzzOptions): Promise<FuzzResult> => {
  const environment = await createChaosEnvironment()
  const eventStoreUrl = `sqlite:${join(environment.directory, 'room-ledger.db')}`
  const instance = await spawnInstance(environment, 'one', eventStoreUrl, { ...inspectorEnv, LIVE_TIMEOUT_MS: '5000' }).catch(
    async (error: unknown) => {
      await environment.close()
      throw error
    },
  )
  const { hostname, port } = new URL(instance.url)
  const clients = Array.from({ length: connectionCount }, () => createRawClient(hostname, Number(port)))
  const choose = createRandomChooser(createSeededRandom(seed))
  const junk = await generateJunkValues(seed)
  const checker = createResponseChecker([environment.secret])
  let sentCount = 0

  const run = (targetCount: number): Promise<unknown> =>
    Promise.all(
      clients.map(async (client) => {
        while (sentCount < targetCount && !instance.program.hasEnded()) {
          sentCount += 1
          const request = choose.chance(0.5)
            ? generateFuzzedCallback(choose, junk, roomIds)
            : generateFuzzedRequest(choose, junk, roomIds, `Bearer ${environment.secret}`)
          checker.record(request, await client.send(request))
        }
      }),
    )

  try {
    const startTime = performance.now()
    await run(warmUp)
    const warmUpEndTime = performance.now()
    const baselineMb = await measureIdleMemory(instance.program, idleMs)
    const resumeTime = performance.now()
    await run(requests)
    const seconds = (performance.now() - resumeTime + warmUpEndTime - startTime) / 1000
    const finalMb = await measureIdleMemory(instance.program, idleMs)
    await environment.sandbox.idle()
    // Give the service time to finish or abandon the work for the last requests.
    await delay(500)
    const exitedEarly = instance.program.hasEnded()
    const stderr = instance.program.stderr().replace(inspectorOutputPattern, '')
    clients.forEach((client) => client.close())
    instance.program.kill('SIGTERM')
    const { code, signal } = await instance.program.ended
    const log = await readStoreEvents(eventStoreUrl, '')
    return {
      violations: [
        ...(exitedEarly ? ['the service exited unexpectedly'] : []),
        ...(stderr === '' ? [] : [`the service wrote to standard error: ${stderr.slice(0, 2000)}`]),
        ...(code === 0 ? [] : [`the service exited with ${code ?? signal}: ${instance.program.output().slice(-1000)}`]),
        ...findLoggedErrors(instance.program.stdout()),
        ...checker.violations(log, environment.callbacks.exchanges),
      ],
      figures: {
        requests: sentCount,
        'requests per second': Math.round(sentCount / seconds),
        'idle memory MB': `${baselineMb} → ${finalMb}`,
        ...checker.figures(log),
      },
      memoryGrowthMb: finalMb - baselineMb,
    }
  } finally {
    clients.forEach((client) => client.close())
    instance.program.kill('SIGKILL')
    await instance.program.ended
    await environment.close()
  }
}
