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
    ...(await rebuildOf(bench, middle, bench.rounds, 15)),
    ...(await rebuildOf(bench, large, 1, 150)),
  ]
}

const rebuildOf = async (
  bench: Bench,
  { folder, events }: Ledger,
  rounds: number,
  targetSeconds: number,
): Promise<readonly Measurement[]> => {
  const seconds: number[] = []
  const liveP99: number[] = []
  const memoryMb: number[] = []
  for (let round = 0; round < rounds; round += 1) {
    await rm(join(folder, 'derived'), { recursive: true, force: true })
    const begun = performance.now()
    const service = await bench.service(folder)
    const probe = probeLiveness(service.url)
    await service.caughtUp()
    seconds.push((performance.now() - begun) / 1000)
    liveP99.push(percentile(await probe.end(), 0.99))
    memoryMb.push(service.memoryMb())
    await service.stop()
  }
  const size = `rebuild of ${events.toLocaleString('en')} events`
  return [
    { what: size, unit: 's', values: seconds, target: { atMost: targetSeconds } },
    { what: `${size}: \`/health/live\` meanwhile, p99`, unit: 'ms', values: liveP99, target: { atMost: 50 } },
    { what: `${size}: resident memory afterward`, unit: 'MB', values: memoryMb, target: { atMost: 400 } },
  ]
}

const everyMs = 20

/** A slow response also counts for the requests that would have been sent while it was pending. */
const probeLiveness = (url: string) => {
  const took: number[] = []
  let isOver = false
  const conversation = sendRequests(url, {
    next: () => (isOver ? undefined : delay(everyMs, 'GET /health/live HTTP/1.1\r\nHost: bench\r\n\r\n')),
    answered: (_, ms) => {
      for (let left = ms; left > 0; left -= everyMs) {
        took.push(left)
      }
    },
  })
  return {
    end: async (): Promise<readonly number[]> => {
      isOver = true
      await conversation
      return took
    },
  }
}
