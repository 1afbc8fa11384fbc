// What backups and restores must know about the instances of a shared ledger. Every function can throw StoreUnavailableError.
import { hasStoppedDrained, isInstanceSilent, selectLatestRuns, type InstanceRun } from '#room'
import type { EventLog, EventStore } from '#store'
import { CoverageLog, CoverageReader } from '../coverage/coverage-log.js'
import { readInstanceFile } from '../coverage/instance-file.js'
import type { SilentInstance } from '../common/silent-instance.js'
import { listOtherInstances, requestReportsUntil, toSilentInstance } from '../coverage/other-instances.js'
import { readAtPosition } from './copy-erased-events.js'

export const readLatestRuns = async (log: EventLog): Promise<readonly InstanceRun[]> => {
  const reader = new CoverageReader(log, Date.now)
  await reader.refresh()
  return selectLatestRuns(reader.runs)
}

/** Returns the instances with another data directory that had a backlog, or were silent, when a backup was taken. */
export const listUndrainedInstances = async (backup: EventLog, dataDir: string, takenAt: number): Promise<readonly SilentInstance[]> => {
  const reader = new CoverageReader(backup, () => takenAt)
  await reader.refresh()
  return listOtherInstances(reader, readInstanceFile(dataDir)?.instance)
    .filter((run) => run.waitingSince !== undefined || isInstanceSilent(run, takenAt))
    .map(toSilentInstance)
}

/** A crashed instance leaves its run open too, so this requests a report, and returns the instances that make one within 5 s. */
export const findRunningInstances = async (store: EventStore): Promise<readonly InstanceRun[]> => {
  const log = new CoverageLog(store, Date.now)
  const listOpenRuns = () => selectLatestRuns(log.runs).filter(({ cleanStop }) => cleanStop === undefined)
  await log.refresh()
  if (listOpenRuns().length === 0) {
    return []
  }
  const request = await requestReportsUntil(log, (revision) => listOpenRuns().every(({ seen }) => seen >= revision))
  return listOpenRuns().filter(({ seen }) => seen >= request)
}

/**
 * Records the coverage gap in the copy of a backup. The first instance to start would end the gap where its own inbox begins, although
 * another instance may have recorded for longer.
 * @param replaced Pass it only if it is complete.
 */
export const recordLostPeriod = async (store: EventStore, replaced: EventLog | undefined, lostSince: number | undefined): Promise<void> => {
  const log = new CoverageLog(store, Date.now)
  await log.refresh()
  const lastEvent = replaced && (await readAtPosition(replaced, await replaced.head()))
  const lastWriteAt = Date.parse(String(lastEvent?.metadata['recordedAt']))
  await log.recordRestore(lastWriteAt < Date.now() ? lastWriteAt + 1 : Date.now(), lostSince)

  // An instance that was running during the backup would count as silent, even if it has since drained and stopped, or was declared gone.
  const laterRuns = replaced ? await readLatestRuns(replaced) : []
  for (const run of selectLatestRuns(log.runs).filter((each) => !hasStoppedDrained(each))) {
    const laterRun = laterRuns.find(({ instance }) => instance === run.instance)
    if (laterRun && hasStoppedDrained(laterRun)) {
      await log.recordRun({ ...run, cleanStop: true, waitingSince: undefined })
    } else if (laterRun?.goneAt !== undefined && laterRun.goneAt !== run.goneAt) {
      await log.recordRun({ ...run, cleanStop: run.cleanStop ?? false, goneAt: laterRun.goneAt })
    }
  }
}
