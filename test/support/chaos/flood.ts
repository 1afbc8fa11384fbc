import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout as delay } from 'node:timers/promises'
import { Pool } from 'undici'
import { signCallback } from '#live-engine/wire'
import { buildLoadCallback, percentile } from '../vendor-load.js'
import { residentMb } from '../process-stats.js'
import { callWith, sdkAppId, settingsFor, token, writeKey } from '../settings-for.js'
import { serve, urlOf, type Program } from '../program.js'

export interface FloodOptions {
  readonly seconds: number
  /** How long to measure the service's maximum throughput. */
  readonly measureSeconds: number
  /** The flood rate, as a multiple of the measured throughput. */
  readonly times: number
}

const rooms = 5_000
/** This exceeds the service's concurrency limit, so that it has to reject some requests. */
const connections = 1_500

interface Tally {
  readonly took: number[]
  readonly acknowledged: Set<number>
  readonly refused: Set<number>
  readonly strange: string[]
}

/** Creates a sender that can send callbacks at a fixed rate without waiting for earlier responses. */
const createSender = (url: string, startedAt: number) => {
  const pool = new Pool(url, { connections, pipelining: 1, bodyTimeout: 30_000, headersTimeout: 30_000 })
  const tally: Tally = { took: [], acknowledged: new Set(), refused: new Set(), strange: [] }
  let sent = 0
  let underWay = 0
  let notSent = 0
  let sign = { requestTime: '', text: '' }
  const send = async (n: number): Promise<void> => {
    const { body } = buildLoadCallback(rooms, n, startedAt)
    const now = String(Math.floor(Date.now() / 1000))
    if (sign.requestTime !== now) {
      sign = { requestTime: now, text: signCallback(token, now) }
    }
    const path = `/callbacks/live?SdkAppid=${sdkAppId}&CallbackCommand=${body.CallbackCommand}&RequestTime=${now}&Sign=${sign.text}`
    const at = performance.now()
    underWay += 1
    try {
      const answer = await pool.request({ method: 'POST', path, body: JSON.stringify(body) })
      await answer.body.dump()
      if (answer.statusCode === 200) {
        tally.acknowledged.add(n)
        tally.took.push(performance.now() - at)
      } else if ([429, 503].includes(answer.statusCode) && answer.headers['retry-after'] !== undefined) {
        tally.refused.add(n)
      } else {
        tally.strange.push(`${answer.statusCode}`)
      }
    } catch (error) {
      tally.strange.push(String(error))
    } finally {
      underWay -= 1
    }
  }
  return {
    tally,
    notSent: () => notSent,
    sent: () => sent,
    /** Runs `callers` concurrent loops that each send one callback at a time. Returns the callbacks per second. */
    asItBears: async (seconds: number, callers: number): Promise<number> => {
      const from = sent
      const begun = performance.now()
      const caller = async () => {
        while (performance.now() - begun < seconds * 1000) {
          await send(sent++)
        }
      }
      await Promise.all(Array.from({ length: callers }, caller))
      return ((sent - from) / (performance.now() - begun)) * 1000
    },
    atRate: async (rate: number, seconds: number): Promise<void> => {
      const begun = performance.now()
      const pending = new Set<Promise<void>>()
      for (let due = 0; ;) {
        const elapsed = (performance.now() - begun) / 1000
        if (elapsed >= seconds) {
          break
        }
        for (const now = elapsed * rate; due < now; due += 1) {
          // If every connection is busy, the sender cannot keep up the rate. Count the skipped callback for the report.
          if (underWay >= connections) {
            notSent += 1
            continue
          }
          const sending = send(sent++).finally(() => pending.delete(sending))
          pending.add(sending)
        }
        await delay(1)
      }
      await Promise.all(pending)
    },
    close: () => pool.close(),
  }
}

/** Polls the service's read endpoints and samples its memory during the flood. */
const watch = (url: string, secret: string, pid: number) => {
  const over = new AbortController()
  const reads: number[] = []
  const failed: string[] = []
  const memory: { at: number; mb: number }[] = []
  const begun = performance.now()
  const done = (async () => {
    for (let n = 0; !over.signal.aborted; n += 1) {
      const path = ['/health/live', '/health/ready', '/v1/rooms?limit=5', '/metrics'][n % 4]!
      const at = performance.now()
      const answer = await fetch(`${url}${path}`, { headers: { Authorization: `Bearer ${secret}` } }).catch((error: unknown) =>
        String(error),
      )
      if (typeof answer === 'string') {
        failed.push(`${path}: ${answer}`)
      } else {
        await answer.text()
        if (!answer.ok) {
          failed.push(`${path}: ${answer.status}`)
        }
        reads.push(performance.now() - at)
      }
      memory.push({ at: (performance.now() - begun) / 60_000, mb: residentMb(pid) })
      await delay(100)
    }
  })()
  return {
    end: async () => {
      over.abort()
      await done
      return { reads: reads.toSorted((a, b) => a - b), failed, memory }
    },
  }
}

/** Returns the memory growth in megabytes per minute, using a least-squares fit. */
const slopeOf = (memory: readonly { at: number; mb: number }[]): number => {
  const mean = (of: (each: { at: number; mb: number }) => number) => memory.reduce((sum, each) => sum + of(each), 0) / memory.length
  const [at, mb] = [mean((each) => each.at), mean((each) => each.mb)]
  return mean((each) => (each.at - at) * (each.mb - mb)) / mean((each) => (each.at - at) ** 2)
}

const startProgram = async (folder: string): Promise<{ program: Program; url: string; secret: string }> => {
  const { secret } = await writeKey(folder)
  const program = serve(folder, {
    ...settingsFor(folder),
    EVENT_STORE_URL: `sqlite:${join(folder, 'room-ledger.db')}`,
    NODE_ENV: 'production',
  })
  return { program, url: await urlOf(program), secret }
}

/** Measures the service's throughput, sends a multiple of that rate, and compares the ledger with the responses. */
export const runFloodScenario = async ({ seconds, measureSeconds, times }: FloodOptions) => {
  const folder = await mkdtemp(join(tmpdir(), 'room-ledger-flood-'))
  let program: Program | undefined
  try {
    const started = await startProgram(folder)
    program = started.program
    const startedAt = Date.now() - 24 * 3_600_000
    const sender = createSender(started.url, startedAt)
    await sender.asItBears(measureSeconds, 64)
    const rate = await sender.asItBears(measureSeconds, 64)
    const measured = sender.tally.took.length
    const watching = watch(started.url, started.secret, program.pid)
    await sender.atRate(rate * times, seconds)
    const { reads, failed, memory } = await watching.end()
    await sender.close()
    const ready = await callWith(started.secret)(`${started.url}/health/ready`, 'GET')
    program.kill('SIGTERM')
    const { code } = await program.ended

    const { tally } = sender
    const took = tally.took.slice(measured).toSorted((a, b) => a - b)
    const written = numbersIn(join(folder, 'room-ledger.db'), startedAt)
    const settled = memory.slice(Math.floor(memory.length / 2))
    const violations = [
      ...tally.strange.map((each) => `neither accepted nor told so: ${each}`),
      ...failed.map((each) => `a look meanwhile failed: ${each}`),
      ...(ready.status === 200 ? [] : [`afterwards it is not ready: ${JSON.stringify(ready.body)}`]),
      ...(code === 0 ? [] : [`it ended with ${code}`]),
      ...[...tally.acknowledged]
        .filter((n) => written.get(n) !== 1)
        .map((n) => `${n} was acknowledged and stands there ${written.get(n) ?? 0} times`),
      ...[...written.keys()].filter((n) => !tally.acknowledged.has(n)).map((n) => `${n} stands there and was not acknowledged`),
    ]
    const figures = {
      'bears a second': Math.round(rate),
      'offered a second': Math.round((sender.sent() + sender.notSent() - measured) / seconds),
      'accepted a second': Math.round(took.length / seconds),
      refused: tally.refused.size,
      'not even sent': sender.notSent(),
      'accepted p50 ms': Math.round(percentile(took, 0.5)),
      'accepted p99 ms': Math.round(percentile(took, 0.99)),
      'reads p99 ms': Math.round(percentile(reads, 0.99)),
      'memory MB': memory.filter((_, index) => index % Math.ceil(memory.length / 12) === 0).map(({ mb }) => Math.round(mb)),
      'slope MB a minute, second half': Math.round(slopeOf(settled) * 10) / 10,
    }
    return { violations: violations.slice(0, 20), figures, p99: percentile(took, 0.99), slope: slopeOf(settled), memory }
  } finally {
    program?.kill('SIGKILL')
    await program?.ended
    await rm(folder, { recursive: true, force: true })
  }
}

/** Counts how often each callback appears in the ledger. A callback's number is derived from its timestamp. */
const numbersIn = (path: string, startedAt: number): Map<number, number> => {
  using db = new DatabaseSync(path, { readOnly: true })
  const numbers = new Map<number, number>()
  for (const { at } of db.prepare("SELECT occurred_at AS at FROM events WHERE type LIKE 'Room%' OR type = 'OwnerChanged'").iterate()) {
    const n = Date.parse(String(at)) - startedAt
    numbers.set(n, (numbers.get(n) ?? 0) + 1)
  }
  return numbers
}
