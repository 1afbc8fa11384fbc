import { fork, type ChildProcess } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { buildLoadCallback, createCallbackClient, percentile } from '../../support/vendors/vendor-load.js'
import { waitUntilServiceIdle } from '../../support/service/wait-until-idle.js'
import { writeManyEvents } from '../../support/fixtures/many-events.js'
import { readResidentMb } from '../../support/programs/process-stats.js'
import { serve, waitForUrl, type Program } from '../../support/programs/program.js'
import { buildTestSettings, writeKey } from '../../support/service/test-settings.js'
import { readStoreEvents } from '../../support/service/test-store.js'

export interface SiegeOptions {
  readonly connections: number
  readonly seconds: number
  /** The number of events in the ledger at the start. */
  readonly events: number
}

const rooms = 500
/** Callbacks per second. */
const rate = 50

/** Runs every kind of misbehaving client at once while the vendor keeps sending callbacks. */
export const runSiegeScenario = async ({ connections, seconds, events }: SiegeOptions) => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-siege-'))
  const file = join(directory, 'room-ledger.db')
  const startedAt = Date.now() - 24 * 3_600_000
  let program: Program | undefined
  let clientProcess: ChildProcess | undefined
  try {
    await writeManyEvents({ file, directory, count: events, rooms, startedAt })
    const { secret } = await writeKey(directory)
    program = serve(directory, { ...buildTestSettings(directory), EVENT_STORE_URL: `sqlite:${file}`, NODE_ENV: 'production' })
    const { pid } = program
    const url = await waitForUrl(program)
    await waitUntilServiceIdle(program, url, secret)
    const vendor = createCallbackClient(url, 64)
    const memory: number[] = []
    const acknowledged: number[] = []
    const failures: string[] = []
    let sentCount = events
    const runPhase = async (ms: number) => {
      const deadline = performance.now() + ms
      const callbacks: number[] = []
      const health: number[] = []
      const measure = async (latencies: number[], task: () => Promise<unknown>): Promise<void> => {
        const sentAt = performance.now()
        await task().then(
          () => latencies.push(performance.now() - sentAt),
          (error: unknown) => failures.push(String(error)),
        )
      }
      const pending = new Set<Promise<void>>()
      const track = (task: Promise<void>): void => {
        const tracked = task.finally(() => pending.delete(tracked))
        pending.add(tracked)
      }
      for (let tick = 0; performance.now() < deadline && !program?.hasEnded(); tick += 1) {
        const n = sentCount++
        track(measure(callbacks, () => vendor.send(buildLoadCallback(rooms, n, startedAt).body).then(() => acknowledged.push(n))))
        if (tick % 5 === 0) {
          track(measure(health, () => fetch(`${url}/health/live`).then(assertOk)))
          memory.push(readResidentMb(pid))
        }
        await delay(1000 / rate)
      }
      await Promise.all(pending)
      return { callbacks: formatPercentiles(callbacks), health: formatPercentiles(health) }
    }

    const before = await runPhase(3_000)
    const baselineMb = Math.max(...memory)
    clientProcess = startClientProcess()
    clientProcess.send({ url, secret, connections })
    const during = await runPhase(seconds * 1000)
    const exitedEarly = program.hasEnded()
    // Shut down while all of the clients are still connected.
    program.kill('SIGTERM')
    const { code } = await program.ended
    await vendor.close()

    const storedCounts = new Map<number, number>()
    for (const { metadata } of await readStoreEvents(`sqlite:${file}`, 'room-')) {
      const n = Date.parse(String(metadata['occurredAt'])) - startedAt
      storedCounts.set(n, (storedCounts.get(n) ?? 0) + 1)
    }
    const lost = acknowledged.filter((n) => storedCounts.get(n) !== 1)
    return {
      violations: [
        ...(exitedEarly ? [`the service exited unexpectedly: ${program.output().slice(-2000)}`] : []),
        ...(code === 0 ? [] : [`the service exited with code ${code}`]),
        ...failures.slice(0, 10).map((failure) => `a request failed: ${failure}`),
        ...lost.slice(0, 10).map((n) => `callback ${n} was acknowledged but appears in the ledger ${storedCounts.get(n) ?? 0} times`),
      ],
      peakMb: Math.max(...memory),
      figures: {
        connections,
        seconds,
        'memory MB': `${baselineMb.toFixed(0)} before, ${Math.max(...memory).toFixed(0)} peak`,
        'callbacks acknowledged': acknowledged.length,
        'callbacks ms': { before: before.callbacks, during: during.callbacks },
        '/health/live ms': { before: before.health, during: during.health },
      },
    }
  } finally {
    clientProcess?.kill()
    program?.kill('SIGKILL')
    await program?.ended
    await rm(directory, { recursive: true, force: true })
  }
}

const assertOk = async (response: Response): Promise<void> => {
  await response.text()
  if (!response.ok) {
    throw new Error(`/health/live: ${response.status}`)
  }
}

const formatPercentiles = (latencies: readonly number[]): string => {
  const sorted = latencies.toSorted((a, b) => a - b)
  return [0.5, 0.99, 1].map((fraction) => `p${fraction * 100} ${percentile(sorted, fraction).toFixed(0)}`).join(', ')
}

const startClientProcess = (): ChildProcess => {
  const resolvePath = (name: string) => fileURLToPath(new URL(name, import.meta.url))
  return fork(resolvePath('../harness/siege-client-process.ts'), {
    execArgv: ['--conditions=source', '--import', resolvePath('../../support/programs/run-typescript.mjs')],
  })
}
