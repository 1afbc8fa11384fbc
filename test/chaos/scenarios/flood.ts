import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout as delay } from 'node:timers/promises'
import { Pool } from 'undici'
import { signCallback } from '#live-engine/wire'
import { buildLoadCallback, percentile } from '../../support/vendors/vendor-load.js'
import { eventually } from '../../support/runner/eventually.js'
import { readResidentMb } from '../../support/programs/process-stats.js'
import { createApiCaller, sdkAppId, buildTestSettings, token, writeKey } from '../../support/service/test-settings.js'
import { serve, waitForUrl, type Program } from '../../support/programs/program.js'

export interface FloodOptions {
  readonly seconds: number
  /** How long to measure the service's maximum throughput. */
  readonly measureSeconds: number
  /** The flood rate, as a multiple of the measured throughput. */
  readonly rateMultiplier: number
}

const rooms = 5_000
/** This exceeds the service's concurrency limit, so that it has to reject some requests. */
const connections = 1_500

interface Tally {
  readonly latencies: number[]
  readonly acknowledged: Set<number>
  readonly rejected: Set<number>
  readonly unexpected: string[]
}

/** Creates a sender that can send callbacks at a fixed rate without waiting for earlier responses. */
const createSender = (url: string, startedAt: number) => {
  const pool = new Pool(url, { connections, pipelining: 1, bodyTimeout: 30_000, headersTimeout: 30_000 })
  const tally: Tally = { latencies: [], acknowledged: new Set(), rejected: new Set(), unexpected: [] }
  let sent = 0
  let inFlight = 0
  let skipped = 0
  let signature = { requestTime: '', text: '' }
  const send = async (n: number): Promise<void> => {
    const { body } = buildLoadCallback(rooms, n, startedAt)
    const now = String(Math.floor(Date.now() / 1000))
    if (signature.requestTime !== now) {
      signature = { requestTime: now, text: signCallback(token, now) }
    }
    const path = `/callbacks/live?SdkAppid=${sdkAppId}&CallbackCommand=${body.CallbackCommand}&RequestTime=${now}&Sign=${signature.text}`
    const sentAt = performance.now()
    inFlight += 1
    try {
      const response = await pool.request({ method: 'POST', path, body: JSON.stringify(body) })
      await response.body.dump()
      if (response.statusCode === 200) {
        tally.acknowledged.add(n)
        tally.latencies.push(performance.now() - sentAt)
      } else if ([429, 503].includes(response.statusCode) && response.headers['retry-after'] !== undefined) {
        tally.rejected.add(n)
      } else {
        tally.unexpected.push(`${response.statusCode}`)
      }
    } catch (error) {
      tally.unexpected.push(String(error))
    } finally {
      inFlight -= 1
    }
  }
  return {
    tally,
    skipped: () => skipped,
    sent: () => sent,
    /** Runs `callers` concurrent loops that each send one callback at a time. Returns the callbacks per second. */
    sendAtMaxThroughput: async (seconds: number, callers: number): Promise<number> => {
      const initialCount = sent
      const startTime = performance.now()
      const runCaller = async () => {
        while (performance.now() - startTime < seconds * 1000) {
          await send(sent++)
        }
      }
      await Promise.all(Array.from({ length: callers }, runCaller))
      return ((sent - initialCount) / (performance.now() - startTime)) * 1000
    },
    sendAtRate: async (rate: number, seconds: number): Promise<void> => {
      const startTime = performance.now()
      const pending = new Set<Promise<void>>()
      for (let dueCount = 0; ;) {
        const elapsed = (performance.now() - startTime) / 1000
        if (elapsed >= seconds) {
          break
        }
        for (const now = elapsed * rate; dueCount < now; dueCount += 1) {
          // If every connection is busy, the sender cannot keep up the rate. Count the skipped callback for the report.
          if (inFlight >= connections) {
            skipped += 1
            continue
          }
          const request = send(sent++).finally(() => pending.delete(request))
          pending.add(request)
        }
        await delay(1)
      }
      await Promise.all(pending)
    },
    close: () => pool.close(),
  }
}

/** Polls the service's read endpoints and samples its memory during the flood. */
const startMonitor = (url: string, secret: string, pid: number) => {
  const abortController = new AbortController()
  const readLatencies: number[] = []
  const readFailures: string[] = []
  const memory: { minute: number; mb: number }[] = []
  const startTime = performance.now()
  const pollLoop = (async () => {
    for (let n = 0; !abortController.signal.aborted; n += 1) {
      const path = ['/health/live', '/health/ready', '/v1/rooms?limit=5', '/metrics'][n % 4]!
      const sentAt = performance.now()
      const response = await fetch(`${url}${path}`, { headers: { Authorization: `Bearer ${secret}` } }).catch((error: unknown) =>
        String(error),
      )
      if (typeof response === 'string') {
        readFailures.push(`${path}: ${response}`)
      } else {
        await response.text()
        if (!response.ok) {
          readFailures.push(`${path}: ${response.status}`)
        }
        readLatencies.push(performance.now() - sentAt)
      }
      memory.push({ minute: (performance.now() - startTime) / 60_000, mb: readResidentMb(pid) })
      await delay(100)
    }
  })()
  return {
    stop: async () => {
      abortController.abort()
      await pollLoop
      return { readLatencies: readLatencies.toSorted((a, b) => a - b), readFailures, memory }
    },
  }
}

/** Returns the memory growth in megabytes per minute, using a least-squares fit. */
const computeMemoryGrowthRate = (memory: readonly { minute: number; mb: number }[]): number => {
  const mean = (select: (sample: { minute: number; mb: number }) => number) =>
    memory.reduce((sum, sample) => sum + select(sample), 0) / memory.length
  const [minute, mb] = [mean((sample) => sample.minute), mean((sample) => sample.mb)]
  return mean((sample) => (sample.minute - minute) * (sample.mb - mb)) / mean((sample) => (sample.minute - minute) ** 2)
}

const startProgram = async (directory: string): Promise<{ program: Program; url: string; secret: string }> => {
  const { secret } = await writeKey(directory)
  const program = serve(directory, {
    ...buildTestSettings(directory),
    EVENT_STORE_URL: `sqlite:${join(directory, 'room-ledger.db')}`,
    NODE_ENV: 'production',
  })
  return { program, url: await waitForUrl(program), secret }
}

/** Measures the service's throughput, sends a multiple of that rate, and compares the ledger with the responses. */
export const runFloodScenario = async ({ seconds, measureSeconds, rateMultiplier }: FloodOptions) => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-flood-'))
  let program: Program | undefined
  try {
    const service = await startProgram(directory)
    program = service.program
    const startedAt = Date.now() - 24 * 3_600_000
    const sender = createSender(service.url, startedAt)
    await sender.sendAtMaxThroughput(measureSeconds, 64)
    const rate = await sender.sendAtMaxThroughput(measureSeconds, 64)
    const calibrationCount = sender.tally.latencies.length
    const monitor = startMonitor(service.url, service.secret, program.pid)
    await sender.sendAtRate(rate * rateMultiplier, seconds)
    const { readLatencies, readFailures, memory } = await monitor.stop()
    await sender.close()
    await eventually(
      () => createApiCaller(service.secret)(`${service.url}/v1/callbacks`, 'GET'),
      ({ body }) => body.inbox.waiting === 0,
    )
    const readiness = await createApiCaller(service.secret)(`${service.url}/health/ready`, 'GET')
    program.kill('SIGTERM')
    const { code } = await program.ended

    const { tally } = sender
    const latencies = tally.latencies.slice(calibrationCount).toSorted((a, b) => a - b)
    const storedCounts = countStoredCallbacks(join(directory, 'room-ledger.db'), startedAt)
    const secondHalf = memory.slice(Math.floor(memory.length / 2))
    const violations = [
      ...tally.unexpected.map((message) => `a callback was neither accepted nor rejected with Retry-After: ${message}`),
      ...readFailures.map((message) => `a read request failed during the flood: ${message}`),
      ...(readiness.status === 200 ? [] : [`the service is not ready after the flood: ${JSON.stringify(readiness.body)}`]),
      ...(code === 0 ? [] : [`the service exited with code ${code}`]),
      ...[...tally.acknowledged]
        .filter((n) => storedCounts.get(n) !== 1)
        .map((n) => `callback ${n} was acknowledged but appears in the ledger ${storedCounts.get(n) ?? 0} times`),
      ...[...storedCounts.keys()]
        .filter((n) => !tally.acknowledged.has(n))
        .map((n) => `callback ${n} is in the ledger but was not acknowledged`),
    ]
    const figures = {
      'max throughput per second': Math.round(rate),
      'offered per second': Math.round((sender.sent() + sender.skipped() - calibrationCount) / seconds),
      'accepted per second': Math.round(latencies.length / seconds),
      rejected: tally.rejected.size,
      'skipped by the sender': sender.skipped(),
      'accepted p50 ms': Math.round(percentile(latencies, 0.5)),
      'accepted p99 ms': Math.round(percentile(latencies, 0.99)),
      'reads p99 ms': Math.round(percentile(readLatencies, 0.99)),
      'memory MB': memory.filter((_, index) => index % Math.ceil(memory.length / 12) === 0).map(({ mb }) => Math.round(mb)),
      'memory growth MB per minute (second half)': Math.round(computeMemoryGrowthRate(secondHalf) * 10) / 10,
    }
    return {
      violations: violations.slice(0, 20),
      figures,
      p99: percentile(latencies, 0.99),
      slope: computeMemoryGrowthRate(secondHalf),
      memory,
    }
  } finally {
    program?.kill('SIGKILL')
    await program?.ended
    await rm(directory, { recursive: true, force: true })
  }
}

/** Counts how often each callback appears in the ledger. A callback's number is derived from its timestamp. */
const countStoredCallbacks = (path: string, startedAt: number): Map<number, number> => {
  using db = new DatabaseSync(path, { readOnly: true })
  const counts = new Map<number, number>()
  for (const { occurredAt } of db
    .prepare("SELECT occurred_at AS occurredAt FROM events WHERE type LIKE 'Room%' OR type = 'OwnerChanged'")
    .iterate()) {
    const n = Date.parse(String(occurredAt)) - startedAt
    counts.set(n, (counts.get(n) ?? 0) + 1)
  }
  return counts
}
