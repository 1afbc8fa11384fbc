// Baseline: concurrent appends through the bare EventStoreDB client, without HTTP.
import { answerParent } from '../child.js'
import { callbackAt, type Series } from '../generator/series.js'
import { loadOf, type Load } from '../generator/load.js'
import { streamOf } from './stream-of.js'
import { appendToServer } from './server.js'

export interface ClientOrder {
  readonly series: Series
  readonly from: number
  readonly callers: number
  readonly seconds: number
}

const append = await appendToServer(process.argv[2]!)

answerParent(async ({ series, from, callers, seconds }: ClientOrder): Promise<Load> => {
  const took: number[] = []
  const begun = performance.now()
  let next = from
  const caller = async (): Promise<void> => {
    while (performance.now() - begun < seconds * 1000) {
      const callback = callbackAt(series, next++)
      const at = performance.now()
      await append(streamOf(callback), callback)
      took.push(performance.now() - at)
    }
  }
  await Promise.all(Array.from({ length: callers }, caller))
  return loadOf(took, begun)
})
