import { fork, type ChildProcess } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { buildLoadCallback, createCallbackClient, percentile } from '../vendor-load.js'
import { waitUntilServiceIdle } from '../wait-until-idle.js'
import { writeManyEvents } from '../many-events.js'
import { residentMb } from '../process-stats.js'
import { serve, urlOf, type Program } from '../program.js'
import { settingsFor, writeKey } from '../settings-for.js'
import { readLogOf } from '../test-store.js'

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
  const folder = await mkdtemp(join(tmpdir(), 'room-ledger-siege-'))
  const file = join(folder, 'room-ledger.db')
  const startedAt = Date.now() - 24 * 3_600_000
  let program: Program | undefined
  let crowd: ChildProcess | undefined
  try {
    await writeManyEvents({ file, folder, count: events, rooms, startedAt })
    const { secret } = await writeKey(folder)
    program = serve(folder, { ...settingsFor(folder), EVENT_STORE_URL: `sqlite:${file}`, NODE_ENV: 'production' })
    const { pid } = program
    const url = await urlOf(program)
    await waitUntilServiceIdle(program, url, secret)
    const vendor = createCallbackClient(url, 64)
    const memory: number[] = []
    const acknowledged: number[] = []
    const failures: string[] = []
    let sent = events
    const phase = async (ms: number) => {
      const until = performance.now() + ms
      const callbacks: number[] = []
      const health: number[] = []
      const timed = async (took: number[], work: () => Promise<unknown>): Promise<void> => {
        const at = performance.now()
        await work().then(
          () => took.push(performance.now() - at),
          (error: unknown) => failures.push(String(error)),
        )
      }
      const pending = new Set<Promise<void>>()
      const tell = (work: Promise<void>): void => void pending.add(work.finally(() => pending.delete(work)))
      for (let tick = 0; performance.now() < until && !program?.hasEnded(); tick += 1) {
        const n = sent++
        tell(timed(callbacks, () => vendor.send(buildLoadCallback(rooms, n, startedAt).body).then(() => acknowledged.push(n))))
        if (tick % 5 === 0) {
          tell(timed(health, () => fetch(`${url}/health/live`).then(isOk)))
          memory.push(residentMb(pid))
        }
        await delay(1000 / rate)
      }
      await Promise.all(pending)
      return { callbacks: figuresOf(callbacks), health: figuresOf(health) }
    }

    const before = await phase(3_000)
    const mbBefore = Math.max(...memory)
    crowd = startCrowd()
    crowd.send({ url, secret, connections })
    const meanwhile = await phase(seconds * 1000)
    const ended = program.hasEnded()
    // Shut down while all of the clients are still connected.
    program.kill('SIGTERM')
    const { code } = await program.ended
    await vendor.close()

    const written = new Map<number, number>()
    for (const { metadata } of await readLogOf(`sqlite:${file}`, 'room-')) {
      const n = Date.parse(String(metadata['occurredAt'])) - startedAt
      written.set(n, (written.get(n) ?? 0) + 1)
    }
    const lost = acknowledged.filter((n) => written.get(n) !== 1)
    return {
      violations: [
        ...(ended ? [`the service ended: ${program.output().slice(-2000)}`] : []),
        ...(code === 0 ? [] : [`it ended with ${code}`]),
        ...failures.slice(0, 10).map((failure) => `not served: ${failure}`),
        ...lost.slice(0, 10).map((n) => `${n} was acknowledged and stands there ${written.get(n) ?? 0} times`),
      ],
      peakMb: Math.max(...memory),
      figures: {
        connections,
        seconds,
        'memory MB': `${mbBefore.toFixed(0)} before, ${Math.max(...memory).toFixed(0)} at most`,
        'callbacks acknowledged': acknowledged.length,
        'callbacks ms': { before: before.callbacks, meanwhile: meanwhile.callbacks },
        '/health/live ms': { before: before.health, meanwhile: meanwhile.health },
      },
    }
  } finally {
    crowd?.kill()
    program?.kill('SIGKILL')
    await program?.ended
    await rm(folder, { recursive: true, force: true })
  }
}

const isOk = async (answer: Response): Promise<void> => {
  await answer.text()
  if (!answer.ok) {
    throw new Error(`/health/live: ${answer.status}`)
  }
}

const figuresOf = (took: readonly number[]): string => {
  const sorted = took.toSorted((a, b) => a - b)
  return [0.5, 0.99, 1].map((share) => `p${share * 100} ${percentile(sorted, share).toFixed(0)}`).join(', ')
}

const startCrowd = (): ChildProcess => {
  const here = (name: string) => fileURLToPath(new URL(name, import.meta.url))
  return fork(here('./siege-crowd.ts'), { execArgv: ['--conditions=source', '--import', here('../run-typescript.mjs')] })
}
