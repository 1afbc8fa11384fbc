import { deriveCoverageGaps, findRecentGap, type CoverageGap } from '#room'
import { type EventLog } from '#store'
import { CoverageReader } from './coverage-log.js'
import { readInstanceFile } from './instance-file.js'
import { mergeOutageRecords, toOutageGaps } from './outage.js'
import { markResolvedGaps } from './statements.js'

/** Like `Coverage.recentGap`, for a program beside the service, which has only the stored reports. */
export const readRecentGap = async (store: EventLog, dataDir: string): Promise<CoverageGap | null> => {
  const reader = new CoverageReader(store, Date.now)
  await reader.refresh()
  const ownInstance = readInstanceFile(dataDir)?.instance
  const gaps = deriveCoverageGaps({
    runs: reader.runs,
    observedGaps: [...reader.observedGaps, ...toOutageGaps(mergeOutageRecords(reader.outages))],
    isLocal: (instance) => !store.isShared || instance === ownInstance,
    now: reader.now(),
  })
  return findRecentGap(markResolvedGaps(gaps, reader.statements), reader.now())
}
