import { fork, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { runAtRate, buildLoadCallback, createCallbackClient, percentile } from '../../support/vendors/vendor-load.js'
import { readResidentMb } from '../../support/programs/process-stats.js'
import { serve, waitForUrl, type Program } from '../../support/programs/program.js'
import { buildTestSettings, writeKey } from '../../support/service/test-settings.js'
import { readStoreEvents } from '../../support/service/test-store.js'
import { findLoggedErrors } from '../checks/logged-errors.js'
import type { DeliveryMeasurement, SubscriberPoolMessage } from '../harness/feed-subscriber-process.js'
import { waitTimeoutMs } from '../harness/wait.js'

export interface FeedFanOutOptions {
  readonly subscribers: number
  /** Callbacks per second. */
  readonly rate: number
  /** The duration of each phase. A round has one phase without subscribers and one with them. */
  readonly seconds: number
  readonly rounds: number
  /** The duration of the warm-up with subscribers. Code that has not warmed up is about 50% slower. */
  readonly warmSeconds: number
}

const rooms = 2_000

/** Sends callbacks at a fixed rate, alternately with no subscribers and with many, and measures callback and delivery latency. */
export const runFeedFanOutScenario = async ({ subscribers, rate, seconds, rounds, warmSeconds }: FeedFanOutOptions) => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-fan-out-'))
  const file = join(directory, 'room-ledger.db')
  const startedAt = Date.now() - 24 * 3_600_000
  const subscriberPool = startSubscriberPool()
  let program: Program | undefined
  try {
    const { secret } = await writeKey(directory)
    program = serve(directory, { ...buildTestSettings(directory), EVENT_STORE_URL: `sqlite:${file}`, NODE_ENV: 'production' })
    const { pid } = program
    const url = await waitForUrl(program)
    const vendor = createCallbackClient(url, 64)
    let sentCount = 0
    const runPhase = async (durationSeconds: number) => {
      const sentAt = new Map<number, number>()
      const latencies = await runAtRate(rate, durationSeconds, async () => {
        const n = sentCount++
        sentAt.set(n, performance.timeOrigin + performance.now())
        await vendor.send(buildLoadCallback(rooms, n, startedAt).body)
      })
      return { sentAt, p50: percentile(latencies, 0.5), p99: percentile(latencies, 0.99) }
    }
    const connectSubscribers = () =>
      subscriberPool.send({
        connect: { url: `${url}/v1/events/stream?after=now`, secret, subscribers, sampleEvery: Math.ceil(subscribers / 20) },
      })
    const runPhaseWithSubscribers = async (durationSeconds: number) => {
      await connectSubscribers()
      await delay(500)
      const callbacks = await runPhase(durationSeconds)
      const delivered = (await subscriberPool.send({
        measure: { sentAt: callbacks.sentAt, startedAt, timeoutMs: waitTimeoutMs },
      })) as DeliveryMeasurement
      await subscriberPool.send({ disconnect: true })
      await delay(500)
      return { callbacks, delivered }
    }

    await runPhase(1)
    const warmUp = await runPhaseWithSubscribers(warmSeconds)
    let memoryMb = 0
    const memoryTimer = setInterval(() => (memoryMb = Math.max(memoryMb, readResidentMb(pid))), 100)
    const baseline: Awaited<ReturnType<typeof runPhase>>[] = []
    const withSubscribers: Awaited<ReturnType<typeof runPhaseWithSubscribers>>[] = []
    for (let round = 0; round < rounds; round += 1) {
      baseline.push(await runPhase(seconds))
      withSubscribers.push(await runPhaseWithSubscribers(seconds))
    }
    clearInterval(memoryTimer)
    await vendor.close()

    const ledger = (await readStoreEvents(`sqlite:${file}`, 'room-')).map(
      ({ metadata }) => Date.parse(String(metadata['occurredAt'])) - startedAt,
    )
    const median = (values: readonly number[]) =>
      percentile(
        values.toSorted((a, b) => a - b),
        0.5,
      )
    const callbacksP99 = {
      baseline: median(baseline.map(({ p99 }) => p99)),
      withSubscribers: median(withSubscribers.map(({ callbacks }) => callbacks.p99)),
    }
    const delivery = {
      p50: median(withSubscribers.map(({ delivered }) => delivered.p50)),
      p99: median(withSubscribers.map(({ delivered }) => delivered.p99)),
    }
    const roundMs = (value: number) => Math.round(value * 10) / 10
    return {
      violations: [
        ...[warmUp, ...withSubscribers].flatMap(({ delivered }) => [...delivered.errors, ...checkOrder(delivered.order, ledger)]),
        ...(ledger.length === sentCount ? [] : [`${sentCount} callbacks were sent, but ${ledger.length} are in the ledger`]),
        ...findLoggedErrors(program.output()),
      ],
      callbacksP99,
      delivery,
      memoryMb,
      figures: {
        subscribers,
        'callbacks per second': rate,
        'delivery p50 ms': withSubscribers.map(({ delivered }) => roundMs(delivered.p50)),
        'delivery p99 ms': withSubscribers.map(({ delivered }) => roundMs(delivered.p99)),
        'delivery max ms': roundMs(Math.max(...withSubscribers.map(({ delivered }) => delivered.max))),
        'memory MB': Math.round(memoryMb),
        'callbacks p50 ms': [baseline.map(({ p50 }) => roundMs(p50)), withSubscribers.map(({ callbacks }) => roundMs(callbacks.p50))],
        'callbacks p99 ms': [baseline.map(({ p99 }) => roundMs(p99)), withSubscribers.map(({ callbacks }) => roundMs(callbacks.p99))],
        'callbacks p99 ratio': Math.round((callbacksP99.withSubscribers / callbacksP99.baseline) * 100) / 100,
      },
    }
  } finally {
    subscriberPool.end()
    program?.kill('SIGKILL')
    await program?.ended
    await rm(directory, { recursive: true, force: true })
  }
}

const checkOrder = (order: readonly number[], ledger: readonly number[]): string[] => {
  const from = ledger.indexOf(order[0] ?? -1)
  return order.every((n, index) => n === ledger[from + index]) ? [] : ['the events were not delivered in ledger order']
}

const startSubscriberPool = () => {
  const resolvePath = (name: string) => fileURLToPath(new URL(name, import.meta.url))
  const child: ChildProcess = fork(resolvePath('../harness/feed-subscriber-process.ts'), {
    execArgv: ['--conditions=source', '--import', resolvePath('../../support/programs/run-typescript.mjs')],
    serialization: 'advanced',
  })
  return {
    send: async (request: SubscriberPoolMessage): Promise<DeliveryMeasurement | 'done'> => {
      child.send(request)
      const reply = await Promise.race([
        once(child, 'message').then(([message]) => message as DeliveryMeasurement | 'done' | { failed: string }),
        once(child, 'exit').then(() => ({ failed: 'the process exited' })),
      ])
      if (typeof reply === 'object' && 'failed' in reply) {
        throw new Error(`The subscriber process failed: ${reply.failed}`)
      }
      return reply
    },
    end: () => void child.kill(),
  }
}
