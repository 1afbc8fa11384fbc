import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Bench } from '../bench.js'
import { percentile, type Measurement } from '../measurement.js'
import { sendRequests } from '../generator/connection.js'
import type { Ledger } from '../ledger.js'

/** Deletes all derived data and measures the rebuild while polling the liveness endpoint. */
export const measureRebuild = async (bench: Bench): Promise<readonly Measurement[]> => {
  const middle = await bench.ledger('middle')
  const large = await bench.ledger('large')
  return [
    { what: `import of ${large.events.toLocaleString('en')} callbacks`, unit: '/s', values: [large.importRate] },
    ...(await measureLedgerRebuild(bench, middle, bench.rounds, 15)),
    ...(await measureLedgerRebuild(bench, large, 1, 150)),
  ]
}

const measureLedgerRebuild = async (
  bench: Bench,
  { directory, events }: Ledger,
  rounds: number,
  targetSeconds: number,
): Promise<readonly Measurement[]> => {
  const seconds: number[] = []
  const liveP99: number[] = []
  const memoryMb: number[] = []
  for (let round = 0; round < rounds; round += 1) {
    await rm(join(directory, 'derived'), { recursive: true, force: true })
    const startedAt = performance.now()
    const service = await bench.service(directory)
    const probe = probeLiveness(service.url)
    await service.caughtUp()
    seconds.push((performance.now() - startedAt) / 1000)
    liveP99.push(percentile(await probe.end(), 0.99))
    memoryMb.push(service.memoryMb())
    await service.stop()
  }
  const label = `rebuild of ${events.toLocaleString('en')} events`
  return [
    { what: label, unit: 's', values: seconds, target: { atMost: targetSeconds } },
    { what: `${label}: \`/health/live\` meanwhile, p99`, unit: 'ms', values: liveP99, target: { atMost: 50 } },
    { what: `${label}: resident memory afterward`, unit: 'MB', values: memoryMb, target: { atMost: 400 } },
  ]
}

const probeIntervalMs = 20

/** A slow response also counts for the requests that would have been sent while it was pending. */
const probeLiveness = (url: string) => {
  const latenciesMs: number[] = []
  let isStopped = false
  const polling = sendRequests(url, {
    next: () => (isStopped ? undefined : delay(probeIntervalMs, 'GET /health/live HTTP/1.1\r\nHost: bench\r\n\r\n')),
    onResponse: (_, latencyMs) => {
      for (let remainingMs = latencyMs; remainingMs > 0; remainingMs -= probeIntervalMs) {
        latenciesMs.push(remainingMs)
      }
    },
  })
  return {
    end: async (): Promise<readonly number[]> => {
      isStopped = true
      await polling
      return latenciesMs
    },
  }
}
