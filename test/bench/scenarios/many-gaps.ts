import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import { describeSlowestCallback, runUnderTraffic } from '../traffic.js'

const hourMs = 3_600_000
const paths = ['/v1/audit/export?account=anna', '/v1/coverage?limit=500', '/v1/broadcasts']

/** Measures how long requests that read the declared gaps keep a callback waiting. */
export async function* measureManyGaps(bench: Bench): AsyncGenerator<Measurement> {
  for (const gaps of bench.isQuick ? [30] : [300, 3_000]) {
    const service = await bench.service(await bench.createDirectory('many-gaps'), { RECONCILE_RATE: '0' })
    const expectOk = async (response: Response): Promise<void> => {
      const body = await response.text()
      if (!response.ok) {
        throw new Error(`${response.url} returned ${response.status}: ${body}`)
      }
    }
    const now = Date.now()
    for (let gap = 1; gap <= gaps; gap += 1) {
      const from = now - 2 * gap * hourMs
      const body = JSON.stringify({ from: new Date(from), to: new Date(from + hourMs), reason: `Outage ${gap}` })
      const headers = { Authorization: `Bearer ${service.secret}`, 'Content-Type': 'application/json' }
      await expectOk(await fetch(`${service.url}/v1/coverage`, { method: 'POST', headers, body }))
    }
    await service.caughtUp()
    for (const path of paths) {
      const { seconds, slowestMs } = await runUnderTraffic(service, async () => expectOk(await service.get(path)))
      yield { what: `${gaps} gaps, ${path}`, unit: 's', values: [seconds] }
      yield { ...describeSlowestCallback(`${gaps} gaps, ${path}`, slowestMs), target: { atMost: 250 } }
    }
    await service.stop()
  }
}
