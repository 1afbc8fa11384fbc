// Baseline: concurrent appends through the bare EventStoreDB client, without HTTP.
import { serveParentRequests } from '../child.js'
import { callbackAt, type CallbackSeries } from '../generator/series.js'
import { summarizeLoad, type LoadResult } from '../generator/load.js'
import { getStreamName } from './stream-of.js'
import { appendToServer } from './server.js'

export interface ClientJob {
  readonly series: CallbackSeries
  readonly from: number
  readonly callers: number
  readonly seconds: number
}

const append = await appendToServer(process.argv[2]!)

serveParentRequests(async ({ series, from, callers, seconds }: ClientJob): Promise<LoadResult> => {
  const took: number[] = []
  const begun = performance.now()
  let next = from
  const caller = async (): Promise<void> => {
    while (performance.now() - begun < seconds * 1000) {
      const callback = callbackAt(series, next++)
      const at = performance.now()
      await append(getStreamName(callback), callback)
      took.push(performance.now() - at)
    }
  }
  await Promise.all(Array.from({ length: callers }, caller))
  return summarizeLoad(took, begun)
})
