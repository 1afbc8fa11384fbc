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
  const latenciesMs: number[] = []
  const startedAt = performance.now()
  let nextIndex = from
  const runCaller = async (): Promise<void> => {
    while (performance.now() - startedAt < seconds * 1000) {
      const callback = callbackAt(series, nextIndex++)
      const sentAt = performance.now()
      await append(getStreamName(callback), callback)
      latenciesMs.push(performance.now() - sentAt)
    }
  }
  await Promise.all(Array.from({ length: callers }, runCaller))
  return summarizeLoad(latenciesMs, startedAt)
})
