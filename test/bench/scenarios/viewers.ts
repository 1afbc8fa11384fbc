import type { Bench } from '../bench.js'
import type { CallbackSeries, LoadResult } from '../generator/index.js'
import type { Measurement } from '../measurement.js'
import { measureInRounds } from '../rounds.js'

const roomCallbacksPerSecond = 100
const viewerCallbacksPerSecond = 10 * roomCallbacksPerSecond

/** Measures room callbacks while on-air recording ignores ten times as many viewer callbacks. The baseline has no viewer callbacks. */
export const measureViewerCallbacks = async (bench: Bench): Promise<readonly Measurement[]> => {
  const { url } = await bench.service(await bench.createDirectory('viewers'), { LIVE_RECORD_ON_AIR: 'true' })
  const [roomGenerator, viewerGenerator] = [bench.generator(), bench.generator()]
  const seconds = bench.isQuick ? 1 : 7
  const series: CallbackSeries = { run: 'bench', shape: 'lives', rooms: 200, startedAt: Date.now() - 30_000 }
  let sentCount = 0
  const sendRoomCallbacks = async (): Promise<LoadResult> => {
    const load = await roomGenerator.run({ url, series, from: sentCount, seconds, connections: 8, perSecond: roomCallbacksPerSecond })
    sentCount += load.count
    return load
  }
  const sendBoth = async (): Promise<LoadResult> => {
    const viewerJob = { url, viewers: `viewer-${sentCount}`, seconds, connections: 8, perSecond: viewerCallbacksPerSecond }
    const [load] = await Promise.all([sendRoomCallbacks(), viewerGenerator.run(viewerJob)])
    return load
  }
  const loads = await measureInRounds(bench.rounds, { withoutViewers: sendRoomCallbacks, withViewers: sendBoth })
  return [
    {
      what: "100 room callbacks and 1,000 viewer callbacks per second: room callbacks' p99",
      unit: 'ms',
      values: loads.withViewers.map(({ p99 }) => p99),
      baseline: { name: 'no viewer callbacks', values: loads.withoutViewers.map(({ p99 }) => p99) },
      target: { atMost: 2 },
    },
  ]
}
